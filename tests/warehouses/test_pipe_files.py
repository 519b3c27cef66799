"""Which files of a pipe were overwritten, and which have a renamed field."""

import json

import pytest

from clickhouse_byoc.warehouses.pipes import file_versions
from clickhouse_byoc.warehouses.pipes.omitted_fields import Shape, is_renamed, omitted_fields

NAME, LOADED_S = str(2**64 - 1), 100
OWN, OF_QUEUE = {"version": 1}, {"last_processed_timestamp": LOADED_S}
FIRST, SECOND = (1, LOADED_S), (2, LOADED_S)
SAME_BYTES, LATER = (1, LOADED_S + 9), (2, LOADED_S + 1)
LISTINGS = {
    "unchanged": (OWN, FIRST, FIRST, False),
    "before the first listing": (OWN, SECOND, SECOND, True),
    "with the same bytes": (OWN, SAME_BYTES, SAME_BYTES, False),
    "moved away": (OWN, SECOND, None, False),
    "unchanged since a queue loaded it": (OF_QUEUE, FIRST, FIRST, False),
    "after a queue loaded it": (OF_QUEUE, LATER, LATER, True),
    "in the second in which a queue loaded it": (OF_QUEUE, FIRST, SECOND, True),
}


@pytest.mark.parametrize(("node", "first", "last", "expected"), LISTINGS.values(), ids=LISTINGS)
def test_a_file_is_overwritten_if_another_version_was_loaded(node, first, last, expected):
    version = file_versions.loaded_version(json.dumps(node).encode(), *first)
    versions = file_versions.unpack_versions(file_versions.pack_versions({NAME: version}))
    listed = {NAME: last} if last else {}
    assert file_versions.overwritten_files(versions, listed) == [NAME] * expected


def having(*unknown):
    return Shape(absent=[], empty=[], unknown=unknown)


def lacking(*unknown):
    return Shape(absent=["price"], empty=["price"], unknown=unknown)


SHAPES = {
    "renamed": ([lacking("cost")], True, False),
    "renamed and rare": ([lacking(), lacking("cost")], True, False),
    "renamed halfway": ([having("note"), lacking("note", "cost")], True, False),
    "left out": ([lacking()], False, True),
    "left out beside an ignored field": ([having("note"), lacking("note")], False, True),
    "left out beside a rare field": ([having(), lacking(), lacking("note")], False, True),
    "null": ([Shape(absent=[], empty=["price"], unknown=["note"])], False, True),
    "complete": ([having("note")], False, False),
    "not read in time": ([], False, False),
}


@pytest.mark.parametrize(("shapes", "renamed", "omitted"), SHAPES.values(), ids=SHAPES.keys())
def test_a_field_is_renamed_if_an_unknown_one_takes_its_place(shapes, renamed, omitted):
    assert (is_renamed("price", shapes), "price" in omitted_fields(shapes)) == (renamed, omitted)
