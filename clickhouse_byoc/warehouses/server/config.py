"""config.xml of one replica, for an unmodified clickhouse-server 26.x."""

from collections.abc import Mapping
from datetime import timedelta

from clickhouse_byoc.contract.model import Deployment, Service, Warehouse, server_image
from clickhouse_byoc.contract.packed_parts import MAX_PACKED_BYTES
from clickhouse_byoc.contract.ports import (
    HTTP_PORT,
    HTTPS_PORT,
    INTERSERVER_PORT,
    KEEPER_PORT,
    METRICS_PORT,
    MYSQL_PORT,
    NATIVE_TLS_PORT,
    TCP_PORT,
)
from clickhouse_byoc.contract.query_settings import MAX_DROP_BYTES
from clickhouse_byoc.contract.server_cloud import FromEnv
from clickhouse_byoc.contract.service_spec import Size
from clickhouse_byoc.warehouses.backups.storage import allowed_disks, external_id_masking
from clickhouse_byoc.warehouses.keeper.config import keeper_hosts
from clickhouse_byoc.warehouses.manifests.hosting import trusted_authority
from clickhouse_byoc.warehouses.manifests.parts import LISTEN_ADDRESS
from clickhouse_byoc.warehouses.server.data_keys import KEYS_FILE, KEYS_FOLDER
from clickhouse_byoc.warehouses.server.query_limits import server_query_limit
from clickhouse_byoc.warehouses.server.shared_database import (
    BUFFER_PROFILE,
    DATABASE_SETTINGS,
    REPLICATED_TABLE_SETTINGS,
    RETRY_SETTINGS,
    TABLE_SETTINGS,
    supported_settings,
)
from clickhouse_byoc.warehouses.server.storage_profiles import (
    POLICY,
    PROFILES,
    storage_configuration,
)
from clickhouse_byoc.warehouses.server.xml_document import Node, xml_document

TLS_FOLDER = "/etc/clickhouse-tls"
OLD_PROTOCOLS = "sslv2,sslv3,tlsv1,tlsv1_1"
SHARD = "s1"
AUTHENTICATION = "warehouse"
LOG_DAYS = 30
UNFINISHED_QUERIES = timedelta(hours=1)
"""A stopping server gives running queries this much time, as long as the longest drain."""
IDLE_CONNECTIONS = timedelta(seconds=90)
"""How long a client connection stays open between two requests. A new connection may reach another
replica, which does not know the client's session. So this is longer than the server's default
session timeout of 60 seconds, and shorter than the 350 seconds after which AWS load balancers drop
idle connections."""
MERGED_PARTS_KEPT = timedelta(minutes=8)
"""The server's default. It is set explicitly because backups rely on it: the statistics of the
included parts are read when the backup has ended."""
MIN_MERGE_POOL, MERGES_PER_THREAD = 16, 2
"""The server's defaults. It does not start if its thresholds for tables, of up to 25 free slots,
exceed threads x merges per thread."""
MIN_FETCH_POOL, FORMER_MIN_FETCH_POOL = 16, 8
"""Each insert waits for a fetch, which mostly waits for the bucket. The hash of a replica's
definition keeps the former value, because the larger pool is no reason to replace it."""

METADATA_HEADERS = (
    "(?i)(metadata|metadata-flavor|x-google-metadata-request|x-aws-ec2-metadata-token[a-z-]*)(:.*)?"
)
"""The clouds' metadata services give a token only to a request with one of these, so SQL must not
send them. Servers accept a colon in a name, where it ends for the receiver."""

GOOGLE_PROTOS = "/usr/share/clickhouse/protos/"
"""This is the path in the official image. The server looks there only if configured to."""

INSERT_LOG = "asynchronous_insert_log"
SYSTEM_LOGS = (
    "query_log",
    "query_views_log",
    "part_log",
    "session_log",
    "backup_log",
    "error_log",
    "text_log",
    "metric_log",
    "asynchronous_metric_log",
    "crash_log",
    INSERT_LOG,
)


def server_config(
    deployment: Deployment,
    warehouse: Warehouse,
    service: Service,
    rid: str,
    *,
    for_hash: bool = False,
) -> str:
    return xml_document(
        "clickhouse",
        {
            **listeners(service, rid),
            **tls_listeners(service),
            **open_ssl(deployment, service),
            **coordination(warehouse, service, rid),
            **users(warehouse),
            # A server reads it when it starts. It is no reason to replace a replica.
            **({} if for_hash else {"buffer_profile": BUFFER_PROFILE}),
            # A name of its own keeps the rules of a user from replacing this one.
            "http_forbid_headers": {"header_regexp_metadata": METADATA_HEADERS},
            **resources(service.size, for_hash=for_hash),
            **shutdown(),
            **data_keys(warehouse),
            **tables(deployment, warehouse, service, rid, for_hash=for_hash),
            **allowed_disks(deployment, warehouse),
            **external_id_masking(deployment, warehouse),
            **service_logs(service),
        },
    )


