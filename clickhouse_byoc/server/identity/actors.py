"""People and API keys as holders of roles."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final
from uuid import UUID

from clickhouse_byoc.server.database.tables.organization import ActorKind

PREFIXES: Final = {ActorKind.USER: "user", ActorKind.KEY: "apiKey"}


@dataclass(frozen=True, kw_only=True)
class Actor:
    kind: ActorKind
    id: UUID

    def __str__(self) -> str:
        return f"{PREFIXES[self.kind]}/{self.id}"


def parse_actor(text: str) -> Actor:
    """Raises ValueError. The API writes an actor as user/ID or apiKey/ID."""
    prefix, _, actor_id = text.partition("/")
    for kind, known in PREFIXES.items():
        if prefix == known:
            return Actor(kind=kind, id=UUID(actor_id))
    raise ValueError(f"{text!r} does not begin with user/ or apiKey/")
