"""Configuration of the OpenTelemetry collector on each node.

Every step waits for the next one. While the log store is down, the queue on disk fills up, then the
collector stops reading, and the lines stay in their files until it can go on.
"""

from typing import Any

import yaml

from clickhouse_byoc.common.redaction import HIDDEN, SECRET_TEXTS
from clickhouse_byoc.components.kubernetes.containers import LISTEN_ADDRESS
from clickhouse_byoc.components.kubernetes.logs.args import LogsArgs
from clickhouse_byoc.components.kubernetes.names import WITH_PODS, LogScope, Namespace
from clickhouse_byoc.contract.log_store import ADDRESS, AGENT, TABLE
from clickhouse_byoc.contract.names import LOG_STORE
from clickhouse_byoc.contract.ports import TCP_PORT
from clickhouse_byoc.sql.deduplication import SWITCHES

LOG_FOLDER = "/var/log/pods"
STATE_FOLDER = "/var/lib/byoc-logs"
PASSWORD = "LOG_STORE_PASSWORD"  # noqa: S105 - the name of a variable
HEALTH_PORT, METRICS_PORT = 13133, 8888

QUEUE_BYTES = 256 * 2**20
STORAGE_BYTES = 2 * QUEUE_BYTES
"""The file with the queue also has pages that are free."""
MEMORY_MIB, MEMORY_SPIKE_MIB = 200, 50
MAX_LINE_BYTES = 256 * 2**10

OWN_PODS = (f"{Namespace.LOGS}_*", f"{Namespace.CLICKHOUSE}_{LOG_STORE}-{LOG_STORE}-*")
"""Agents and servers of the log store. Lines about storing lines would never end."""

INSERT_SETTINGS = {
    "wait_for_async_insert": "1",
    "async_insert_use_adaptive_busy_timeout": "0",
    "async_insert_busy_timeout_max_ms": "1000",
    "log_queries": "0",
    **SWITCHES,  # a batch is sent again after a timeout
}
"""The store's query_log and part_log are on its small volume, and must not grow with the number of
nodes. So inserts are not logged, and those of one second become one part."""

SYNCHRONOUS = "stanza.synchronousLogEmitter"
"""Without this feature gate, a killed collector loses the lines that it has read last."""


def collector_config(args: LogsArgs) -> str:
    document = {
        "extensions": {
            "file_storage": file_storage(),
            "health_check": {"endpoint": f"${{env:{LISTEN_ADDRESS}}}:{HEALTH_PORT}"},
        },
        "receivers": {"file_log": log_files(args.scope)},
        "processors": {
            "memory_limiter": {
                "check_interval": "1s",
                "limit_mib": MEMORY_MIB,
                "spike_limit_mib": MEMORY_SPIKE_MIB,
            },
            "transform/secrets": without_secrets(),
        },
        "exporters": {"clickhouse": log_store()},
        "service": {
            "extensions": ["file_storage", "health_check"],
            "pipelines": {
                "logs": {
                    "receivers": ["file_log"],
                    "processors": ["memory_limiter", "transform/secrets"],
                    "exporters": ["clickhouse"],
                }
            },
            "telemetry": {"logs": {"encoding": "json"}, "metrics": own_metrics()},
        },
    }
    return yaml.safe_dump(document, sort_keys=False)


def own_metrics() -> dict[str, Any]:
    """Names have no suffixes, as in the collector's default configuration."""
    endpoint = {"host": f"${{env:{LISTEN_ADDRESS}}}", "port": METRICS_PORT}
    plain = dict.fromkeys(("without_scope_info", "without_type_suffix", "without_units"), True)
    return {"level": "basic", "readers": [{"pull": {"exporter": {"prometheus": endpoint | plain}}}]}


def file_storage() -> dict[str, Any]:
    return {
        "directory": STATE_FOLDER,
        "create_directory": True,
        "max_size": STORAGE_BYTES,
        "recreate": True,
        "compaction": {
            "directory": STATE_FOLDER,
            "on_start": True,
            "on_rebound": True,
            "cleanup_on_start": True,
        },
    }


def log_files(scope: LogScope) -> dict[str, Any]:
    """The kubelet renames a full file and compresses the one before it. A file is recognised by its
    first bytes, so each is read to its end, once, under any name."""
    namespaces = ["*"] if scope is LogScope.CLUSTER else [f"{name}_*" for name in WITH_PODS]
    left_out = [f"{pods}/*/*" for pods in OWN_PODS] + ["*/*/*.tmp"]
    return {
        "include": [f"{LOG_FOLDER}/{pods}/*/*.log*" for pods in namespaces],
        "exclude": [f"{LOG_FOLDER}/{files}" for files in left_out],
        "start_at": "beginning",
        "compression": "auto",
        "include_file_name": False,
        "include_file_path": True,
        "max_log_size": MAX_LINE_BYTES,
        "max_concurrent_files": 256,
        "poll_interval": "1s",
        "storage": "file_storage",
        "retry_on_failure": {"enabled": True, "max_elapsed_time": 0},
        "operators": [
            {
                "type": "regex_replace",
                "if": 'attributes["log.file.path"] endsWith ".gz"',
                "field": 'attributes["log.file.path"]',
                "regex": r"\.gz$$",
                "replace_with": "",
            },
            {"type": "container", "format": "containerd", "max_log_size": MAX_LINE_BYTES},
        ],
    }


def without_secrets() -> dict[str, Any]:
    """The collector expands variables in its configuration, and `$$` is a single `$`."""
    replacement = quote(f"${{lead}}{HIDDEN}${{tail}}")
    statements = (
        f"replace_pattern(log.body, {quote(each.pattern)}, {replacement})" for each in SECRET_TEXTS
    )
    return {
        "error_mode": "ignore",
        "log_statements": [each.replace("$", "$$") for each in statements],
    }


def quote(text: str) -> str:
    """A string of the transformation language."""
    escaped = text.replace("\\", "\\\\").replace('"', '\\"')
    return f'"{escaped}"'


def log_store() -> dict[str, Any]:
    """Lines stay in the queue until the store has written them, so some arrive twice after a
    failure."""
    database, _, table = TABLE.partition(".")
    return {
        "endpoint": f"tcp://{ADDRESS}:{TCP_PORT}",
        "username": AGENT,
        "password": f"${{env:{PASSWORD}}}",
        "database": database,
        "logs_table_name": table,
        "create_schema": False,
        "async_insert": True,
        "connection_params": INSERT_SETTINGS,
        "timeout": "30s",
        "retry_on_failure": {"max_interval": "30s", "max_elapsed_time": 0},
        "sending_queue": {
            "storage": "file_storage",
            "sizer": "bytes",
            "queue_size": QUEUE_BYTES,
            "block_on_overflow": True,
            "num_consumers": 1,
            "batch": {
                "sizer": "items",
                "flush_timeout": "10s",  # each insert costs requests to the bucket
                "min_size": 5_000,
                "max_size": 10_000,
            },
        },
    }
