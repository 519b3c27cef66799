"""Each bad configuration for Azure is refused with the field and what would be right."""

from typing import Any

import pytest

from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.infra.config.azure.node_pools import agent_pools
from clickhouse_byoc.infra.config.azure.vm_sizes import VM_SIZES
from tests.infra.config.documents import Document, changed
from tests.shapes.shapes import shape

TRIAL, PUBLIC, PEERED, OWN = (
    shape(f"azure-{name}").document for name in ("trial", "public", "peered", "own-vpc")
)
OTHER = "99999999-9999-4999-8999-999999999999"
NODES, KEY = OWN["network"]["vpc"]["nodesSubnet"], OWN["encryption"]["bucketsKey"]
SYSTEM = {"name": "system", "purpose": "system", "vmSize": "Standard_D4s_v5"}
WORKLOAD = {"name": "work", "purpose": "workload", "vmSize": "Standard_D8s_v5"}
LINK = PEERED["endpoints"]["privateLink"]


def pools(system: Document | None = None, **workload: Any) -> Document:
    return changed("cluster.nodePools", [SYSTEM | (system or {}), WORKLOAD | workload], TRIAL)


def bad(base: Document, path: str, value: Any, said: str) -> tuple[Document, str, str]:
    return changed(path, value, base), path, said


CASES: dict[str, tuple[Document, str, str]] = {
    "a key of AWS": bad(TRIAL, "account", "111111111111", "Use subscription"),
    "a key of Google Cloud": bad(TRIAL, "labels", {"a": "b"}, "Use tags"),
    "a backup lock": bad(TRIAL, "storage.backupLockDays", 7, "only AWS and Google Cloud have"),
    "no cloud": ({k: v for k, v in TRIAL.items() if k != "cloud"}, "tenant", "byoc:cloud to azure"),
    "nodes for no replica": (
        pools(vmSize="Standard_D2s_v5") | {"warehouses": PEERED["warehouses"]},
        "warehouses[0].services[0].memoryGib", "Use larger",
    ),
    "a subscription's name": bad(TRIAL, "subscription", "Production", "Use the ID"),
    "a region without zones": bad(TRIAL, "region", "westus", "westus2"),
    "a reserved tag": (changed("tags", {"azure-x": "b"}, TRIAL), "tags.azure-x", "reserved"),
    "a tag in two cases": (changed("tags", {"a": "1", "A": "2"}, TRIAL), "tags.A", "each key once"),
    "a range of AKS": bad(TRIAL, "network.podsCidr", "172.30.0.0/16", "which AKS reserves"),
    "overlapping ranges": bad(TRIAL, "network.apiCidr", "10.0.1.0/28", "this deployment's nodes"),
    "too few pod addresses": bad(TRIAL, "network.podsCidr", "10.244.0.0/21", "room for 8 nodes"),
    "a peer on the pods' range": (
        changed("network.podsCidr", "192.168.0.0/17", PEERED), "peering[0].cidrs[0]", "its pods"
    ),
    "a subnet's name": bad(OWN, "network.vpc.nodesSubnet", "nodes", "/subscriptions/ID/"),
    "one subnet twice": bad(OWN, "network.vpc.apiSubnet", NODES, "a subnet of its own"),
    "subnets elsewhere": (
        changed("subscription", OTHER, OWN), "network.vpc.nodesSubnet", "another subscription"
    ),
    "a peering of your network": bad(OWN, "peering", PEERED["peering"], "Remove it"),
    "public behind a firewall": bad(
        OWN, "endpoints.publicSourceRanges", ["203.0.113.0/24"], "route table"
    ),
    "Private Link without its subnet": (
        changed("endpoints.privateLink", LINK, OWN), "endpoints.privateLink.subnet", "Create a"
    ),
    "Private Link without a load balancer": bad(
        PUBLIC, "endpoints.privateLink", LINK, "endpoints.private: true"
    ),
    "a domain outside its zone": bad(PUBLIC, "endpoints.domain", "notexample.com", "not in the"),
    "a private network for the API": (
        changed("cluster.apiAllowedCidrs", ["10.0.0.0/8"], TRIAL),
        "cluster.apiAllowedCidrs[0]", "only public networks",
    ),
    "a registry without a role": (
        changed("platform.images", {"control": "acme.azurecr.io/control:1.0.0"}, TRIAL),
        "platform.images.control", "cluster.registry",
    ),
    "a window without upgrades": (
        changed("cluster.automaticUpgrades", False, PUBLIC), "cluster.maintenanceWindow", "Remove"
    ),
    "no premium storage": (pools(vmSize="Standard_D8_v5"), "cluster.nodePools[1].vmSize", "D8s_v5"),
    "a hyphen in a pool": (pools(name="a-b"), "cluster.nodePools[1].name", "letters and digits"),
    "a zone without nodes": (
        pools(minNodes=1, maxNodes=2), "cluster.nodePools[1].maxNodes", "Use 3 or more"
    ),
    "a small system pool": (
        pools({"vmSize": "Standard_D2s_v5"}), "cluster.nodePools[0].vmSize", "4 vCPUs"
    ),
    "a pool's name in a zone": (pools({"name": "work1"}), "cluster.nodePools[0].name", "another"),
    "a key elsewhere": bad(
        TRIAL, "encryption.bucketsKey", KEY.replace(OWN["subscription"], OTHER), "Use a key in"
    ),
    "your key for the fastest disks, with an operator": (
        changed("access.pipelines", True, OWN), "encryption.volumesKey", "Premium_LRS"
    ),
    "a key for nothing": bad(TRIAL, "encryption.tdeKey", KEY, "Set tde: true"),
    "too many for one opener": bad(
        PEERED, "storage.warehouseBuckets", [f"w{n}" for n in range(20)], "19 or fewer"
    ),
    "cool after the expiry": bad(
        changed("retention.backupDays", 60, TRIAL), "storage.backupCoolDays", 60, "Use fewer days"
    ),
    "a queue without an identity": (
        changed("monitoring.stateQueue", "operator.state", TRIAL),
        "monitoring.stateClientId", "client ID",
    ),
}  # fmt: skip


