"""The product's configuration, where a default of the server would be wrong for it."""

import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from clickhouse_byoc.contract.query_settings import QUERY_SETTINGS
from clickhouse_byoc.controller.databases import ProbeRefusedError
from tests.clickhouse.bucket_warehouse import DATABASES, OPERATOR, peer
from tests.clickhouse.processes import QueryError, Server
from tests.clickhouse.product_warehouse import WRITER, product_warehouse
from tests.waiting import wait_for
from tests.warehouses.samples import LAKE, with_own_settings

SERVER_LIMIT, USER_LIMIT = 6, 5
LIFTED = {"max_concurrent_queries_for_all_users": 0}
PROTO = 'syntax = "proto3"; '


@pytest.fixture(scope="module")
def servers(engine, network, tmp_path_factory) -> Iterator[dict[str, Server]]:
    protos = tmp_path_factory.mktemp("protos")
    (protos / "known.proto").write_text(PROTO + "enum Known { A = 0; }")
    services = {
        "small": with_own_settings({"max_concurrent_queries": SERVER_LIMIT}),
        "large": with_own_settings({"google_protos_path": str(protos)}, WRITER),
    }
    with product_warehouse(engine, network, tmp_path_factory.mktemp("w"), services) as made:
        yield made


@contextmanager
def running_queries(server: Server, count: int) -> Iterator[None]:
    """A server at its limit still lists and kills queries."""
    slow = "SELECT sleepEachRow(0.1) FROM numbers(600) SETTINGS max_block_size = 1"
    ours = "WHERE query LIKE 'SELECT sleep%'"
    running = f"SELECT count() FROM system.processes {ours}"
    with ThreadPoolExecutor(count) as pool:
        sent = [pool.submit(server.query, slow, **LIFTED) for _ in range(count)]

        def all_run() -> bool:
            for index, each in enumerate(sent):
                if each.done():  # the query that counts them had taken its place
                    assert "TOO_MANY_SIMULTANEOUS_QUERIES" in str(each.exception())
                    sent[index] = pool.submit(server.query, slow, **LIFTED)
            return server.query(running) == str(count)

        try:
            wait_for(all_run, within_s=10, what="the queries run")
            yield
        finally:
            server.query(f"KILL QUERY {ours} SYNC")


def test_the_controller_is_answered_when_users_are_refused(servers):
    with running_queries(servers["small"], USER_LIMIT):
        with pytest.raises(QueryError, match="TOO_MANY_SIMULTANEOUS_QUERIES"):
            servers["small"].query("SELECT 1")
        assert DATABASES.probe(OPERATOR, LAKE, peer(servers["small"])).user_queries == USER_LIMIT


def test_a_refused_probe_has_the_servers_error(servers):
    with (
        running_queries(servers["small"], SERVER_LIMIT),
        pytest.raises(ProbeRefusedError, match="Too many simultaneous queries"),
    ):
        DATABASES.probe(OPERATOR, LAKE, peer(servers["small"]))


def test_the_limit_of_a_small_service_does_not_stop_its_ddl_on_a_large_one(servers):
    small, large = servers.values()
    with running_queries(large, SERVER_LIMIT):
        small.query("CREATE TABLE sent (n UInt8) ORDER BY n")
        large.query("SYSTEM SYNC DATABASE REPLICA default", receive_timeout=20)
        small.query("CREATE DATABASE sent ON CLUSTER 'all_groups.default' ENGINE = Replicated")
    assert "TOO_MANY_SIMULTANEOUS_QUERIES" not in large.query("SELECT name FROM system.errors")


@pytest.mark.parametrize(
    ("user", "source", "reads_all"), [("wide", "S3", "1"), ("narrow", "S3('s3://public/.*')", "0")]
)
def test_a_grant_to_read_reaches_other_replicas_unchanged(servers, user, source, reads_all):
    first, second = servers.values()
    first.query(f"CREATE USER {user} IDENTIFIED BY 'secret'")
    first.query(f"GRANT READ ON {source} TO {user}")
    grants = f"SELECT access_type FROM system.grants WHERE user_name = '{user}'"
    wait_for(lambda: second.query(grants), within_s=10, what="the grant arrives")
    assert second.query("CHECK GRANT READ ON S3", user, "secret") == reads_all
    assert second.query("CHECK GRANT WRITE ON S3", user, "secret") == "0"


def test_a_wide_grant_is_narrowed_as_the_upgrade_guide_says(servers):
    sql = servers["large"].query
    sql("CREATE USER old IDENTIFIED BY 'secret'")
    sql("GRANT S3 ON *.* TO old")
    page = (Path(__file__).parents[3] / "docs" / "upgrading-the-product.md").read_text()
    [query] = re.findall(r"SELECT \* FROM system\.grants[^`]*", page)
    assert {"old", "default", "byoc_operator"} & set(sql(query).split()) == {"old"}
    sql("REVOKE READ, WRITE ON S3 FROM old")
    sql("GRANT READ ON S3 TO old")
    assert sql("SHOW GRANTS FOR old") == "GRANT READ ON S3 TO old"


def test_the_table_of_query_settings_has_the_defaults_of_the_server(servers):
    rows = servers["large"].query("SELECT name, default, 0 FROM system.settings FORMAT TSVRaw")
    defaults = dict(row.split("\t")[:2] for row in rows.splitlines() if row.count("\t") == 2)
    found = {each.name: defaults[each.name] for each in QUERY_SETTINGS}
    assert {name: "0" if "auto(" in value else value for name, value in found.items()} == {
        each.name: each.default if isinstance(each.default, str) else str(int(each.default))
        for each in QUERY_SETTINGS
    } | {"deduplicate_insert": "enable"}  # the table has our own default: decision 0179


def test_a_schema_imports_from_the_configured_folder_and_must_be_in_its_own(servers):
    server = servers["large"]
    schema = server.config_file.parent / "data" / "format_schemas" / "event.proto"
    schema.write_text(PROTO + 'import "known.proto"; message Event { Known kind = 1; }')
    describe = "DESCRIBE format(Protobuf, '')"
    assert server.query(describe, format_schema="event:Event").startswith("kind")
    with pytest.raises(QueryError, match="BAD_ARGUMENTS"):
        server.query(describe, format_schema="../event:Event")


def test_a_replica_finds_itself_in_its_cluster(servers):
    local = "SELECT DISTINCT database_replica_name FROM system.clusters WHERE is_local"
    assert [server.query(local) for server in servers.values()] == list(servers)
