"""Which patch parts the controller drops, and which replicas it asks."""

from typing import Any

import pytest

from clickhouse_byoc.controller.clickhouse.sql_client import Row, SqlError
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.patch_cleanup import PatchCleanup
from clickhouse_byoc.warehouses.server.patch_parts import is_unused
from tests.controller.stage import PRIMARY, READER, Stage

PATCH = "patch-f1-p_0_0_0_3"
APPLIED = [PATCH, "p_0_0_0_3"]
OTHER_REPLICA = {
    "has applied it": (APPLIED, True),
    "still lists the outdated part": ([*APPLIED, "p_0_0_0"], True),
    "has newer rows, and older ones in another partition": ([*APPLIED, "p_4_4_0", "q_0_0_0"], True),
    "has no rows in the partition": ([PATCH], True),
    "has an older mutation only": ([PATCH, "p_0_0_0_2"], False),
    "has one part without it": ([*APPLIED, "p_1_1_0"], False),
    "has not fetched it": (["p_0_0_0_3"], False),
    "has nothing yet": ([], False),
}


@pytest.mark.parametrize(("parts", "unused"), OTHER_REPLICA.values(), ids=OTHER_REPLICA.keys())
def test_a_patch_is_unused_when_every_replica_has_applied_it(
    parts: list[str], unused: bool
) -> None:
    assert is_unused(PATCH, [APPLIED, parts]) is unused


def test_a_patch_stays_if_keeper_lists_no_replica() -> None:
    assert not is_unused(PATCH, [])


class SilentReplicas:
    def __init__(self) -> None:
        self.asked: list[str] = []

    def rows(self, login: Login, address: str, statement: str) -> list[Row]:
        self.asked.append(address)
        raise SqlError(f"{address} does not respond")

    def run(self, *_: Any) -> None:
        raise AssertionError("nothing is dropped")


def test_every_writing_replica_is_asked_even_if_one_does_not_respond() -> None:
    stage = Stage().warehouse_with(main=PRIMARY, reader=READER).run_until_running("main", "reader")
    cluster, sql = stage.world.cluster, SilentReplicas()
    PatchCleanup(cluster=cluster, sql=sql, namespace="clickhouse").tick()
    peers = cluster.peers(cluster.services("clickhouse"))
    assert len(sql.asked) == 2
    assert set(sql.asked) == {peer.address for peer in peers if peer.service == "main"}
