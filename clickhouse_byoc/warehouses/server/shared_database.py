"""Settings that make the replicas of a warehouse behave like one server, with their reasons."""

from collections.abc import Mapping
from typing import NamedTuple

from clickhouse_byoc.contract.credentials import DEFAULT_USER
from clickhouse_byoc.contract.image_names import release_of
from clickhouse_byoc.warehouses.server.creation import LONG_STATEMENTS
from clickhouse_byoc.warehouses.server.xml_document import Node


class Setting(NamedTuple):
    value: int | str
    since: tuple[int, ...] = ()
    """The release that introduced it. An older server does not start with it."""


QUERY_SETTINGS = {
    # Tables, functions, users and named collections already reach all replicas.
    "ignore_on_cluster_for_replicated_database": Setting(1, since=(26, 1)),
    "ignore_on_cluster_for_replicated_udf_queries": Setting(1),
    "ignore_on_cluster_for_replicated_access_entities_queries": Setting(1),
    "ignore_on_cluster_for_replicated_named_collections_queries": Setting(1, since=(24, 7)),
    # Accept a Keeper path in an engine, and use the warehouse's own.
    "database_replicated_allow_replicated_engine_arguments": Setting(2, since=(24, 9)),
    "database_replicated_always_detach_permanently": Setting(1),
    # The default waits for all replicas, so it fails while a service sleeps.
    "lightweight_deletes_sync": Setting(1, since=(24, 4)),
    # Evaluate now() and scalar subqueries of a mutation once, not on each replica.
    "mutations_execute_nondeterministic_on_initiator": Setting(1),
    "mutations_execute_subqueries_on_initiator": Setting(1),
    # Rows for a Distributed table never wait on one replica's volume.
    "distributed_foreground_insert": Setting(1),
    # Small inserts are written together. Older versions keep their own default.
    "async_insert": Setting(1, since=(26, 3)),
    # Since 26.9 the default is ZSTD, which the Java clients cannot read.
    "network_compression_method": Setting("LZ4"),
    # Queries with enable_parallel_replicas use this cluster: the replicas of one service.
    "cluster_for_parallel_replicas": Setting("default"),
    # The client's replica chooses the parts and reads all subqueries, because another may lag.
    "parallel_replicas_local_plan": Setting(1, since=(25, 3)),
    "parallel_replicas_prefer_local_join": Setting(0, since=(25, 3)),
    "parallel_replicas_allow_in_with_subquery": Setting(0, since=(25, 3)),
    # A dashboard that was closed stops costing CPU.
    "cancel_http_readonly_queries_on_client_close": Setting(1),
}

MYSQL_SETTINGS = {
    # Programs written for MySQL expect both of two equal INSERTs, whatever the service has chosen.
    "deduplicate_insert": Setting("disable", since=(26, 2)),
    # Its user ends with the interface, and a view must not stop working then.
    "default_view_definer": Setting(DEFAULT_USER, since=(24, 2)),
}

PINNED_SETTINGS = {
    # The server's cloud identity can read the data and backups of every warehouse. The explicit
    # value also keeps `compatibility` from bringing back the old default.
    "s3_allow_server_credentials_in_user_queries": Setting(0, since=(26, 7)),
    # With these, disk(...) could send the server's secrets, such as an external ID, to any host.
    "dynamic_disk_allow_from_env": Setting(0, since=(26, 7)),
    "dynamic_disk_allow_from_zk": Setting(0, since=(26, 7)),
    "dynamic_disk_allow_include": Setting(0, since=(26, 7)),
}
"""No query, user or profile can change these settings. A dictionary can: docs/security.md."""

RELOADED_PINS = {
    # Replicas apply an ALTER without it, so Keeper would get a definition that none can create.
    "enable_positional_arguments_for_projections": Setting(0, since=(25, 12)),
    # The server checks the grant for an engine only if the statement names it. So every user could
    # create a temporary MergeTree table, with a disk in any folder.
    "default_temporary_table_engine": Setting("Memory"),
    # Only this validation checks that the user may read the tables in a mutation's subqueries.
    "validate_mutation_query": Setting(1, since=(24, 11)),
}
RELOADED_KEEP_REPEATS = {
    # A replicated table would skip an INSERT that equals a recent one, even after a DELETE.
    # With `disable`, the server would also ignore a query that turns on one of the other two.
    "deduplicate_insert": Setting("backward_compatible_choice", since=(26, 2)),
    "insert_deduplicate": Setting(0),
    "async_insert_deduplicate": Setting(0),
}
RELOADED_SKIP_REPEATS = {
    # Pipes insert with the controller's profile, and repeat a batch after a failure.
    "deduplicate_insert": Setting("enable", since=(26, 2)),
    "insert_deduplicate": Setting(1),
}
BUFFER_PROFILE = "buffer_tables"
"""Buffer tables are flushed with this profile. By default it would be the controller's."""
RELOADED_FOR_CONTROLLER = {
    # These win over a profile TO ALL, so the controller can always exempt itself from it.
    "readonly": 0,
    "allow_ddl": True,
    # A new replica creates the tables with this profile, and stops at one that it cannot parse.
    **LONG_STATEMENTS,
    # The view of a pipe checks up to 1,000 columns.
    "max_expanded_ast_elements": 100_000_000,
}
EARLIER_DEFAULTS = {
    # KILL is sent to every replica, and most of them do not run the query.
    "kill_throw_if_noop": Setting(0, since=(26, 11)),
}
"""Only a server that is known to have these gets them. `compatibility` covers the others."""
RELOADED_REVISION = "4"
"""Running replicas get the groups above without being replaced. Raise this with each change."""

TABLE_SETTINGS = {
    # Otherwise loading a table lists every disk, and fails if the backup bucket refuses.
    "search_orphaned_parts_disks": Setting("local", since=(25, 8)),
}

RETRY_SETTINGS = {
    # After an outage, each task in a chain of merges and mutations would wait for up to 5 minutes.
    "max_postpone_time_for_failed_replicated_fetches_ms": Setting(2_000, since=(25, 4)),
    "max_postpone_time_for_failed_replicated_merges_ms": Setting(5_000, since=(25, 4)),
    "max_postpone_time_for_failed_replicated_tasks_ms": Setting(5_000, since=(25, 4)),
    "max_postpone_time_for_failed_mutations_ms": Setting(5_000, since=(24, 2)),
}
"""A server reads these when it starts. They are no reason to replace a replica."""

REPLICATED_TABLE_SETTINGS = {
    # A replica that gets a lightweight update before the rows would drop it on all replicas.
    # The controller drops patches instead: see patch_parts.py.
    "remove_unused_patch_parts": Setting(0, since=(25, 8)),
}

DATABASE_SETTINGS = {
    # Otherwise an INSERT into a Distributed table writes to every replica, and each copy is
    # replicated again.
    "internal_replication": Setting(1, since=(26, 3)),
    # A replica that joined while a table was detached cannot run its ATTACH. It tries every 5
    # seconds, and then reads the whole schema from Keeper.
    "max_retries_before_automatic_recovery": Setting(3, since=(26, 3)),
}


def supported_settings(image: str, settings: Mapping[str, Setting]) -> dict[str, Node]:
    """An image whose tag is not a version counts as new."""
    release = release_of(image)
    return {
        name: setting.value
        for name, setting in settings.items()
        if release is None or release >= setting.since
    }
