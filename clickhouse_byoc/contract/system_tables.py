"""System tables that a time-limited session may read, by scope.

A column is listed only if it cannot contain a value from a row. Query texts, errors, and names of
partitions and parts can; `normalized_query_hash` and `exception_code` are offered instead. Columns
that a later ClickHouse version adds stay closed until they are listed here.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from clickhouse_byoc.contract.access_scopes import Scope


@dataclass(frozen=True, kw_only=True)
class SystemTable:
    scope: Scope
    name: str
    reason: str
    columns: tuple[str, ...] = ()
    """No columns are listed if rows and columns have fixed names and contain only numbers."""


def figures(name: str, reason: str) -> SystemTable:
    return SystemTable(scope=Scope.METRICS, name=name, reason=reason)


def details(name: str, reason: str, columns: str) -> SystemTable:
    return SystemTable(
        scope=Scope.SYSTEM_TABLES, name=name, reason=reason, columns=tuple(columns.split())
    )


SYSTEM_TABLES = (
    figures("metrics", "what the server is doing now"),
    figures("events", "how often something happened since the start"),
    figures("asynchronous_metrics", "memory, disks and load"),
    figures("metric_log", "metrics and events of the last 30 days"),
    figures("asynchronous_metric_log", "memory, disks and load of the last 30 days"),
    details(
        "query_log",
        "slow and failed queries",
        "hostname type event_date event_time query_start_time query_duration_ms query_id"
        " initial_query_id is_initial_query user query_kind normalized_query_hash databases tables"
        " read_rows read_bytes written_rows written_bytes result_rows result_bytes memory_usage"
        " exception_code peak_threads_usage ProfileEvents",
    ),
    details(
        "processes",
        "queries that run now",
        "is_initial_query user query_id initial_query_id elapsed is_cancelled read_rows read_bytes"
        " total_rows_approx written_rows written_bytes memory_usage peak_memory_usage"
        " normalized_query_hash query_kind peak_threads_usage ProfileEvents",
    ),
    details(
        "parts",
        "size of tables, and too many parts",
        "database table active level marks rows files bytes_on_disk data_compressed_bytes"
        " data_uncompressed_bytes primary_key_bytes_in_memory modification_time refcount part_type"
        " disk_name engine has_lightweight_delete",
    ),
    details(
        "detached_parts",
        "parts that a replica has set aside, and why",
        "database table bytes_on_disk modification_time disk reason level",
    ),
    details(
        "part_log",
        "inserts, merges and downloads of parts",
        "hostname event_type merge_reason event_date event_time duration_ms database table rows"
        " size_in_bytes read_rows read_bytes peak_memory_usage error",
    ),
    details(
        "merges",
        "merges and mutations that run now",
        "database table elapsed progress num_parts is_mutation total_size_bytes_compressed"
        " total_size_marks rows_read rows_written bytes_read_uncompressed"
        " bytes_written_uncompressed memory_usage merge_type merge_algorithm",
    ),
    details(
        "mutations",
        "mutations that do not finish",
        "database table mutation_id create_time parts_to_do is_done is_killed latest_fail_time",
    ),
    details(
        "replicas",
        "replicas that lag or are read-only",
        "database table engine is_leader is_readonly is_session_expired future_parts parts_to_check"
        " replica_name queue_size inserts_in_queue merges_in_queue part_mutations_in_queue"
        " queue_oldest_time log_max_index log_pointer absolute_delay total_replicas active_replicas"
        " lost_part_count",
    ),
    details(
        "replication_queue",
        "replication that does not advance",
        "database table replica_name position type create_time source_replica"
        " is_currently_executing num_tries last_exception_time last_attempt_time num_postponed"
        " last_postpone_time merge_type",
    ),
    details(
        "database_replicas",
        "databases whose changes do not arrive",
        "database is_readonly max_log_ptr replica_name log_ptr total_replicas is_session_expired",
    ),
    details(
        "errors",
        "which errors occur, and how often",
        "name code value last_error_time remote",
    ),
    details("disks", "free space", "name type free_space total_space is_remote is_broken"),
    details(
        "clusters",
        "replicas that cannot be reached",
        "cluster shard_num replica_num host_name is_local errors_count is_active",
    ),
    details(
        "backups",
        "backups that fail or take long",
        "id status start_time end_time num_files total_size",
    ),
)


def tables_for(scopes: Iterable[Scope]) -> tuple[SystemTable, ...]:
    wanted = frozenset(scopes)
    return tuple(table for table in SYSTEM_TABLES if table.scope in wanted)
