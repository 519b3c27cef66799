"""How many nodes fit, as Google documents it."""

from ipaddress import IPv4Network

import pytest

from clickhouse_byoc.infra.config.gcp.addresses import (
    addresses_per_node,
    nodes_for_pods,
    prefix_for,
)
from clickhouse_byoc.infra.config.gcp.machine_types import shape

DOCUMENTED = {
    110: (256, 2, 16),
    64: (128, 4, 32),
    32: (64, 8, 64),
    16: (32, 16, 128),
    8: (16, 32, 256),
}


@pytest.mark.parametrize(("most_pods", "expected"), DOCUMENTED.items())
def test_nodes_that_fit(most_pods: int, expected: tuple[int, int, int]) -> None:
    per_node, in_23, in_20 = expected
    assert addresses_per_node(most_pods) == per_node
    assert nodes_for_pods(IPv4Network("10.0.0.0/23"), most_pods) == in_23
    assert nodes_for_pods(IPv4Network("10.0.0.0/20"), most_pods) == in_20


@pytest.mark.parametrize("nodes", [1, 2, 3, 20, 64, 65])
def test_the_recommended_range_is_the_smallest_that_fits(nodes: int) -> None:
    prefix = prefix_for(nodes, 32)
    assert nodes_for_pods(IPv4Network(f"10.0.0.0/{prefix}"), 32) >= nodes
    assert nodes_for_pods(IPv4Network(f"10.0.0.0/{prefix + 1}"), 32) < nodes


def test_machine_types_have_the_memory_that_google_lists() -> None:
    listed = {"n4-standard-8": 32, "c4-standard-4": 15, "c4-highmem-8": 62, "c4d-highcpu-4": 7,
              "c4a-highmem-16": 128, "e2-highcpu-8": 8}  # fmt: skip
    assert {name: found.gib for name in listed if (found := shape(name))} == listed
    assert shape("n4-standard-1") is None
    assert shape("t2a-highmem-8") is None
