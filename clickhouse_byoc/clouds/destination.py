"""Where the telemetry programs send their data: buckets and queues of the operator."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol


class TelemetryError(Exception):
    """Reading or sending failed for now; it is tried again."""


@dataclass(frozen=True, kw_only=True)
class Destination:
    name: str
    """Bucket, or address of the queue."""
    region: str = ""
    """Region of the deployment."""
    writer: str | None = None
    """Identity that may write there; defaults to that of the pod."""


class UsageStore(Protocol):
    def read(self, key: str) -> str | None: ...

    def write(self, key: str, text: str) -> None: ...


Send = Callable[[str], None]
