"""The statements with which a bucket pipe loads files repeat no row in any release."""

import json

import pytest

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.warehouses.pipes import connection, files, loads, targets
from clickhouse_byoc.warehouses.pipes.fields import Layout
from clickhouse_byoc.warehouses.pipes.formats import Settings
from clickhouse_byoc.warehouses.pipes.tables import Names, assignments
from tests.versions.engines import RELEASES, started
from tests.warehouses.samples import LAKE

ROWS = 150_000
"""A view computes more rows than a block has by default."""
ENGINE = "MergeTree ORDER BY id SETTINGS non_replicated_deduplication_window = 1000"
TABLES = (
    "CREATE DATABASE shop ENGINE = Memory",
    f"CREATE TABLE shop.orders (id UInt32) ENGINE = {ENGINE}",
    f"CREATE TABLE shop.pairs (id UInt32, n UInt64) ENGINE = {ENGINE}",
    "CREATE MATERIALIZED VIEW shop.pairing TO shop.pairs AS"
    " SELECT id, count() AS n FROM shop.orders ARRAY JOIN [1, 2] AS side GROUP BY id",
)
COUNTS = "SELECT count(), (SELECT sum(n) FROM shop.pairs) FROM shop.orders"
ATTEMPTS: tuple[Settings, ...] = (
    {"max_threads": 1, "min_insert_block_size_rows": 100_000},
    {"max_threads": 4, "max_block_size": 7777, "min_chunk_bytes_for_parallel_parsing": 100_000},
)
"""The settings of two servers."""


def load_settings(token: str, blocks: Settings) -> Settings:
    facts = {"notes": {}, "format_options": {}, "hash_folders": ()}
    return loads.Load(token=token, files=(), blocks=blocks, **facts).settings


@pytest.mark.parametrize("file_format", ["CSV", "Parquet"])
@pytest.mark.parametrize("release", RELEASES)
def test_a_load_that_is_repeated_with_other_threads_adds_no_row(
    store, tmp_path, release: str, file_format: str
) -> None:
    endpoint, bucket = store.deployment.server_cloud.storage.endpoint, store.deployment.data_bucket
    url = f"{endpoint}/{bucket}/{tmp_path.name}/"
    place = {"database": "shop", "table": "orders", "columns": [{"name": "id", "type": "UInt32"}]}
    source = {"bucket": {"url": url, "format": file_format}}
    spec = {"service": "main", "source": source, "destination": place}
    pipe = pipe_from({"metadata": {"name": "orders", "uid": "1"}, "spec": spec})
    layout, names = Layout(pipe=pipe), Names(pipe)
    login = {"access_key_id": "a", "secret_access_key": "b"}
    with started(release, tmp_path, store, LAKE) as engine:

        def run(statement: str, settings: Settings) -> None:
            engine.query(f"SET {assignments(settings)}")
            engine.query(statement)
            engine.query(f"SET {', '.join(f'{name} = DEFAULT' for name in settings)}")

        engine.query("SET database_replicated_allow_only_replicated_engine = 0, async_insert = 0")
        for statement in (*TABLES, loads.create_trial(pipe)):
            engine.query(statement)
        engine.query(targets.tables_query([("shop", "orders"), ("shop", "pairing")]))
        engine.query(connection.create_collection(names.collection(), {"url": f"{url}*", **login}))
        for number in range(2):
            engine.query(
                f"INSERT INTO FUNCTION s3('{url}{number}', 'a', 'b', '{file_format}')"
                f" SELECT number AS id FROM numbers({number * ROWS}, {ROWS})"
            )
        listing = engine.query(f"{files.listing_query(pipe, '')} FORMAT JSONEachRow")
        listed = [files.File(**json.loads(line)) for line in listing.splitlines()]
        reading = {**loads.READING, **loads.format_of(layout)}
        engine.query(f"DESCRIBE ({loads.rows_query(layout, '', ())})")
        for attempt in ATTEMPTS:
            run(loads.create_stage(layout, "", listed), {**reading, **attempt})
            run(loads.try_stage(layout), loads.NO_SQUASHING)
            settings = {**attempt, **load_settings("staged", {})}
            run(loads.insert_statement(layout, names.destination), settings)
        assert engine.query(COUNTS).split() == [str(2 * ROWS), str(4 * ROWS)]

        can_cut = engine.query(f"SELECT 1 FROM system.settings WHERE name = '{loads.EXACT_BLOCKS}'")
        blocks = loads.streamed_blocks(ROWS, 2 * loads.BLOCK_BYTES, can_cut=bool(can_cut))
        rows = loads.rows_query(layout, "", listed[:1])
        for attempt in ATTEMPTS:
            settings = {**attempt, **load_settings("file", blocks)}
            run(loads.insert_statement(layout, names.destination, rows), {**reading, **settings})
        assert engine.query(COUNTS).split() == [str(3 * ROWS), str(6 * ROWS)]
