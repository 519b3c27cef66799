"""The types and expressions of a pipe stay in their places."""

from dataclasses import replace

import pytest

from clickhouse_byoc.contract.pipes.model import Column, Destination, Pipe, TableDefinition
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.pipes.rules import check_change
from clickhouse_byoc.warehouses.pipes.connection import registry_query_settings
from clickhouse_byoc.warehouses.pipes.decision import find_obstacle
from clickhouse_byoc.warehouses.pipes.sql_fields import invalid_fields
from tests.warehouses.pipe_samples import NEW
from tests.warehouses.samples import LAKE, MAIN

VALID = [
    {"kind": "Array(Tuple(\n  `a b` Enum8('--;' = -1), from DateTime64(3, 'UTC'), in UInt8))"},
    {"kind": "double precision"},
    {"sorting_key": ("it's", "comment", "cityHash64(a, b) DESC")},
    {"partition_by": "(toYYYYMM(t), CAST(a AS UInt8), EXTRACT(DAY FROM t))"},
    {"ttl": "t + INTERVAL ttl DAY DELETE WHERE comment = '' AND a IN ('x', 'y'), t + 1"},
    {"ttl": "t + INTERVAL 1 DAY GROUP BY a SET b = max(b)"},
]
INVALID = [
    {"kind": "UInt8, extra String"},
    {"kind": "UInt8 DEFAULT 1"},
    {"kind": "Enum8('a"},
    {"sorting_key": ("a) TTL (t",)},
    {"partition_by": "a TTL t"},
    {"partition_by": "$x$"},
    {"primary_key": "a ORDER BY b"},
    {"ttl": "t --"},
    {"ttl": "t /*"},
    {"ttl": "t;"},
    {"ttl": "t SETTINGS `index_granularity` = 1"},
    {"ttl": "t AS other"},
    {"ttl": "t + (SELECT 1)"},
    {"ttl": "t WHERE a IN (other)"},
    {"ttl": "t WHERE in(1, other)"},
    {"ttl": "t WHERE a IN 1st.other"},
    {"ttl": "dictGet('d', 't', a)"},
    {"ttl": "`dictGet`('d', 't', a)"},
]


def pipe_with(kind: str = "UInt8", **definition) -> Pipe:
    columns, table = (Column(name="it's", type=kind),), TableDefinition(**definition)
    return replace(NEW, destination=Destination(table="t", columns=columns, definition=table))


@pytest.mark.parametrize("fields", VALID, ids=str)
def test_types_and_expressions_are_accepted(fields) -> None:
    assert not list(invalid_fields(pipe_with(**fields)))


@pytest.mark.parametrize("fields", INVALID, ids=str)
def test_other_sql_is_refused_and_never_starts_but_its_pipe_can_be_stopped(fields) -> None:
    pipe = pipe_with(**fields)
    with pytest.raises(InvalidRequestError):
        check_change(None, pipe)
    assert find_obstacle(pipe, MAIN, LAKE, (), serves=True).reason == "InvalidDefinition"
    check_change(pipe, replace(pipe, stop_wanted=True))


def test_the_settings_of_a_query_with_a_registry_are_not_logged() -> None:
    source = replace(NEW.source, registry_url="https://registry.example")
    assert registry_query_settings(source, {})["log_query_settings"] == 0
