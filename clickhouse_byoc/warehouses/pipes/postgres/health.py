"""How a PostgreSQL pipe is doing, by its pod, its inserts and its heartbeats."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.warehouses.pipes.failures import find_failure, summary
from clickhouse_byoc.warehouses.pipes.postgres.load import Load
from clickhouse_byoc.warehouses.pipes.postgres.pod import DebeziumPod
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading

UNREADABLE = "SourceUnreadable"
START_TIMEOUT = timedelta(minutes=10)
"""The pod may need a new node, and the image is large."""
AWAITS_NULLABLE = "is not Nullable, and a change has no value"


def find_insert_failure(errors: Sequence[str]) -> Problem | None:
    """The controller itself makes a column Nullable, which takes it a few attempts."""
    return find_failure([error for error in errors if AWAITS_NULLABLE not in error])


def without_source(reading: Reading, problem: Problem, load: Load | None) -> Reading:
    if load is None:
        return replace(reading, starting=problem)
    return replace(reading, trouble=problem)


def with_progress(
    reading: Reading,
    load: Load | None,
    pod: DebeziumPod | None,
    errors: Sequence[str],
    now: datetime,
) -> Reading:
    """`pod` is None unless it is the wanted one."""
    if load is None or pod is None:
        return reading
    if pod.error and not pod.running:
        ended = Problem(reason="DebeziumFailed", message=f"Debezium restarts after: {pod.error}")
        return replace(reading, trouble=ended)
    if not pod.running:
        waits = Problem(reason="PodStarting", message=f"Debezium's pod starts. {pod.waiting}")
        late = now - pod.created_at > START_TIMEOUT
        return replace(reading, starting=waits, trouble=waits if late else None)
    failing = Problem(reason="InsertFailed", message=summary(errors[-1])) if errors else None
    return replace(reading, trouble=failing or reading.trouble, snapshot=not load.streaming)


def slot_stays(pipe: Pipe, load: Load, why: str) -> str:
    return (
        f"waiting to drop replication slot {load.slot(pipe)}: {why}. To drop it yourself, or if the"
        f" database is gone, run `byoc pipe delete {pipe.name} --keep-slot`"
    )
