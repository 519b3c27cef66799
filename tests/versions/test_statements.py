"""The product's SQL fares on every release as it does on the one that the other suites run."""

import re
from dataclasses import replace

import pytest

from clickhouse_byoc.contract.warehouse_spec import Disk
from clickhouse_byoc.warehouses.pipes.loads import EXACT_BLOCKS
from clickhouse_byoc.warehouses.server.shared_database import PINNED_SETTINGS
from tests.clickhouse.processes import QueryError
from tests.versions.engines import REFERENCE, RELEASES, Engine, started
from tests.versions.statements import DATABASE, TABLE, names_in_source, statements
from tests.warehouses.samples import LAKE

OTHERS = [release for release in RELEASES if release != REFERENCE]
WAREHOUSE = replace(LAKE, disk=Disk.OBJECT_STORAGE)
OK, SYNTAX_ERROR = "ok", "Code: 62"
NOT_SERVED = re.compile(r"identifier 'system\.\w+_log'|for DatabaseOverlay|STOP LISTEN query is")
"""Before 26.9, the embedded engine has no log tables or listeners, and cannot list detached
tables."""
SETUP = (  # the embedded engine never finishes a DROP ... SYNC in an Atomic database
    f"CREATE DATABASE IF NOT EXISTS {DATABASE} ENGINE = Memory",
    f"USE {DATABASE}",
    f"CREATE TABLE IF NOT EXISTS {TABLE} (id UInt64) ENGINE = MergeTree ORDER BY id"
    " SETTINGS storage_policy = 'default'",
)
NAMES = """
SELECT name FROM system.functions UNION ALL SELECT name FROM system.table_functions
UNION ALL SELECT name FROM system.settings UNION ALL SELECT name FROM system.merge_tree_settings
UNION ALL SELECT name FROM system.server_settings UNION ALL SELECT event FROM system.events
UNION ALL SELECT metric FROM system.metrics
UNION ALL SELECT arrayJoin([table, name]) FROM system.columns
WHERE database = 'system' AND NOT endsWith(table, '_log')
SETTINGS system_events_show_zero_values = 1
"""
ONLY_WHERE_KNOWN = {*PINNED_SETTINGS, EXACT_BLOCKS, "is_wildcard", "default_format"}
"""The product uses these only with releases that have them. The last is a parameter of HTTP."""


@pytest.fixture(scope="module")
def results(store, tmp_path_factory):
    """Runs a function on an engine that has the controller's profile."""

    def run(release: str, function):
        with started(release, tmp_path_factory.mktemp("engine"), store, WAREHOUSE) as engine:
            engine.query("SET profile = 'internal'")
            engine.query("SYSTEM FLUSH LOGS")
            return function(engine)

    return run


def outcomes(engine: Engine) -> dict[str, str]:
    found = {}
    for name, statement in statements().items():
        for step in SETUP:
            engine.query(step)
        try:
            engine.query(statement)
            found[name] = OK
        except QueryError as error:
            found[name] = str(error)
    return found


@pytest.fixture(scope="module")
def expected(results) -> dict[str, str]:
    return results(REFERENCE, outcomes)


def test_most_statements_run_and_all_are_parsed(expected: dict[str, str]) -> None:
    """The others need Keeper, or objects that this test does not create."""
    assert [name for name, text in expected.items() if text.startswith(SYNTAX_ERROR)] == []
    assert list(expected.values()).count(OK) >= max(150, 0.75 * len(expected))


@pytest.mark.parametrize("release", OTHERS)
def test_a_statement_succeeds_or_fails_with_the_same_code(results, expected, release) -> None:
    differing = {
        name: text[:300]
        for name, text in results(release, outcomes).items()
        if text.split(".")[0] not in (OK, expected[name].split(".")[0])
        and not NOT_SERVED.search(text)
    }
    assert differing == {}


@pytest.mark.parametrize("release", OTHERS)
def test_the_names_in_all_other_statements_exist(results, release: str) -> None:
    """This covers statements that are put together at run time, and those of the ingress."""
    known, here = (
        set(results(each, lambda engine: engine.query(NAMES)).split())
        for each in (REFERENCE, release)
    )
    used = {name: file for name, file in names_in_source().items() if name in known}
    assert len(used) > 300
    assert {name: used[name] for name in used.keys() - here - ONLY_WHERE_KNOWN} == {}
