"""Searches find what comparing each with each would find, and read no further than they must."""

from __future__ import annotations

import itertools
from collections.abc import Iterator

import pytest

from clickhouse_byoc.policies.cidrs import Ranges, overlap
from clickhouse_byoc.policies.pods import selects
from clickhouse_byoc.policies.searching import Groups, Selectors

CIDRS = (
    "10.0.0.0/16", "10.0.1.0/24", "10.0.1.128/25", "10.1.0.0/16", "10.0.0.0/8", "10.0.1.0/24",
    "0.0.0.0/0", "fd00::/8", "fd00:1::/32", "::/0",
)  # fmt: skip


@pytest.mark.parametrize("wanted", CIDRS)
def test_ranges_are_found_by_overlap_at_the_first_search_and_later(wanted: str) -> None:
    expected = [place for place, cidr in enumerate(CIDRS) if overlap(wanted, cidr)]
    ranges = Ranges(CIDRS)
    assert list(ranges.find_overlaps(wanted)) == expected
    assert list(ranges.find_overlaps(wanted)) == expected
    added = Ranges()
    assert list(added.find_overlaps("not a range, and nothing to compare it with")) == []
    for cidr in CIDRS:
        added.add(cidr)
    assert list(added.find_overlaps(wanted)) == expected


def test_a_range_that_cannot_be_read_hides_none_before_it() -> None:
    found = Ranges(["10.0.0.0/8", "?"]).find_overlaps("10.1.0.0/16")
    assert next(found) == 0
    with pytest.raises(ValueError, match="network"):
        next(found)


def until_failure(*items: str) -> Iterator[str]:
    yield from items
    raise LookupError


def test_a_group_is_read_as_far_as_a_search_goes() -> None:
    groups = Groups(until_failure("ant", "bee", "asp"), lambda word: word[0])
    insects = groups.find("a")
    assert next(insects) == "ant"
    assert next(groups.find("b")) == "bee"
    assert next(insects) == "asp"
    assert list(itertools.islice(groups.find("a"), 2)) == ["ant", "asp"]
    with pytest.raises(LookupError):
        next(insects)


def test_groups_that_others_read_are_complete() -> None:
    groups = Groups(["ant", "bee", "asp"], lambda word: word[0])
    assert list(groups.find("c")) == []
    assert list(groups.find("a")) == ["ant", "asp"]
    assert list(groups.find("b")) == ["bee"]


SELECTORS = (
    {"matchLabels": {"app": "web", "tier": "front"}},
    {"matchLabels": {"tier": "back"}},
    {"matchExpressions": [{"key": "batch", "operator": "Exists"}]},
)
LABELS = (
    {"app": "web", "tier": "front"}, {"app": "web"}, {"tier": "back"}, {"batch": "1"}, {},
    {"app": "db", "tier": "front"},
)  # fmt: skip


@pytest.mark.parametrize("labels", LABELS, ids=str)
def test_selectors_are_found_at_the_first_search_and_later(labels: dict[str, str]) -> None:
    expected = any(selects(selector, labels) for selector in SELECTORS)
    selectors = Selectors(SELECTORS)
    assert selectors.any_selects(labels) == expected
    assert not selectors.any_selects({"app": "none"})
    assert selectors.any_selects(labels) == expected