@pytest.mark.parametrize(("document", "field", "said"), CASES.values(), ids=CASES.keys())
def test_a_bad_field_is_named_with_what_would_be_right(
    document: Document, field: str, said: str
) -> None:
    with pytest.raises(ConfigError) as refused:
        parse(document)
    found = {problem.field: str(problem) for problem in refused.value.problems}
    assert said in found[f"byoc:{field}"]


def test_values_are_accepted_as_the_portal_and_az_show_them() -> None:
    zone = PUBLIC["endpoints"]["dnsZone"].replace("dnsZones", "dnszones")
    shown = changed("endpoints.dnsZone", zone, PUBLIC | {"region": "Sweden Central"})
    assert parse(shown) == parse(PUBLIC)
    assert parse(pools(vmSize="standard_d8s_v5", zones=[1, 2, 3])) == parse(
        pools(zones=["1", "2", "3"])
    )


def test_the_zones_of_a_pool_share_its_nodes() -> None:
    split = agent_pools(parse(pools(minNodes=4, maxNodes=8)).cluster.node_pools)
    sizes = [(each.name, each.min_nodes, each.max_nodes) for each in split]
    assert sizes == [("system", 3, 9), ("work1", 2, 3), ("work2", 1, 3), ("work3", 1, 2)]


def test_a_replica_leaves_room_for_the_node() -> None:
    assert VM_SIZES["Standard_D8s_v5"].room.fits == 28
    assert VM_SIZES["Standard_E8s_v5"].room.fits == 28


def test_a_subscription_in_a_resource_id_may_be_in_upper_case() -> None:
    lower = f"/subscriptions/{OTHER.replace('9', 'a')}"
    rest = "/resourceGroups/Images/providers/Microsoft.ContainerRegistry/registries/acme"
    written = changed("cluster.registry", lower.upper() + rest, TRIAL)
    assert parse(written).cluster.registry == lower + rest
