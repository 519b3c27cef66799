"""What people create or drop on one replica, seen by the controller."""

from datetime import timedelta

import pytest

from tests.control.controller.stage import Stage
from tests.control.controller.test_reconcile import lake, running_lake

__all__ = ["lake", "running_lake"]


@pytest.fixture
def on_one(lake: Stage) -> str:
    """A replica of the primary."""
    return min(lake.serving("main"))


def with_database(lake: Stage, name: str) -> set[str]:
    return {rid for rid, names in lake.databases.joined.items() if name in names}


def everyone(lake: Stage) -> set[str]:
    return lake.serving("main") | lake.serving("reader")


def test_a_database_created_on_one_replica_is_shared(lake: Stage, on_one: str) -> None:
    lake.databases.created[on_one] = ["shop"]
    lake.run(lambda: with_database(lake, "shop") == everyone(lake))
    assert lake.status("main")["phase"] == "Running"


def test_a_running_query_is_not_disturbed(lake: Stage, on_one: str) -> None:
    lake.databases.created[on_one] = ["shop"]
    lake.databases.queries[on_one] = 1
    lake.run(lambda: "DatabasesShared" in conditions(lake))
    told = lake.condition("main", "DatabasesShared")["message"]
    assert told == (
        f"database shop exists only on replica {on_one}: it will be shared once no queries are"
        " running on that replica"
    )
    assert with_database(lake, "shop") == set()
    lake.databases.queries.clear()
    lake.run(lambda: with_database(lake, "shop") == everyone(lake))
    lake.run(lambda: "DatabasesShared" not in conditions(lake))


def test_what_cannot_be_shared_is_told_and_tried_again_later(lake: Stage, on_one: str) -> None:
    lake.databases.created[on_one] = ["shop"]
    lake.databases.unshareable["shop"] = "table notes with engine Log does not replicate its rows"
    lake.run(lambda: "engine Log" in conditions(lake).get("DatabasesShared", ""))
    lake.databases.unshareable.clear()
    tried_at = lake.kube.now
    lake.run(lambda: with_database(lake, "shop") == everyone(lake))
    assert lake.kube.now - tried_at >= timedelta(minutes=9)


def test_a_database_dropped_on_one_replica_is_dropped_on_all(lake: Stage, on_one: str) -> None:
    for names in lake.databases.joined.values():
        names.add("shop")
    lake.run(lambda: "shop" in noted(lake, on_one))
    lake.databases.joined[on_one].discard("shop")
    lake.run(lambda: with_database(lake, "shop") == set())
    lake.run(lambda: "shop" not in noted(lake, on_one))


def test_a_database_that_a_replica_lost_is_brought_back(lake: Stage, on_one: str) -> None:
    for names in lake.databases.joined.values():
        names.add("shop")
    lake.run(lambda: "shop" in noted(lake, on_one))
    lake.databases.lost_metadata.add(on_one)
    lake.databases.joined[on_one].discard("shop")
    lake.run(lambda: with_database(lake, "shop") == everyone(lake))


def test_broken_tables_of_a_new_replica_do_not_stop_a_change(lake: Stage) -> None:
    old = lake.serving("main")
    lake.edit("main", restartToken="a")
    lake.run(lambda: len(lake.status("main")["replicas"]) == 4)
    new = {replica["rid"] for replica in lake.status("main")["replicas"]} - old
    lake.databases.broken = {rid: ["shop_broken_tables"] for rid in new}
    lake.run(lambda: lake.serving("main") == new)
    assert lake.databases.broken == {}


def test_the_user_decides_about_broken_tables_of_a_replica_that_served(
    lake: Stage, on_one: str
) -> None:
    remedy = "DROP DATABASE IF EXISTS `shop_broken_tables` ON CLUSTER 'all_groups.default'"
    lake.databases.broken[on_one] = ["shop_broken_tables"]
    lake.run(lambda: remedy in conditions(lake).get("DatabasesShared", ""))
    lake.edit("main", restartToken="a")
    lake.run(lambda: lake.status("main")["op"]["reason"] == "PartsNotProven")
    assert remedy in lake.status("main")["op"]["message"]
    del lake.databases.broken[on_one]
    lake.run_until_running("main")


def conditions(lake: Stage) -> dict[str, str]:
    return {c["type"]: c["message"] for c in lake.status("main")["conditions"]}


def noted(lake: Stage, rid: str) -> str:
    [replica] = [
        found for found in lake.sets("main") if found["metadata"]["name"].endswith(f"-{rid}")
    ]
    known: str = replica["metadata"]["annotations"]["byoc.clickhouse.dev/databases"]
    return known
