"""Settings and macros that users cannot set, with the reasons.

Whatever the product writes into config.xml is reserved, unless it is listed here as adjustable.
"""

from collections.abc import Iterator
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import cache
from itertools import product
from xml.etree import ElementTree

from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.objects import draft_service
from clickhouse_byoc.contract.service_spec import Access, Size, Tls
from clickhouse_byoc.contract.warehouse_spec import Encryption
from clickhouse_byoc.warehouses.server.config import INSERT_LOG, resources, server_config
from clickhouse_byoc.warehouses.server.storage_profiles import PROFILES

SET_BY_PRODUCT = "the product sets it"
ADJUSTABLE = frozenset(
    {
        *(resources(Size(units=1)).keys() - {"max_server_memory_usage"}),
        *("max_table_size_to_drop", "logger.level", "openSSL.client", "user_directories.ldap"),
        *("http_forbid_headers.header", "http_forbid_headers.header_regexp"),
        "access_control_improvements.allow_impersonate_user",
        # Earlier releases left these open, so stored objects may set them.
        *("async_load_databases", "async_insert_queue_flush_on_shutdown"),
        *("google_protos_path", INSERT_LOG, "buffer_profile"),
    }
)
"""Defaults of the product, and parts of its sections that it does not use."""
ADJUSTABLE_TABLE_SETTINGS = frozenset({"min_bytes_for_full_part_storage"})

MUST_STAY_UNSET = {
    "servers listen only where the ingress and the network policies expect it": (
        *("*_port", "*_port_secure", "listen_*", "interserver_*", "protocols", "http_handlers"),
    ),
    "a warehouse has one Keeper, and servers know no other clusters": (
        *("keeper", "keeper_server", "auxiliary_zookeepers", "remote_servers"),
    ),
    "the product decides where servers keep their files": (
        *("tmp_policy", "temporary_data_in_cache", "filesystem_caches*", "database_disk"),
        *("access_control_path", "user_defined_path", "workload_path"),
    ),
    "users, profiles and quotas are managed with SQL": ("users", "profiles", "quotas"),
    "it could give every user the cloud identity of the servers": ("s3",),
    "it would show the credentials in definitions": ("display_secrets_in_show_and_select",),
    "a replica that is not accepted yet could change the data": ("startup_scripts",),
    "mistakes have to stop a new replica": ("skip_check_for_incorrect_settings",),
    "replicas would disagree about the partitions of rows, unlike with session_timezone": (
        "timezone",
    ),
    "it is an instruction to the parser, not a setting": ("include",),
}
"""Patterns of top-level names whose defaults the product depends on, by reason."""

TABLE_SETTINGS_UNSET = {
    "the product decides where tables are stored": ("disk", "table_disk"),
    "it belongs to the definition of a table, which all replicas must agree on": (
        *("index_granularity", "index_granularity_bytes", "enable_mixed_granularity_parts"),
    ),
    "seeding and recovery depend on the format of parts in Keeper": (
        "use_minimalistic_part_header_in_zookeeper",
    ),
}
BUILT_IN_MACROS = frozenset({"uuid", "database", "table", "server_uuid"})
"""A macro of the configuration wins over these. With `uuid`, all tables would share one path."""

SAME_IN_WAREHOUSE = ("compression", "encryption_codecs", "graphite_rollup*")
"""Server settings that decide what a merge writes."""
TABLE_SETTINGS_OF_REPLICA = (
    *("*parts_to_delay_insert", "*parts_to_throw_insert", "max_parts_in_total"),
    *("*_delay_to_insert*", "max_suspicious_broken_parts*", "fsync_*", "min_*_to_fsync_*"),
    *("max_replicated_*_network_bandwidth", "number_of_free_entries_in_pool_*"),
    *("max_concurrent_queries", "max_partitions_to_read"),
)
"""These settings concern only the replica that has them. Any replica can assign merges and clean up
Keeper for all others, and the results of a merge must be equal, so other settings cannot differ."""


def why_setting_is_reserved(path: str) -> str:
    """Returns an empty string if users may set the setting. `path` has no indexes."""
    if any(path == each or path.startswith(f"{each}.") for each in ADJUSTABLE):
        return ""
    section = path.partition(".")[0]
    if section in names_below(""):
        return SET_BY_PRODUCT if section == path else f"the product sets {section}"
    return next((why for why, names in MUST_STAY_UNSET.items() if matches(section, names)), "")


def why_table_setting_is_reserved(name: str) -> str:
    if name in ADJUSTABLE_TABLE_SETTINGS:
        return ""
    if name in names_below("merge_tree") | names_below("replicated_merge_tree"):
        return SET_BY_PRODUCT
    return next((why for why, names in TABLE_SETTINGS_UNSET.items() if name in names), "")


def why_macro_is_reserved(name: str) -> str:
    if name in names_below("macros"):
        return SET_BY_PRODUCT
    return "the server defines it" if name in BUILT_IN_MACROS else ""


def matches(name: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in patterns)


@cache
def names_below(section: str) -> frozenset[str]:
    """Returns the names in a section, or at the top level, of any configuration of the product."""
    roots = map(ElementTree.fromstring, sample_configs())
    path = f"{section}/*" if section else "*"
    return frozenset(element.tag for root in roots for element in root.findall(path))


def sample_configs() -> Iterator[str]:
    """Together the samples have every key, so that turning on a feature never makes a configuration
    invalid. An image without a version gets the settings of all versions."""
    deployment = Deployment(backup_bucket="backups")
    warehouse = Warehouse(
        name="sample", namespace="", uid="", encryption=Encryption(), writes_packed_parts=True
    )
    memory = {"minGib": 8, "maxGib": 8}
    plain = draft_service({"warehouse": "", "role": "secondary", "replicas": 1, "memory": memory})
    service = replace(plain, tls=Tls(secret=warehouse.name), mysql=True)
    for profile, access in product(PROFILES, Access):
        yield server_config(
            deployment, replace(warehouse, profile=profile), replace(service, access=access), "rid"
        )
