"""ClickHouse settings that a service may set for the queries of its users."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from typing import Any

from clickhouse_byoc.contract.schemas.parts import Schema, choice, integer, record, switch, text
from clickhouse_byoc.errors import InvalidRequestError, NotFoundError

Value = str | int | bool
GIB = 1024**3
MAX_DROP_BYTES = 50 * 10**9
SWITCHES = {"0": False, "1": True, "false": False, "true": True}


@dataclass(frozen=True, kw_only=True)
class QuerySetting:
    name: str
    description: str
    default: Value
    """The server's default, which the controller's queries keep unless their profile sets one."""
    choices: tuple[str, ...] = ()
    pattern: str = ""
    minimum: int = 0
    warning: str = ""

    @property
    def schema(self) -> Schema:
        if self.choices:
            return choice(self.description, self.choices)
        if self.pattern:
            return text(self.description, pattern=self.pattern, maxLength=64)
        if isinstance(self.default, bool):
            return switch(self.description)
        return integer(self.description, minimum=self.minimum)


def setting(name: str, default: Value, description: str, **more: str | int) -> QuerySetting:
    return QuerySetting(name=name, default=default, description=description, **more)  # type: ignore[arg-type]


QUERY_SETTINGS: Sequence[QuerySetting] = (
    setting("max_execution_time", 0, "Longest query in seconds; 0 means no limit."),
    setting("max_memory_usage", 0, "Memory of one query on one replica in bytes; 0: no limit.",
            warning="Queries that use more memory than a replica has can end other queries."),
    setting("max_memory_usage_for_user", 0, "Memory of all queries of one user in bytes."),
    setting("max_bytes_before_external_group_by", 0,
            "Bytes after which GROUP BY continues on disk; 0 means never."),
    setting("max_bytes_before_external_sort", 0,
            "Bytes after which ORDER BY continues on disk; 0 means never."),
    setting("max_threads", 0, "Threads of one query; 0 means as many as CPUs."),
    setting("max_insert_threads", 0, "Threads that write for one INSERT; 0 means automatic."),
    setting("max_concurrent_queries_for_user", 0, "Concurrent queries of one user; 0: no limit."),
    setting("max_rows_to_read", 0, "Rows that a query may read; 0 means no limit."),
    setting("max_bytes_to_read", 0, "Uncompressed bytes that a query may read; 0: no limit."),
    setting("max_result_rows", 0, "Rows of a result; 0 means no limit."),
    setting("max_result_bytes", 0, "Uncompressed bytes of a result; 0 means no limit."),
    QuerySetting(name="result_overflow_mode", default="throw", choices=("throw", "break"),
                 description="What happens at these limits: an error, or a shorter result."),
    setting("max_query_size", 262_144, "Bytes of SQL that the parser accepts.", minimum=1_024),
    setting("max_partitions_per_insert_block", 100, "Partitions that one block may write to.",
            warning="Many small parts slow down all queries on the table."),
    setting("max_insert_block_size", 1_048_449, "Rows of one block of an INSERT.", minimum=1),
    setting("async_insert", True, "Collect rows of small INSERTs and write them together."),
    setting("wait_for_async_insert", True, "Answer such an INSERT only after its rows are written.",
            warning="Without waiting, rows can be lost without an error."),
    setting("async_insert_busy_timeout_max_ms", 200,
            "Longest time for which such rows are collected. More makes fewer parts and requests.",
            minimum=50, warning="Each small INSERT may take that long."),
    setting("async_insert_max_data_size", 10_485_760,
            "Bytes at which collected rows are written at once.", minimum=1),
    setting("enable_parallel_replicas", False,
            "Spread each query over the replicas of the service.",
            warning="Short queries get slower. Results may lack a recent lightweight UPDATE."),
    QuerySetting(name="deduplicate_insert", default="disable", choices=("enable", "disable"),
                 description="Skip an INSERT that has no token and equals a recent one.",
                 warning="Equal events, and rows that are deleted and loaded again, are lost."),
    setting("insert_quorum", 0,
            "Replicas that must have the rows before an INSERT succeeds. If it is not set,"
            " zoneSafeInserts decides, which by default means 2."),
    setting("select_sequential_consistency", 0, "With insert_quorum: read only confirmed rows."),
    setting("join_use_nulls", False, "Fill missing cells of a JOIN with NULL."),
    setting("final", False, "Apply FINAL to every table of a query."),
    setting("use_query_cache", False, "Answer repeated queries from the query cache."),
    setting("query_cache_ttl", 60, "Seconds until a cached result is outdated."),
    QuerySetting(name="date_time_input_format", default="best_effort",
                 choices=("basic", "best_effort", "best_effort_us"),
                 description="How times in text formats are read."),
    QuerySetting(name="date_time_output_format", default="simple",
                 choices=("simple", "iso", "unix_timestamp"),
                 description="How times in text formats are written."),
    QuerySetting(name="session_timezone", default="", pattern="^[A-Za-z0-9_+/-]+$",
                 description="IANA time zone of columns and literals that have none."),
    setting("output_format_json_quote_64bit_integers", False,
            "Write 64-bit integers as strings in JSON."),
    setting("max_table_size_to_drop", MAX_DROP_BYTES,
            "Bytes up to which a table can be dropped; 0 means any size."),
    setting("max_partition_size_to_drop", MAX_DROP_BYTES,
            "Bytes up to which a partition can be dropped; 0 means any size."),
)  # fmt: skip

BY_NAME = {each.name: each for each in QUERY_SETTINGS}

QUERY_SCHEMA = record(
    "ClickHouse settings for queries of users. Changes apply to new queries without a restart.",
    {each.name: each.schema for each in QUERY_SETTINGS},
)


def own_defaults(names: Sequence[str]) -> dict[str, Value]:
    return {name: BY_NAME[name].default for name in names}


def checked_settings(asked: Mapping[str, Any]) -> dict[str, Value]:
    """Values for spec.settings. Texts are accepted for numbers and switches."""
    problems, found = [], {}
    for name, value in asked.items():
        try:
            found[name] = check_value(known_setting(name), value)
        except (ValueError, NotFoundError) as error:
            problems.append(str(error))
    if problems:
        raise InvalidRequestError(" ".join(problems))
    return found


def known_setting(name: str) -> QuerySetting:
    found = BY_NAME.get(name)
    if found is None:
        hint = "".join(f" Did you mean {each}?" for each in get_close_matches(name, BY_NAME, 1))
        raise NotFoundError(f"{name} is not a setting that services can change.{hint}")
    return found


def check_value(setting: QuerySetting, value: Any) -> Value:
    text = str(value)
    if isinstance(setting.default, bool):
        if text.lower() not in SWITCHES:
            raise ValueError(f"{setting.name}: {text!r} is not valid: use 0 or 1.")
        return SWITCHES[text.lower()]
    if isinstance(setting.default, int):
        number = text.removesuffix(".0")
        if not number.isdecimal() or int(number) < setting.minimum:
            raise ValueError(
                f"{setting.name}: {text!r} is not valid: use a whole number from {setting.minimum}."
            )
        return int(number)
    if setting.choices and text not in setting.choices:
        raise ValueError(
            f"{setting.name}: {text!r} is not valid: use one of {', '.join(setting.choices)}."
        )
    if setting.pattern and not re.match(setting.pattern, text):
        raise ValueError(f"{setting.name}: {text!r} is not valid.")
    return text
