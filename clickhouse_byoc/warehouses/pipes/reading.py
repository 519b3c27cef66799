"""What a pass learns about a pipe from its source and its replicas."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from clickhouse_byoc.contract.pipes.status import BadFile, Figures


@dataclass(frozen=True, kw_only=True)
class Problem:
    reason: str
    """One word in CamelCase, for the status and for events."""
    message: str


@dataclass(frozen=True, kw_only=True)
class Reading:
    in_place: bool = False
    """Everything that the spec asks for exists, so `start` has nothing to do."""
    halted: bool = False
    """Nothing reads, so `halt` has nothing to do."""
    starting: Problem | None = None
    """It is in place, and waits for this before it reads."""
    snapshot: bool = False
    complete: bool = False
    """It has loaded all that it will ever load."""
    trouble: Problem | None = None
    """It keeps trying: the pipe is Degraded."""
    failure: Problem | None = None
    """It must not go on: the pipe is halted, and Failed until its spec changes."""
    figures: Figures = field(default_factory=Figures)
    bad_files: tuple[BadFile, ...] | None = None
    """None keeps those in the status."""
    notes: Mapping[str, str] = field(default_factory=dict, hash=False)
    """Added to `status.notes` before the pass acts. An empty value removes a note."""
