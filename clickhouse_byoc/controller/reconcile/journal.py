"""Reports every decision, with the same reason in logs, metrics and events."""

from dataclasses import dataclass, field

import structlog
from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.controller.cluster import Cluster, Key
from clickhouse_byoc.scaling.steps import Action, Operation, Reason, Step

QUIET_ACTIONS = frozenset(
    {
        Action.WAIT,
        Action.NOTE_PROGRESS,
        Action.NOTE_DATABASES,
        Action.BEGIN_REVIEW,
        Action.END_REVIEW,
        Action.REGISTER_SEED,
        Action.VERIFY_SEED,
    }
)
WARNING_ACTIONS = (
    Action.ABORT,
    Action.SEND_BACK,
    Action.WITHDRAW,
    Action.REBUILD,
    Action.BEGIN_REPAIR,
    Action.DISCARD,
)
WARNING_CAUSES = (
    Reason.SEED_DISCARDED,
    Reason.VOLUME_LOST,
    Reason.BEST_AVAILABLE,
    Reason.CREDENTIALS_RESTORED,
)
WARNING_REASONS = frozenset(
    {
        Reason.KEEPER_LOST,
        Reason.KEEPER_DATA_LOST,
        Reason.MEMBER_LOST,
        Reason.VOLUME_LOST,
        Reason.PARTS_NOT_PROVEN,
        Reason.LAST_BACKUP_FAILED,
        Reason.DETACHED_DATA,
        Reason.INVALID_CONFIG,
        Reason.IMAGE_PULL,
        Reason.CRASHING,
        Reason.TOO_SMALL,
        Reason.TOO_MANY_REPLICAS,
        Reason.SECONDARIES_EXIST,
        Reason.SERVICES_EXIST,
        Reason.NO_TDE_KEY,
        Reason.NO_IDENTITY,
        Reason.DATA_KEYS_MISSING,
        Reason.CREDENTIALS_LOST,
        Reason.TDE_KEY_UNAVAILABLE,
    }
)
log = structlog.get_logger("controller")


class ControllerMetrics:
    def __init__(self, registry: CollectorRegistry) -> None:
        self.steps = Counter(
            "byoc_controller_steps_total",
            "Steps taken, by kind of object, action and reason.",
            ["kind", "action", "reason"],
            registry=registry,
        )
        self.failures = Counter(
            "byoc_controller_failures_total",
            "Passes that ended with an error, by kind of object and error.",
            ["kind", "error"],
            registry=registry,
        )
        self.passes = Histogram(
            "byoc_controller_pass_seconds",
            "Duration of one pass over one object.",
            ["kind"],
            registry=registry,
        )
        self.waiting = Gauge(
            "byoc_controller_queue_length",
            "Objects that are due for a pass and wait for a worker.",
            registry=registry,
        )


@dataclass
class Journal:
    cluster: Cluster
    metrics: ControllerMetrics
    last_reported: dict[tuple[str, str, str], str] = field(default_factory=dict)
    """Last reported reason per object, only used to avoid repetition."""

    def step(self, subject: Service | Warehouse, step: Step, op: Operation | None) -> None:
        kind = type(subject).__name__
        if step.action not in QUIET_ACTIONS:
            self.metrics.steps.labels(kind, step.action.value, step.reason.value).inc()
            log.info("step", **log_fields(subject, step, op))
            self.announce(subject, step.reason.value, describe_step(step), warning=is_warning(step))
        elif step.reason in WARNING_REASONS and not step.expected:
            self.report_once(subject, step.reason.value, step.message or step.reason.value)
        else:
            self.last_reported.pop(subject_key(subject), None)

    def report_once(self, subject: Service | Warehouse, reason: str, message: str) -> None:
        """Report a lasting problem once, when it starts."""
        if self.last_reported.get(subject_key(subject)) == reason:
            return
        self.last_reported[subject_key(subject)] = reason
        log.warning("trouble", object=str(subject_key(subject)), reason=reason, message=message)
        self.announce(subject, reason, message, warning=True)

    def report_failure(self, subject: Service | Warehouse, error: ClusterError) -> None:
        kind = type(subject).__name__
        self.metrics.failures.labels(kind, type(error).__name__).inc()
        self.report_once(subject, type(error).__name__, str(error))

    def announce(
        self, subject: Service | Warehouse, reason: str, message: str, *, warning: bool
    ) -> None:
        try:
            self.cluster.announce(subject, reason, message, warning=warning)
        except ClusterError as error:
            log.warning("cannot write event", object=str(subject_key(subject)), error=str(error))


def subject_key(subject: Service | Warehouse) -> tuple[str, str, str]:
    return (type(subject).__name__, subject.namespace, subject.name)


def is_warning(step: Step) -> bool:
    return step.action in WARNING_ACTIONS or step.reason in WARNING_CAUSES


def describe_step(step: Step) -> str:
    what = step.action.value
    if step.count:
        what += f" {step.count}"
    if step.rids:
        what += f" {', '.join(step.rids)}"
    return f"{what}: {step.message or step.reason.value}"


def log_fields(subject: Service | Warehouse, step: Step, op: Operation | None) -> dict[str, object]:
    return {
        "object": str(Key(subject.namespace, subject.name)),
        "kind": type(subject).__name__,
        "action": step.action.value,
        "reason": step.reason.value,
        "state": step.state.value,
        "replicas": list(step.rids),
        "operation": op.id if op else None,
    }
