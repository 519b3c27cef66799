"""Each kind of restore, and an import, gives an aged database that works like its original."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import timedelta
from itertools import count
from unittest.mock import patch

import pytest

from clickhouse_byoc.controller.backups.restore_repairs import RestoreRepairs
from clickhouse_byoc.controller.clickhouse.creation import Creator
from clickhouse_byoc.warehouses.backups.limits import BackupLimits
from tests.aged.check import Aged
from tests.clickhouse.aged import behind_ingress
from tests.clickhouse.imports import Site
from tests.clickhouse.processes import DEFAULT_PASSWORD
from tests.clickhouse.restores.pairs import run, warehouses
from tests.clickhouse.restores.table_requests import KEY, WAREHOUSE, restore
from tests.clickhouse.two_warehouses import BUCKET, SOURCE, TARGET, operator, s3_client
from tests.waiting import wait_for

__all__ = ["warehouses"]
NUMBERS = count()
AS_RELEASED = patch.object(Creator, "raise_versions", lambda *_: None)
"""Release 0.4.0 and earlier ones did everything else alike."""


def backs_up(pair, warehouse=SOURCE):
    return lambda: pair.back_up(f"further-{next(NUMBERS)}", warehouse=warehouse)["phase"]


@pytest.fixture(scope="module")
def original(warehouses, tmp_path_factory):
    """The backup `base` has most parts in an earlier one."""
    pair = warehouses.emptied()
    with behind_ingress(tmp_path_factory.mktemp("aged"), pair.source, backs_up(pair)) as aged:
        aged.build()
        assert pair.back_up("full")["phase"] == "Done"
        inner = aged.ask("SELECT name FROM system.tables WHERE name LIKE '.inner%'")
        aged.ask(f"ALTER TABLE aged.`{inner}` ADD COLUMN IF NOT EXISTS year UInt16")
        aged.insert_on_each_replica()
        state = aged.state()
    pair.stage.kube.tick(60)
    assert pair.back_up("base", type="auto")["type"] == "incremental"
    return pair, state


@pytest.fixture
def pair(original):
    yield original[0].emptied(keep_source=True)
    for server in original[0].source:
        operator(server, "DROP DATABASE IF EXISTS copy SYNC")


@pytest.fixture
def state(original):
    return original[1]


def check_copy(pair, state, folder):
    with behind_ingress(folder, pair.source, backs_up(pair)) as aged:
        replace(aged, database="copy").check(state)


def check_target(pair, state, folder):
    with behind_ingress(folder, pair.target, backs_up(pair, TARGET)) as aged:
        aged.check(state)


def test_a_restored_database_works(pair, state, tmp_path):
    assert restore(pair, database="aged", new_name="copy").step == "Done"
    check_copy(pair, state, tmp_path)
    assert not repairs(pair).due()


@pytest.mark.parametrize("option", [{}, {"rows_only": True}, {"without_ttl": True}], ids=str)
def test_a_restored_table_works(pair, option):
    assert restore(pair, table="aged.orders", new_name="copy.orders", **option).step == "Done"
    server = pair.source[1]
    run(
        server,
        "ALTER TABLE copy.orders RENAME COLUMN note TO remark",
        "ALTER TABLE copy.orders DELETE WHERE id < 100 SETTINGS mutations_sync = 2",
        "OPTIMIZE TABLE copy.orders FINAL",
    )
    assert server.query("SELECT sum(cityHash64(id, remark)) FROM copy.orders") == server.query(
        "SELECT sum(cityHash64(id, note)) FROM aged.orders WHERE id >= 100"
    )


def test_a_restored_warehouse_works(pair, state, tmp_path):
    assert pair.restore(backup="base")["reason"] == "FiguresEqual"
    check_target(pair, state, tmp_path)


def test_another_replica_continues_a_restore(pair, state, tmp_path):
    """The first one has all rows when it crashes, but the controller has not seen that yet."""
    first, second = pair.target
    pair.ask_for_restore(backup="base")
    pair.until(lambda: pair.restored().get("step") == "data" and pair.restored()["sent"], "data")
    status = f"SELECT status FROM system.backups WHERE id = '{pair.restored()['id']}'"
    wait_for(lambda: operator(first, status) == "RESTORED", within_s=60, what="the rows")
    parts = "SELECT count() FROM system.parts WHERE active AND database = 'aged'"
    wait_for(lambda: second.query(parts) == first.query(parts), within_s=60, what="the fetches")
    first.kill()
    first.start()
    restored = pair.restore_ended()
    assert (restored["reason"], restored["handovers"]) == ("FiguresEqual", 1), restored
    check_target(pair, state, tmp_path)


def test_a_drill_passes_if_its_tables_work(pair):
    drilled = pair.restore(backup="base", drill=True)
    assert (drilled["reason"], drilled["step"]) == ("FiguresEqual", "trial")
    done = "SELECT count(), min(is_done) FROM system.mutations"
    assert operator(pair.target[0], done).split() == ["6", "1"]


def test_a_drill_fails_for_tables_that_have_their_rows_and_do_not_work(pair):
    tools = replace(pair.stage.world.backups, limits=BackupLimits(trial=timedelta(seconds=10)))
    pair.stage.world = replace(pair.stage.world, backups=tools)
    with AS_RELEASED:
        drilled = pair.restore(backup="base", drill=True)
    assert drilled["reason"] == "TablesUnusable"
    stuck = "aged.orders: it has its rows, but a mutation of it makes no progress"
    assert stuck in drilled["differing"]
    assert "customers_old" not in str(drilled)


def test_a_table_whose_part_has_an_unknown_format_fails_alone(pair):
    run(pair.source[0], "CREATE TABLE odd (n UInt8) ORDER BY n", "INSERT INTO odd VALUES (77)")
    assert pair.back_up("odd")["phase"] == "Done"
    pair.source[0].query("DROP TABLE odd SYNC")
    s3 = s3_client(pair.s3_url)
    keys = (each["Key"] for each in s3.list_objects_v2(Bucket=BUCKET)["Contents"])
    [key] = [each for each in keys if re.search("/default/odd/.*packed", each)]
    content = s3.get_object(Bucket=BUCKET, Key=key)["Body"].read()
    s3.put_object(Bucket=BUCKET, Key=key, Body=b"\x09" + content[1:])
    [text] = pair.restore(backup="odd")["differing"]
    assert text.startswith("default.odd: its rows are missing") and "unknown format 9" in text
    count = "SELECT count() FROM aged.orders"
    assert pair.target[0].query(count) == pair.source[0].query(count)


def test_an_imported_database_works(pair, server, tmp_path):
    server.start()
    alone = Aged(ask=server.query, writers=lambda: [server.query], back_up=str, database="copy")
    state = alone.build()
    site = Site(source=server, second_shard=server, replicas=list(pair.source))
    source = replace(site.source_at(password=DEFAULT_PASSWORD), user="default")
    assert site.run("copy", source, activate=True).failures == []
    check_copy(pair, state, tmp_path)


def repairs(pair) -> RestoreRepairs:
    world = pair.stage.world
    return RestoreRepairs(
        cluster=world.cluster,
        tools=world.backups,
        sql=pair.sql,
        namespace=KEY.namespace,
        clock=world.clock,
    )


def restore_as_released(pair) -> None:
    with AS_RELEASED:
        assert restore(pair, database="aged", new_name="copy").step == "Done"
    record = {"tableRestore": {"raisesVersions": None}}
    pair.stage.kube.patch_status(WAREHOUSE, KEY.namespace, KEY.name, record)
    pair.stage.kube.tick(60)


def until_condition(pair, reason: str) -> dict:
    """Each check is made by a new controller."""

    def shown() -> dict:
        conditions = pair.stage.status("main")["conditions"]
        return next((each for each in conditions if each["type"] == "RestoredTables"), {})

    def look() -> bool:
        for check in repairs(pair).due().values():
            check()
        pair.stage.kube.tick(20)  # a backup waits ten minutes for a mutation that is stuck
        return shown().get("reason") == reason

    pair.until(look, reason)
    return shown()


def test_tables_that_a_release_has_restored_are_found_and_repaired(pair, state, tmp_path):
    restore_as_released(pair)
    run(pair.source[0], "OPTIMIZE TABLE copy.orders FINAL SETTINGS alter_sync = 0")
    assert until_condition(pair, "NotChecked")["status"] == "False"
    shown = until_condition(pair, "Repaired")
    named = set(re.findall(r"(?:copy|aged)\.\w+", shown["message"]))
    assert named == {"copy.customers", "copy.daily", "copy.orders", "copy.yearly"}
    assert shown["status"] == "True"
    assert not repairs(pair).due()
    check_copy(pair, state, tmp_path)


def test_a_waiting_rename_blocks_the_repair_and_its_remedy_keeps_the_values(pair):
    restore_as_released(pair)
    server = pair.source[0]
    server.query("ALTER TABLE copy.orders RENAME COLUMN note TO remark SETTINGS alter_sync = 0")
    server.query("INSERT INTO copy.orders (id, day, remark) VALUES (999999, '2024-01-01', 'new')")
    shown = until_condition(pair, "RepairBlocked")
    assert shown["status"] == "False" and "table copy.orders " in shown["message"]
    for statement in re.search("; run (.*); see ", shown["message"])[1].split(", then "):
        server.query(statement)
    assert "copy.orders" in until_condition(pair, "Repaired")["message"]
    run(
        server,
        "ALTER TABLE copy.orders UPDATE remark = note WHERE note != '' SETTINGS mutations_sync = 2",
        "ALTER TABLE copy.orders DROP COLUMN note",
        "OPTIMIZE TABLE copy.orders FINAL",
    )
    assert server.query("SELECT remark FROM copy.orders WHERE id = 999999") == "new"
    restored = server.query("SELECT sum(cityHash64(id, remark)) FROM copy.orders WHERE id < 999999")
    assert restored == server.query("SELECT sum(cityHash64(id, note)) FROM aged.orders")
