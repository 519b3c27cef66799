"""State of a pipe as reported by its Kafka consumers. `KafkaSource.group_of` names their group."""

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE, Pipe
from clickhouse_byoc.warehouses.pipes.failures import decode, is_insert_error, summary
from clickhouse_byoc.warehouses.pipes.field_notes import LONG_NOTE, names_noted
from clickhouse_byoc.warehouses.pipes.fields import LARGE_FIELD
from clickhouse_byoc.warehouses.pipes.reading import Problem
from clickhouse_byoc.warehouses.pipes.tables import QUEUE, Names
from clickhouse_byoc.warehouses.server.statements import literal

ERROR_WINDOW_S = 120
GAP = re.compile(r"(\S+ \[\d+\]): offset reset \(at offset (\d+)")
LARGE = re.compile(rf"Exception: {LARGE_FIELD} ([0-9A-F]+)")
FRESH_S = 15
"""An insert that failed this recently has probably not succeeded since."""
START_NOTE, GAP_NOTE = "startOffsets", "gap"
"""A partition without a commit has no position, so `latest` would skip messages at each start. The
offsets of the first start are noted. The pipe then reads from `earliest`, and drops older ones."""
JOINING = Problem(reason="Joining", message="waiting for the brokers to assign partitions")


@dataclass(frozen=True, kw_only=True)
class Consumer:
    partitions: int = 0
    connected: bool = False
    lag: int | None = None
    errors: tuple[tuple[int, str], ...] = ()
    """Each error with its age in seconds."""
    large_fields: frozenset[str] = frozenset()
    """The Avro fields whose large integers have made a batch wait."""
    starts: Mapping[str, int | None] = field(default_factory=dict, hash=False)
    """Start offsets by TOPIC/PARTITION; None for a partition that the consumer does not read."""


def consumers_query(pipe: Pipe, part: str = QUEUE) -> str:
    return f"""
SELECT arrayZip(assignments.topic, assignments.partition_id) AS assigned, rdkafka_stat,
    arrayFilter(each -> each.1 <= {ERROR_WINDOW_S}, arrayZip(
        arrayMap(time -> dateDiff('second', time, now()), exceptions.time),
        exceptions.text)) AS errors
FROM system.kafka_consumers
WHERE database = '{LOCAL_DATABASE}' AND table = {literal(Names(pipe).local(part))}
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
        errors=tuple((age, text) for age, text in row["errors"] if not LARGE.search(text)),
        large_fields=frozenset(decode(n) for _, text in row["errors"] for n in LARGE.findall(text)),
        starts={
            f"{topic}/{number}": max(each["next_offset"] - each["rxmsgs"], 0)
            if each["fetch_state"] == "active" and each["next_offset"] >= 0
            else None
            for topic, found in statistics.get("topics", {}).items()
            for number, each in found.get("partitions", {}).items()
            if number != "-1"
        },
    )


def start_note(consumers: Sequence[Consumer]) -> dict[str, str]:
    """Returns no note until all partitions are being read."""
    starts = {}
    for place in sorted({place for each in consumers for place in each.starts}):
        known = [offset for each in consumers if (offset := each.starts.get(place)) is not None]
        if not known:
            return {}
        starts[place] = min(known)
    return {START_NOTE: json.dumps(starts, separators=(",", ":"))} if starts else {}


def long_note(pipe: Pipe, consumers: Sequence[Consumer]) -> dict[str, str]:
    names = set(names_noted(pipe, LONG_NOTE)).union(*(each.large_fields for each in consumers))
    return {LONG_NOTE: json.dumps(sorted(names))} if names else {}


def noted_starts(pipe: Pipe) -> dict[str, int]:
    return dict(json.loads(pipe.status.notes.get(START_NOTE, "{}")))


def gap_query(pipe: Pipe, since: datetime) -> str:
    """The client only logs that it has jumped over messages that the broker no longer has."""
    return f"""
SELECT message FROM system.text_log
WHERE event_date >= yesterday() AND event_time >= now() - 3600
    AND event_time >= toDateTime({int(since.timestamp())})
    AND position(logger_name, {literal(Names(pipe).local(QUEUE))}) > 0
    AND position(message, 'offset reset') > 0 AND position(message, 'out of range') > 0 LIMIT 1
"""  # noqa: S608 - the name is quoted


def gap_note(pipe: Pipe, logged: Sequence[str]) -> dict[str, str]:
    """The note stays until the pipe is started again."""
    token, _, noted = pipe.status.notes.get(GAP_NOTE, "").partition(" ")
    place = (noted if token == pipe.restart_token.replace(" ", "_") else "") or next(
        (" at offset ".join(found.groups()) for each in logged if (found := GAP.search(each))), ""
    )
    return {GAP_NOTE: place and f"{pipe.restart_token.replace(' ', '_')} {place}"}


def gap_problem(pipe: Pipe, note: str) -> Problem | None:
    message = (
        f"the broker had deleted messages before they were loaded, from {note.partition(' ')[2]}"
        f" on. Later ones are loaded. `byoc pipe retry {pipe.name}` ends this report"
    )
    return Problem(reason="MessagesMissed", message=message) if note else None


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
    """The newest error comes last."""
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
