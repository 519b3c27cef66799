"""Lists in pages: `limit` and `cursor` in, `limit` and `nextCursor` out."""

from __future__ import annotations

import base64
import binascii
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Any, Protocol, TypeVar
from uuid import UUID

from fastapi import Depends, Query
from sqlalchemy import Select, literal, tuple_

from clickhouse_byoc.server.api.problems import ApiError, Problem

MAX_PAGE_SIZE = 250


class Row(Protocol):
    """A table that is listed by age."""

    id: Any
    created_at: Any


T = TypeVar("T", bound=Row)


@dataclass(frozen=True, kw_only=True)
class Page:
    limit: int
    after: tuple[datetime, UUID] | None

    def oldest_first(self, asked: Select[T], table: type[T]) -> Select[T]:
        """Selects one row more than fits, which shows whether there is a next page."""
        if self.after is not None:
            asked = asked.where(tuple_(table.created_at, table.id) > self.place(table))
        return asked.order_by(table.created_at, table.id).limit(self.limit + 1)

    def newest_first(self, asked: Select[T], table: type[T]) -> Select[T]:
        if self.after is not None:
            asked = asked.where(tuple_(table.created_at, table.id) < self.place(table))
        return asked.order_by(table.created_at.desc(), table.id.desc()).limit(self.limit + 1)

    def place(self, table: type[T]) -> Any:
        """Returns the position of the previous page's last row, with the types of the columns."""
        assert self.after is not None
        created_at, row_id = self.after
        return tuple_(literal(created_at, table.created_at.type), literal(row_id, table.id.type))

    def cut(self, rows: Sequence[T]) -> tuple[Sequence[T], str | None]:
        """The rows of this page, and the cursor of the next one."""
        if len(rows) <= self.limit:
            return rows, None
        last = rows[self.limit - 1]
        return rows[: self.limit], cursor(last.created_at, last.id)


def page(limit: Annotated[int, Query(ge=1)] = MAX_PAGE_SIZE, cursor: str | None = None) -> Page:
    return Page(limit=min(limit, MAX_PAGE_SIZE), after=parse_cursor(cursor) if cursor else None)


OnePage = Annotated[Page, Depends(page)]


def cursor(created_at: datetime, row_id: UUID) -> str:
    return base64.urlsafe_b64encode(f"{created_at.isoformat()} {row_id}".encode()).decode()


def parse_cursor(text: str) -> tuple[datetime, UUID]:
    try:
        created_at, row_id = base64.urlsafe_b64decode(text).decode().split(" ")
        return datetime.fromisoformat(created_at), UUID(row_id)
    except (binascii.Error, ValueError) as error:
        raise ApiError(
            Problem.BAD_REQUEST, "cursor: Use the nextCursor of an earlier response."
        ) from error
