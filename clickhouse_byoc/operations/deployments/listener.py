"""How an operation on a deployment reports progress and asks for confirmation."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.progress import Progress, Running
    from clickhouse_byoc.operations.deployments.wording import Tense


@dataclass(frozen=True, kw_only=True)
class Operation:
    name: str
    method: str
    """Method of the Automation API's Stack."""
    tense: Tense

    @property
    def is_preview(self) -> bool:
        return self.method.startswith("preview")


class Listener:
    """The default ignores all reports and confirms everything."""

    def tell(self, text: str) -> None:
        """Receives lines about what happens between runs of the engine."""

    def agree(self, question: str) -> None:
        """Raises OperationError to decline."""

    def started(self, operation: Operation, stack: str, interrupt: Callable[[], None]) -> None:
        """A run of the engine starts. The first call of `interrupt` lets running operations finish;
        the second stops the engine at once. It may be called from any thread."""

    def progressed(self, progress: Progress, now_s: float) -> None:
        """Called several times a second. `now_s` comes from the monotonic clock."""

    def interrupted(self, count: int, running: Sequence[Running]) -> None:
        """Reports the `count`th interrupt of the engine, and the steps that were then running."""

    def ended(self, progress: Progress, now_s: float) -> None:
        """Follows every call of `started`, whatever happened in between."""
