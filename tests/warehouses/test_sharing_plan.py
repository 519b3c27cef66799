import pytest

from clickhouse_byoc.warehouses.server.inventory import frozen_parts
from clickhouse_byoc.warehouses.server.sharing_plan import (
    NotShareableError,
    PartSeen,
    partitions_left,
)
from clickhouse_byoc.warehouses.server.sharing_statements import (
    replicated_definition,
    without_first_refresh,
)

ENGINES = {
    "MergeTree": "ReplicatedMergeTree",
    "SummingMergeTree(n)": "ReplicatedSummingMergeTree(n)",
    r"ReplicatedMergeTree('/it\'s/{shard}', '{replica}')": "ReplicatedMergeTree",
    "ReplicatedReplacingMergeTree('/t', '{replica}', v, d)": "ReplicatedReplacingMergeTree(v, d)",
    "Memory": "Memory",
}


@pytest.mark.parametrize(("engine", "expected"), ENGINES.items())
def test_a_shared_table_is_replicated_at_a_new_path(engine: str, expected: str) -> None:
    definition = "CREATE TABLE a.t (`n` UInt8) ENGINE = {} ORDER BY n"
    shared = replicated_definition(definition.format(engine))
    assert shared == definition.format(expected)


def test_only_a_refreshable_view_is_created_empty() -> None:
    view = "CREATE MATERIALIZED VIEW a.v{} TO a.t (`n` UInt8){} DEFINER = x AS SELECT ' REFRESH '"
    refresh = " REFRESH EVERY 1 DAY"
    assert without_first_refresh(view.format(refresh, "")) == view.format(refresh, " EMPTY")
    assert without_first_refresh(view.format("", "")) == view.format("", "")


def parts(**hashes: str) -> list[PartSeen]:
    return [
        PartSeen(name=name, partition=name[0], active=True, hash=found)
        for name, found in hashes.items()
    ]


def test_an_interrupted_move_attaches_only_what_is_certainly_missing() -> None:
    source = parts(a_1_1_0="x", a_2_2_0="x", b_3_3_0="y")
    assert partitions_left("t", source, []) == ["a", "b"]
    assert partitions_left("t", source, parts(a_0_0_0="x", a_1_1_0="x", b_0_0_0="new")) == ["b"]
    for unclear in (parts(a_0_1_1="merged"), parts(a_0_0_0="x")):
        with pytest.raises(NotShareableError, match="interrupted"):
            partitions_left("t", source, unclear)


LOGS = {
    "with a name": (["alter table t freeze partition 1 with name 'x'"], 1),
    "without one": (["ALTER TABLE `a b`.t ON CLUSTER default FREEZE"], 1),
    "undone": (["ALTER TABLE t FREEZE", "ALTER TABLE t UNFREEZE WITH NAME '1'"], 0),
    "another undone": (["ALTER TABLE t FREEZE WITH NAME 'x'", "SYSTEM UNFREEZE WITH NAME 'y'"], 1),
    "a column": (["ALTER TABLE t ADD COLUMN freeze UInt8", "ALTER TABLE t DROP COLUMN freeze"], 0),
}


@pytest.mark.parametrize(("logged", "frozen"), LOGS.values(), ids=LOGS.keys())
def test_frozen_parts_are_read_from_the_query_log(logged: list[str], frozen: int) -> None:
    assert len(list(frozen_parts((statement, "a.t") for statement in logged))) == frozen


def test_text_that_looks_like_a_clause_is_kept() -> None:
    table = "CREATE TABLE a.t (`n` UInt8 COMMENT 'was ENGINE = MergeTree') ENGINE = {} ORDER BY n"
    assert replicated_definition(table.format("MergeTree")).startswith(
        table.format("ReplicatedMergeTree")
    )
    view = "CREATE VIEW a.v (`q` String) AS SELECT q FROM a.t WHERE q LIKE '% ENGINE = MergeTree%'"
    assert replicated_definition(view) == view
    view = "CREATE MATERIALIZED VIEW a.v{} TO a.t (`é AS SELECT REFRESH ` UInt8){} AS SELECT 1"
    refresh = " REFRESH EVERY 1 DAY"
    assert without_first_refresh(view.format(refresh, "")) == view.format(refresh, " EMPTY")
    assert without_first_refresh(view.format("", "")) == view.format("", "")
