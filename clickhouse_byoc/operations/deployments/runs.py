"""Runs the engine with typed options, and releases the lock of a killed one."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.operations.deployments.deployment import Deployment, translate_errors
from clickhouse_byoc.operations.deployments.listener import Listener, Operation
from clickhouse_byoc.operations.deployments.operation import Outcome
from clickhouse_byoc.operations.deployments.wording import Tense

if TYPE_CHECKING:
    from pulumi.automation import EngineEvent

    Watch = Callable[[EngineEvent], object]

QUIET = {"show_secrets": False, "suppress_outputs": True, "suppress_progress": True}


@dataclass(frozen=True, kw_only=True)
class Options:
    policy_packs: Sequence[str] = ()
    """The folders of the policy packs."""
    refresh: bool = False
    """First update the recorded state to match the cloud."""
    parallel: int | None = None
    """The maximum number of resources to process at once."""
    plan: Path | None = None
    """The file that a preview writes and an update follows."""
    message: str = ""
    exclude: Sequence[str] = ()
    """URNs to skip, with wildcards."""
    target: Sequence[str] = ()
    """The only URNs to change."""
    run_program: bool = False
    """Whether a destroy runs the program. Without it, only the state counts."""

    def arguments(self, operation: Operation) -> dict[str, Any]:
        """Returns arguments for the Automation API, whose operations accept different options."""
        given = {
            "policy_packs": list(self.policy_packs),
            "refresh": self.refresh,
            "parallel": self.parallel,
            "plan": str(self.plan.resolve()) if self.plan else None,
            "message": self.message,
            "exclude": list(self.exclude),
            "target": list(self.target),
            "run_program": self.run_program,
        }
        chosen = {name: value for name, value in given.items() if value}
        return chosen if operation.is_preview else chosen | QUIET


DEFAULTS = Options()


def attempt(
    operation: Operation,
    deployment: Deployment,
    options: Options,
    listener: Listener,
    watch: Watch | None = None,
) -> Outcome:
    """A failure is part of the outcome. Raises OperationError if the engine could not start."""
    from pulumi.automation import ConcurrentUpdateError, StackNotFoundError

    from clickhouse_byoc.operations.deployments.ignored_changes import read_ignored
    from clickhouse_byoc.operations.deployments.operation import run
    from clickhouse_byoc.operations.deployments.stack_lock import release_stale

    ignored = read_ignored(deployment) if operation.tense is Tense.DRIFT else None
    arguments = options.arguments(operation)
    outcome = run(operation, deployment, arguments, listener, watch, ignored)
    if isinstance(outcome.error, StackNotFoundError):
        with translate_errors(deployment.name):
            raise outcome.error
    if isinstance(outcome.error, ConcurrentUpdateError):
        release_stale(deployment, outcome.error, listener)
        outcome = run(operation, deployment, arguments, listener, watch, ignored)
    return outcome


def run_or_raise(
    operation: Operation,
    deployment: Deployment,
    options: Options,
    listener: Listener,
    watch: Watch | None = None,
) -> Outcome:
    """Raises DeploymentFailedError if the engine fails or is interrupted."""
    from clickhouse_byoc.operations.deployments.failure import DeploymentFailedError

    outcome = attempt(operation, deployment, options, listener, watch)
    if not outcome.ok:
        raise DeploymentFailedError(outcome, deployment.environment)
    return outcome
