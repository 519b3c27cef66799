"""What the server program checks when it starts. The engine has the same checks, but runs them at
other times, and its build has defaults that pass all of them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from clickhouse_byoc.local.clickhouse.server_config import ConfigError, ServerConfig

# https://github.com/ClickHouse/ClickHouse/blob/master/src/Storages/MergeTree/MergeTreeSettings.cpp
MERGE_TREE_DEFAULTS: Mapping[str, int] = {
    "number_of_free_entries_in_pool_to_lower_max_size_of_merge": 8,
    "number_of_free_entries_in_pool_to_execute_mutation": 20,
    "number_of_free_entries_in_pool_to_execute_optimize_entire_partition": 25,
    "old_parts_lifetime": 480,
}
MERGE_TREE_CHECK = (
    "CREATE TEMPORARY TABLE startup_check (x UInt8) ENGINE = MergeTree ORDER BY ()"
    " SETTINGS storage_policy = 'default'",
    "DROP TEMPORARY TABLE startup_check",
)
"""Creating a table compares these settings with the merge pool, as the server does at its start."""

# Settings of users that the server also takes from its own configuration.
ALSO_OF_THE_SERVER = frozenset({"max_table_size_to_drop", "max_partition_size_to_drop"})
BAD_ARGUMENTS, UNKNOWN_ELEMENT = 36, 137
EXCLUSIVE = (("interserver_http_port", "interserver_https_port"), ("zookeeper", "keeper"))


def merge_tree_defaults(config: ServerConfig) -> dict[str, str]:
    """Returns the server's defaults, by path, for the settings that the configuration omits."""
    paths = {f"merge_tree.{name}": str(value) for name, value in MERGE_TREE_DEFAULTS.items()}
    return {path: value for path, value in paths.items() if not config.has(path)}


def check_exclusive(config: ServerConfig) -> None:
    for one, other in EXCLUSIVE:
        if config.has(one) and config.has(other):
            raise ConfigError(f"{config.main_file}: {one} and {other} exclude each other.")


def statements(config: ServerConfig) -> Mapping[str, int]:
    """Maps statements to exit codes. Each fails where the real server would refuse to start."""
    checks = dict.fromkeys(MERGE_TREE_CHECK, BAD_ARGUMENTS)
    if not config.flag("skip_check_for_incorrect_settings", default=False):
        checks[user_settings_check(config.top_level)] = UNKNOWN_ELEMENT
    return checks


def user_settings_check(names: Iterable[str]) -> str:
    """A setting of users has no effect in the server's own configuration, which refuses it."""
    listed = ", ".join(f"'{name}'" for name in sorted(set(names) - ALSO_OF_THE_SERVER))
    return (
        "WITH assumeNotNull((SELECT min(name) FROM system.settings"  # noqa: S608 - tags of XML
        f" WHERE tier != 'Obsolete' AND name IN ({listed}))) AS found"
        " SELECT throwIf(found != '', found || ' is a setting of users, which belongs into a"
        f" profile of users.xml, not at the top level of config.xml', {UNKNOWN_ELEMENT}::Int32)"
        " SETTINGS allow_custom_error_code_in_throwif = 1 FORMAT Null"
    )
