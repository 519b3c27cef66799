"""No change of a node pool leaves running pods without nodes, on any cloud."""

import functools
import re
from typing import Any

import pytest

from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.fixed.deletions import STATEFUL_SET
from clickhouse_byoc.infra.fixed.state import STORAGE_CLASS, Resource
from tests.engine import Run
from tests.infra.azure.fake_arm import STACK
from tests.infra.config.documents import GOOD, Document, changed
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.infra.fixed.refusals import refusals
from tests.infra.fixed.runs import deployed

AWS_ZONES = GOOD["network"]["zones"]
AWS = ("instanceTypes", ["m6i.4xlarge"], ["m7i.4xlarge"], AWS_ZONES)
GCP_ZONES = [f"europe-west4-{zone}" for zone in "abc"]
CLOUDS: dict[str, tuple[Document, str, Any, Any, list[str]]] = {
    "aws": (GOOD, *AWS),
    "aws, autoscaled": (changed("cluster.autoscaling", "cluster-autoscaler"), *AWS),
    "gcp": (GOOD_GCP, "machineType", "n4-standard-8", "n4-standard-16", GCP_ZONES),
    "azure": (STACK, "vmSize", "Standard_D8s_v5", "Standard_E8s_v5", ["1", "2", "3"]),
}
"""A stack file, the key of a pool's type, two types, and the zones."""
RESERVED = {"name": "reserved", "taints": [{"key": "team", "effect": "noSchedule"}]}
each_cloud = pytest.mark.parametrize("cloud", CLOUDS)


def with_pools(cloud: str, *workload: Document, system: Document | None = None) -> Document:
    document, key, type_, *_ = CLOUDS[cloud]
    pools = [
        {"name": "system", "purpose": "system", key: type_, **(system or {})},
        *({"name": "work", "purpose": "workload", key: type_, **each} for each in workload),
    ]
    return document | {"cluster": document.get("cluster", {}) | {"nodePools": pools}}


@functools.cache
def standing(cloud: str) -> Run:
    drains_first = {"maxUnavailable": 1} if cloud == "gcp" else {}
    return deployed(parse(with_pools(cloud, drains_first, RESERVED)))


def state(cloud: str, without: str = "") -> list[Resource]:
    """`without` is a part of the URNs to leave out."""
    return [each for each in standing(cloud).state if not without or without not in each["urn"]]


@each_cloud
def test_a_type_whose_nodes_would_come_last_is_refused_and_a_new_pool_is_not(cloud: str) -> None:
    _, key, _, other, _ = CLOUDS[cloud]
    [refusal] = refusals(state(cloud), with_pools(cloud, {key: other}))
    assert refusal.startswith(f"byoc:cluster.nodePools[].{key}: ")
    assert "run `byoc up`" in refusal
    new = {"name": "new", key: other}
    assert refusals(state(cloud), with_pools(cloud, {}, new)) == []
    assert refusals(state(cloud), with_pools(cloud, new)) == []


def test_gke_changes_the_type_of_a_pool_that_adds_nodes_first() -> None:
    larger = with_pools("gcp", {}, system={"machineType": "n4-standard-16"})
    assert refusals(state("gcp"), larger) == []


def test_the_type_of_a_group_on_which_nothing_runs_can_be_corrected() -> None:
    other = with_pools("aws", {"instanceTypes": ["m7i.4xlarge"]})
    status = {"status": "CREATE_FAILED"}
    failed = [
        {**e, "outputs": e["outputs"] | status} if e["type"].endswith(":NodeGroup") else e
        for e in state("aws")
    ]
    assert refusals(failed, other) == refusals(state("aws", STORAGE_CLASS), other) == []


def test_subnets_without_outputs_do_not_block_an_update() -> None:
    adopted = [{**e, "outputs": {}} if e["type"].endswith(":Subnet") else e for e in state("aws")]
    assert refusals(adopted, with_pools("aws", {})) == []


def test_a_new_zone_does_not_replace_the_groups_that_span_zones() -> None:
    def refused(cloud: str, pool: Document) -> list[str]:
        document = with_pools(cloud, pool, system=pool)
        return refusals(
            state(cloud), changed("network.zones", [*AWS_ZONES, "us-east-1d"], document)
        )

    system, _ = refused("aws", {})
    assert f"Set the zones of this pool to {', '.join(AWS_ZONES)}." in system
    assert refused("aws", {"zones": AWS_ZONES}) == refused("aws, autoscaled", {}) == []


@each_cloud
def test_a_zone_keeps_nodes_for_its_volumes_until_the_printed_entry_confirms_it(cloud: str) -> None:
    *kept, left = CLOUDS[cloud][4]
    assert refusals(state(cloud), with_pools(cloud, {"zones": kept}))
    smaller = with_pools(cloud, {"name": "new", "zones": kept}, RESERVED)
    [refusal] = refusals(state(cloud), smaller)
    confirmed = {"allowDeletion": re.findall(r"allowDeletion: \[(.*)\]", refusal)}
    assert confirmed == {"allowDeletion": [f"volumes/workload-in-{left}"]}
    assert refusals(state(cloud), smaller | confirmed) == []
    assert refusals(state(cloud, STORAGE_CLASS), smaller) == []
    assert refusals(state(cloud, "-work"), smaller) == [], "a reserved pool has none of our volumes"
    [early] = refusals(state(cloud), with_pools(cloud, {}) | confirmed)
    assert "Remove this entry" in early


@pytest.mark.parametrize("cloud", ["aws, autoscaled", "gcp"])
def test_system_nodes_have_volumes_only_with_monitoring(cloud: str) -> None:
    """Elsewhere, the zones of this pool cannot change at all."""
    smaller = with_pools(cloud, {}, system={"zones": CLOUDS[cloud][4][:2]})
    [refusal] = refusals(state(cloud), smaller)
    assert "volumes/system-in-" in refusal
    assert refusals(state(cloud, STATEFUL_SET), smaller) == []


@each_cloud
def test_the_provider_waits_for_the_drain_of_a_whole_pool(cloud: str) -> None:
    kinds = (":NodeGroup", "NodePool")
    pools = [
        each for each in standing(cloud).resources if each.custom and each.type.endswith(kinds)
    ]
    assert {each.timeouts[verb] for each in pools for verb in ("update", "delete")} == {"24h"}