def listeners(service: Service, rid: str) -> Mapping[str, Node]:
    return {
        "logger": {"level": "information", "console": True},
        "display_name": service.replica_name(rid),
        "listen_host": FromEnv(LISTEN_ADDRESS),
        "http_port": HTTP_PORT,
        "tcp_port": TCP_PORT,
        **({"mysql_port": MYSQL_PORT} if service.mysql else {}),
        "interserver_http_port": INTERSERVER_PORT,
        "interserver_http_host": service.host(rid),
        "interserver_http_credentials": {
            "user": "interserver",
            "password": FromEnv("INTERSERVER_PASSWORD"),
        },
        "keep_alive_timeout": int(IDLE_CONNECTIONS.total_seconds()),
        "asynchronous_metrics_update_period_s": 5,
        "prometheus": {
            "endpoint": "/metrics",
            "port": METRICS_PORT,
            "metrics": True,
            "events": True,
            "asynchronous_metrics": True,
            "errors": True,
        },
    }


def tls_listeners(service: Service) -> Mapping[str, Node]:
    return {"https_port": HTTPS_PORT, "tcp_port_secure": NATIVE_TLS_PORT} if service.tls else {}


def open_ssl(deployment: Deployment, service: Service) -> Mapping[str, Node]:
    """The server reloads its own renewed certificate automatically."""
    sides: dict[str, Node] = {}
    if service.tls is not None:
        sides["server"] = {
            "certificateFile": f"{TLS_FOLDER}/tls.crt",
            "privateKeyFile": f"{TLS_FOLDER}/tls.key",
            "verificationMode": "none",
            "cacheSessions": True,
            "preferServerCiphers": True,
            "disableProtocols": OLD_PROTOCOLS,
        }
    if authority := trusted_authority(deployment):
        sides["client"] = {"caConfig": authority, "loadDefaultCAFile": True}
    return {"openSSL": sides} if sides else {}


def coordination(warehouse: Warehouse, service: Service, rid: str) -> Mapping[str, Node]:
    """Settings that make the replicas of all services one warehouse."""
    return {
        "zookeeper": {
            "node": [{"host": host, "port": KEEPER_PORT} for host in keeper_hosts(warehouse)],
            "session_timeout_ms": 30000,
        },
        "macros": {
            "cluster": "default",
            "shard": SHARD,
            "replica": rid,
            "warehouse": warehouse.name,
            "service": service.name,
        },
        "replica_group_name": service.name,
        "distributed_ddl": {"path": "/clickhouse/task_queue/ddl", "profile": "internal"},
        "user_defined_zookeeper_path": "/clickhouse/user_defined",
        "named_collections": {AUTHENTICATION: {"cluster_secret": FromEnv("CLUSTER_SECRET")}},
        "named_collections_storage": {
            "type": "keeper_encrypted",
            "path": "/clickhouse/named_collections",
            "algorithm": "aes_256_ctr",
            "key_hex": FromEnv("NAMED_COLLECTIONS_KEY"),
        },
        "workload_zookeeper_path": "/clickhouse/workload/definitions.sql",
        "keeper_map_path_prefix": "/clickhouse/keeper_map",
    }


def users(warehouse: Warehouse) -> Mapping[str, Node]:
    """The file contains our two users. Users created with SQL belong to the whole warehouse."""
    return {
        "users_config": "users.xml",
        "user_directories": {
            "users_xml": {"path": "users.xml"},
            "replicated": {"zookeeper_path": "/clickhouse/access"},
        },
        "default_profile": "default",
        "system_profile": "internal",
        "default_database": "default",
        "custom_settings_prefixes": "SQL_",
        "access_control_improvements": {
            # The only cluster is the warehouse, which a plain statement reaches too.
            "on_cluster_queries_require_cluster_grant": False,
            "settings_constraints_replace_previous": True,
            "select_from_system_db_requires_grant": warehouse.system_tables_granted,
            # Otherwise READ ON S3 is stored as a grant to read and write, without its filter.
            "enable_read_write_grants": True,
            # Otherwise `default` could run statements as the controller's user.
            "allow_impersonate_user": False,
            # The server's defaults, which differ from those of clickhouse-local.
            "table_engines_require_grant": False,
            "throw_on_invalid_replicated_access_entities": False,
        },
    }


