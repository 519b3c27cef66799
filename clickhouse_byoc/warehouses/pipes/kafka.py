"""What the Kafka consumers of a pipe say about it."""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE, Pipe
from clickhouse_byoc.warehouses.pipes.failures import is_insert_error, summary
from clickhouse_byoc.warehouses.pipes.reading import Problem
from clickhouse_byoc.warehouses.pipes.tables import QUEUE, Names
from clickhouse_byoc.warehouses.server.statements import literal

ERROR_WINDOW_S = 120
FRESH_S = 15
"""An insert that failed this recently has probably not succeeded since."""
JOINING = Problem(reason="Joining", message="waiting for the brokers to assign partitions")


@dataclass(frozen=True, kw_only=True)
class Consumer:
    partitions: int = 0
    connected: bool = False
    lag: int | None = None
    errors: tuple[tuple[int, str], ...] = ()
    """With their age in seconds."""


def consumers_query(pipe: Pipe) -> str:
    return f"""
SELECT arrayZip(assignments.topic, assignments.partition_id) AS assigned, rdkafka_stat,
    arrayFilter(each -> each.1 <= {ERROR_WINDOW_S}, arrayZip(
        arrayMap(time -> dateDiff('second', time, now()), exceptions.time),
        exceptions.text)) AS errors
FROM system.kafka_consumers
WHERE database = '{LOCAL_DATABASE}' AND table = {literal(Names(pipe).local(QUEUE))}
"""  # noqa: S608 - the name is quoted


def bad_records_query(pipe: Pipe) -> str:
    return (
        f"SELECT count() AS records FROM {Names(pipe).error_table}"  # noqa: S608 - quoted
        f" WHERE time > now() - INTERVAL 1 HOUR AND pipe = {literal(pipe.name)}"
    )


def consumer_from(row: Mapping[str, Any]) -> Consumer:
    statistics = json.loads(row["rdkafka_stat"] or "{}")
    lags = list(partition_lags(statistics, row["assigned"]))
    return Consumer(
        partitions=len(row["assigned"]),
        connected=any(each["state"] == "UP" for each in statistics.get("brokers", {}).values()),
        lag=sum(lags) if len(lags) == len(row["assigned"]) else None,
        errors=tuple((age, text) for age, text in row["errors"]),
    )


def partition_lags(statistics: Mapping[str, Any], assigned: Sequence[Any]) -> Iterator[int]:
    """Before the first commit, everything from the start of the partition counts."""
    for topic, number in assigned:
        found = statistics.get("topics", {}).get(topic, {}).get("partitions", {}).get(str(number))
        if found and found["consumer_lag"] >= 0:
            yield found["consumer_lag"]
        elif found and found["hi_offset"] >= 0:
            unread = found["app_offset"] < 0 and found["eof_offset"] == found["hi_offset"]
            yield 0 if unread else found["hi_offset"] - max(found["lo_offset"], 0)


def errors_of(consumers: Sequence[Consumer]) -> list[tuple[int, str]]:
    """The newest last."""
    return sorted((error for each in consumers for error in each.errors), reverse=True)


def total_lag(consumers: Sequence[Consumer]) -> int | None:
    lags = [each.lag for each in consumers if each.partitions]
    return None if not lags or None in lags else sum(lag or 0 for lag in lags)


def find_trouble(consumers: Sequence[Consumer]) -> Problem | None:
    errors = errors_of(consumers)
    if fresh := [text for age, text in errors if age <= FRESH_S and text.startswith("Code: ")]:
        reason = "InsertFailing" if is_insert_error(fresh[-1]) else "SourceFailing"
        return Problem(reason=reason, message=summary(fresh[-1]))
    reading = any(each.partitions and each.connected for each in consumers)
    if reading or not errors:
        return None
    # The client ends every series of errors with this one, which says least.
    telling = [text for _, text in errors if "brokers are down" not in text]
    message = summary(telling[-1] if telling else errors[-1][1])
    return Problem(reason="SourceUnreachable", message=message)
