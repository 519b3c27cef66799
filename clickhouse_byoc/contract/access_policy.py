"""The custom resource AccessPolicy, which approves requests without a person's decision."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.access_request import LONGEST_S, USER
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.schemas.fields import SECONDS, Field, stored
from clickhouse_byoc.contract.schemas.parts import rule
from clickhouse_byoc.contract.schemas.records import read

POLICY_NAME = "deployment"
"""The only AccessPolicy that takes effect."""


class Mode(StrEnum):
    ALWAYS = "always"
    NEVER = "never"
    WINDOW = "window"


@stored(
    required=["mode", "setBy"],
    rules=[
        rule(
            "(self.mode == 'window') == has(self.start)"
            " && (self.mode == 'window') == has(self.durationSeconds)",
            "mode window needs start and durationSeconds, and the other modes have neither",
        )
    ],
)
@dataclass(frozen=True, kw_only=True)
class AccessPolicy:
    mode: Annotated[
        Mode,
        Field(
            "At any time, never, or in one window. Access that was approved in advance ends as soon"
            " as the mode no longer allows it."
        ),
    ] = Mode.NEVER
    start: Annotated[datetime | None, Field("Start of the window.")] = None
    duration: Annotated[
        timedelta,
        Field(
            "Length of the window.",
            key="durationSeconds",
            convert=SECONDS,
            minimum=1,
            maximum=LONGEST_S,
        ),
    ] = timedelta(0)
    set_by: Annotated[
        str, Field("Kubernetes user who set it; the API server compares it.", **USER)
    ] = ""

    @property
    def end(self) -> datetime | None:
        return self.start + self.duration if self.start else None

    def allows(self, now: datetime) -> bool:
        if self.mode is not Mode.WINDOW:
            return self.mode is Mode.ALWAYS
        return self.start is not None and self.start <= now < self.start + self.duration


def policy_from(document: ReadOnlyDocument | None) -> AccessPolicy:
    """Without an object, every request needs a decision."""
    return read(AccessPolicy, document["spec"] if document else None)