def resources(size: Size, *, for_hash: bool = False) -> Mapping[str, Node]:
    """Shares of the pod's memory and CPUs, set explicitly so that the server does not derive them
    from the node."""
    memory = size.memory_bytes
    min_fetches = FORMER_MIN_FETCH_POOL if for_hash else MIN_FETCH_POOL
    # A Kafka pipe has two consumers. The hash keeps the former pool, so no replica is replaced.
    consumers = 1 if for_hash else 2
    return {
        "max_server_memory_usage": memory * 9 // 10,
        "mark_cache_size": memory // 20,
        "uncompressed_cache_size": 0,
        "index_mark_cache_size": memory // 100,
        "primary_index_cache_size": memory // 20,
        "vector_similarity_index_cache_size": memory // 4,
        "text_index_tokens_cache_size": memory // 50,
        "text_index_header_cache_size": memory // 50,
        "text_index_postings_cache_size": memory // 25,
        "max_concurrent_queries": server_query_limit(size),
        "max_connections": 1024 + 256 * size.cpus,
        "background_pool_size": max(MIN_MERGE_POOL, 2 * size.cpus),
        "background_merges_mutations_concurrency_ratio": MERGES_PER_THREAD,
        "background_fetches_pool_size": max(min_fetches, 2 * size.cpus),
        "background_move_pool_size": 2,
        "background_common_pool_size": max(4, size.cpus),
        "background_schedule_pool_size": max(16, 8 * size.cpus),
        "background_message_broker_schedule_pool_size": consumers * max(4, size.cpus),
        "background_distributed_schedule_pool_size": max(4, size.cpus),
        "background_buffer_flush_schedule_pool_size": 4,
        "max_thread_pool_size": 2000 + 500 * size.cpus,
    }


def shutdown() -> Mapping[str, Node]:
    """Replicas keep no connections to each other between two fetches of parts: a stopping server
    would wait until they are closed, up to IDLE_CONNECTIONS."""
    return {
        "http_connections_store_limit": 0,
        "shutdown_wait_unfinished_queries": True,
        "shutdown_wait_unfinished": int(UNFINISHED_QUERIES.total_seconds()),
        "shutdown_wait_backups_and_restores": True,
        "async_insert_queue_flush_on_shutdown": True,
    }


def data_keys(warehouse: Warehouse) -> Mapping[str, Node]:
    """The server does not start without this file."""
    return {"include_from": f"{KEYS_FOLDER}/{KEYS_FILE}"} if warehouse.encryption else {}


def tables(
    deployment: Deployment, warehouse: Warehouse, service: Service, rid: str, *, for_hash: bool
) -> Mapping[str, Node]:
    settings: dict[str, Node] = {
        "storage_policy": POLICY,
        "old_parts_lifetime": int(MERGED_PARTS_KEPT.total_seconds()),
    }
    image = server_image(deployment, warehouse, service)
    settings |= supported_settings(image, TABLE_SETTINGS | ({} if for_hash else RETRY_SETTINGS))
    settings |= dict(PROFILES[warehouse.profile].merge_tree)
    if warehouse.writes_packed_parts:
        settings["min_bytes_for_full_part_storage"] = MAX_PACKED_BYTES
    if service.read_only:
        settings |= {
            "always_fetch_merged_part": int(not service.own_merges),
            "replicated_can_become_leader": 0,
        }
    config: dict[str, Node] = {
        "path": "/var/lib/clickhouse/",
        "tmp_path": "/var/lib/clickhouse/tmp/",
        "user_files_path": "/var/lib/clickhouse/user_files/",
        "format_schema_path": "/var/lib/clickhouse/format_schemas/",
        "google_protos_path": GOOGLE_PROTOS,
        "storage_configuration": storage_configuration(
            deployment, warehouse, service.size, rid, for_hash=for_hash
        ),
        "merge_tree": settings,
        "replicated_merge_tree": supported_settings(image, REPLICATED_TABLE_SETTINGS),
        "database_replicated": supported_settings(image, DATABASE_SETTINGS)
        | {"collection_name": AUTHENTICATION},
        "default_replica_path": "/clickhouse/tables/{uuid}/{shard}",
        "default_replica_name": "{replica}",
        # Otherwise /ping succeeds before the tables are loaded, and also if one fails to load.
        "async_load_databases": False,
        "wait_dictionaries_load_at_startup": False,
        "max_table_size_to_drop": MAX_DROP_BYTES,
    }
    if service.read_only:
        config["disable_insertion_and_mutation"] = True
    return config


def system_logs() -> dict[str, Node]:
    """Keeps the logs on the replica's own volume, out of the data bucket."""
    common: dict[str, Node] = {
        "database": "system",
        "partition_by": "event_date",
        "ttl": f"event_date + INTERVAL {LOG_DAYS} DAY DELETE",
        "storage_policy": "default",
        "flush_interval_milliseconds": 7500,
    }
    logs: dict[str, Node] = {name: common | {"table": name} for name in SYSTEM_LOGS}
    logs["text_log"] = common | {"table": "text_log", "level": "warning"}
    # A row of metric_log has 1,500 columns. Merging many small parts of it is most of the work of
    # an idle server.
    rarely: dict[str, Node] = {"flush_interval_milliseconds": 60_000}
    sparse = rarely | {"collect_interval_milliseconds": 10_000}
    logs["metric_log"] = common | sparse | {"table": "metric_log"}
    logs["asynchronous_metric_log"] = common | rarely | {"table": "asynchronous_metric_log"}
    return logs


def service_logs(service: Service) -> Mapping[str, Node]:
    logs = system_logs()
    if service.replica_config.setting(INSERT_LOG) is not None:
        del logs[INSERT_LOG]  # the server would refuse a user's `engine` beside our `ttl`
    return logs
