"""Each bad configuration for Google Cloud is refused with the field and what would be right."""

from typing import Any

import pytest

from clickhouse_byoc.infra.config import ConfigError, Problem, parse
from tests.infra.config.documents import GOOD, Document, changed
from tests.infra.config.gcp_documents import GOOD_GCP


def gcp(path: str, value: Any, base: Document = GOOD_GCP) -> Document:
    return changed(path, value, base)


def pool(name: str, purpose: str, machine_type: str, **more: Any) -> Document:
    return {"name": name, "purpose": purpose, "machineType": machine_type} | more


def pools(*listed: Document) -> Document:
    return gcp("cluster.nodePools", list(listed))


def excluded(*spans: tuple[str, str]) -> Document:
    listed = [
        {"name": f"a{first}", "firstDay": f"2027-{first}", "lastDay": f"2027-{last}"}
        for first, last in spans
    ]
    return gcp("cluster.maintenanceExclusions", listed)


SUNDAYS = {"weekdays": ["Sun"], "startHourUtc": 2, "hours": 4}
WAREHOUSE = {"name": "main", "services": [{"name": "primary", "role": "primary"}]}
SYSTEM = pool("system", "system", "n4-standard-4")
WORKLOAD = pool("workload", "workload", "n4-standard-8")
ARM = pools(SYSTEM, pool("workload", "workload", "c4a-standard-8"))
KEY = "projects/acme-keys/locations/us-east1/keyRings/byoc/cryptoKeys/volumes"
PEER: Document = {"name": "apps", "network": "apps", "cidrs": ["192.168.0.0/24"]}
OFFER: Document = {"acceptedProjects": ["acme-apps"], "cidr": "10.0.8.0/28"}

CASES: dict[str, tuple[Document, str, str]] = {
    "a key of AWS": (gcp("account", "111111111111"), "byoc:account", "Use project"),
    "tags": (gcp("tags", {"a": "b"}), "byoc:tags", "Use labels"),
    "a field of AWS": (gcp("network.egress", "none"), "byoc:network.egress", "only AWS has"),
    "a key of Google Cloud on AWS": (
        GOOD | {"project": "acme-clickhouse"}, "byoc:project", "only Google Cloud has",
    ),
    "a project's number": (gcp("project", "123456789012"), "byoc:project", "not its name or"),
    "a region of AWS": (gcp("region", "eu-west-1"), "byoc:region", "europe-west1"),
    "a name of Google's": (gcp("name", "google-data"), "byoc:name", "without the word google"),
    "a name that leaves no room for accounts": (gcp("name", "a" * 19), "byoc:name", "2 to 18"),
    "too few addresses for pods": (
        gcp("network.podsCidr", "10.0.16.0/23"), "byoc:network.podsCidr", "room for 8 nodes",
    ),
    "too few addresses for nodes": (
        gcp("network.cidr", "10.0.0.0/27", pools(SYSTEM, WORKLOAD | {"maxNodes": 20})),
        "byoc:network.cidr", "has room for 24 nodes",
    ),
    "ranges that overlap": (
        gcp("network.servicesCidr", "10.0.0.0/20"), "byoc:network.servicesCidr", "overlaps",
    ),
    "the range of Docker": (
        gcp("network.cidr", "172.17.0.0/22"), "byoc:network.cidr", "nodes use themselves",
    ),
    "a zone of another region": (
        gcp("network.zones", ["us-east1-b", "europe-west4-a", "europe-west4-b"]),
        "byoc:network.zones[0]", "europe-west4-a",
    ),
    "two zones": (
        gcp("network.zones", ["europe-west4-a", "europe-west4-b"]), "byoc:network.zones", "three",
    ),
    "an unknown machine type": (
        pools(SYSTEM, pool("workload", "workload", "m7g.xlarge")),
        "byoc:cluster.nodePools[1].machineType", "n4-standard-8",
    ),
    "more processors than the family has": (
        pools(SYSTEM, pool("workload", "workload", "n4-standard-96")),
        "byoc:cluster.nodePools[1].machineType", "not a machine type",
    ),
    "machines that accept no common disk": (
        pools(pool("system", "system", "e2-standard-4"), WORKLOAD),
        "byoc:cluster.nodePools[1].machineType", "does not accept pd-balanced",
    ),
    "an upgrade that replaces nothing": (
        pools(SYSTEM, WORKLOAD | {"maxSurge": 0}),
        "byoc:cluster.nodePools[1].maxSurge", "could not replace any node",
    ),
    "a label of GKE": (
        pools(SYSTEM, WORKLOAD | {"labels": {"cloud.google.com/pool": "a"}}),
        "byoc:cluster.nodePools[1].labels.cloud.google.com/pool", "reserved domain",
    ),
    "a replica that fits on no node": (
        gcp("warehouses.0.services.0.memoryGib", 28),
        "byoc:warehouses[0].services[0].memoryGib", "Use 24 or less",
    ),
    "a key elsewhere": (
        gcp("encryption.volumesKey", KEY), "byoc:encryption.volumesKey", "a key in europe-west4",
    ),
    "a soft delete that is too short": (
        gcp("storage.softDeleteDays", 3), "byoc:storage.softDeleteDays", "0 to disable it",
    ),
    "a lock that outlives the backups": (
        gcp("storage.backupLockDays", 61, gcp("retention.backupDays", 60)),
        "byoc:storage.backupLockDays", "Use 60 or fewer",
    ),
    "data keys without a key for them": (
        gcp("warehouses.0.tde", True), "byoc:warehouses[0].tde", "Set encryption.tde: true",
    ),
    "a key for data keys that nobody has": (
        gcp("encryption.tdeKey", KEY.replace("us-east1", "europe-west4")),
        "byoc:encryption.tdeKey", "no effect",
    ),
    "a bucket for a warehouse, twice": (
        gcp("storage.warehouseBuckets", ["main", "main"]),
        "byoc:storage.warehouseBuckets[1]", "once",
    ),
    "a bucket for a warehouse whose account nobody creates": (
        gcp("storage.warehouseBuckets", ["main"],
            gcp("access.deploymentAccounts", "onboarding")),
        "byoc:storage.warehouseBuckets", "Set access.podIdentity: direct",
    ),
    "a peer with the addresses of pods": (
        gcp("peering", [PEER | {"cidrs": ["10.0.16.0/24"]}]),
        "byoc:peering[0].cidrs[0]", "overlaps 10.0.16.0/20 (its pods)",
    ),
    "two peerings with a network": (
        gcp("peering", [PEER, PEER | {"name": "b", "cidrs": ["192.168.1.0/24"]}]),
        "byoc:peering[1].network", "already has a peering, apps",
    ),
    "an offer without a load balancer": (
        gcp("endpoints", {"privateServiceConnect": OFFER}),
        "byoc:endpoints.privateServiceConnect", "Set endpoints.domain",
    ),
    "too few addresses for consumers": (
        gcp("endpoints", {"privateServiceConnect": OFFER | {"cidr": "10.0.8.0/30"}}),
        "byoc:endpoints.privateServiceConnect.cidr", "/29 or larger",
    ),
    "a certificate that the operator cannot prove": (
        GOOD_GCP | {
            "access": {"serviceAccount": "a-bcdef@acme-clickhouse.iam.gserviceaccount.com",
                       "iamWrite": False, "deploymentAccounts": "onboarding"},
            "endpoints": {"domain": "db.example.com", "dnsZone": "db",
                          "certificateEmail": "a@example.com"},
        },
        "byoc:endpoints.tlsSecret", "access.iamWrite",
    ),
    "a label in capitals": (gcp("labels", {"Team": "a"}), "byoc:labels.Team", "lower-case"),
    "everyone as operator": (
        gcp("access.operators", ["allUsers"], GOOD_GCP | {"kind": "onboarding"}),
        "byoc:access.operators[0]", "are not allowed",
    ),
    "a domain without a zone": (
        gcp("endpoints", {"domain": "db.example.com", "certificateEmail": "a@example.com"}),
        "byoc:endpoints.dnsZone", "zone in Cloud DNS",
    ),
    "Arm nodes with a version that taints them": (
        gcp("cluster.version", "1.34", ARM), "byoc:cluster.version", '"1.35" or later',
    ),
    "Arm nodes with an early build": (
        gcp("cluster.version", "1.35.0-gke.2140999", ARM), "byoc:cluster.version", "too old",
    ),
    "Arm nodes with the default of the stable channel": (
        gcp("cluster.releaseChannel", "stable", ARM), "byoc:cluster.version", "must be set",
    ),
    "an exclusion of 91 days": (
        excluded(("01-01", "04-01")), "byoc:cluster.maintenanceExclusions[0].lastDay", "91 days",
    ),
    "four exclusions": (
        excluded(*((f"0{n}-01", f"0{n}-02") for n in range(1, 5))),
        "byoc:cluster.maintenanceExclusions[3].name", "GKE allows 3",
    ),
    "two exclusions that leave one day": (
        excluded(("01-01", "02-28"), ("03-02", "04-30")),
        "byoc:cluster.maintenanceExclusions[1].lastDay", "leaves 24 hours",
    ),
    "an exclusion over two of thirteen short windows": (
        gcp("cluster.maintenanceWindow", SUNDAYS, excluded(("01-03", "01-10"))),
        "byoc:cluster.maintenanceExclusions[0].lastDay", "leaves 44 hours",
    ),
    "a volume that Hyperdisk does not have": (
        gcp("warehouses", [WAREHOUSE | {"volumeGib": 3}]), "byoc:warehouses[0].volumeGib", "4 or",
    ),
    "such a volume for Keeper": (
        gcp("warehouses", [WAREHOUSE | {"keeper": {"volumeGib": 3}}]),
        "byoc:warehouses[0].keeper.volumeGib", "4 or more",
    ),
    "an exclusion that ends before it begins": (
        gcp("cluster.maintenanceExclusions",
            [{"name": "a", "firstDay": "2026-12-20", "lastDay": "2026-12-01"}]),
        "byoc:cluster.maintenanceExclusions[0].lastDay", "2026-12-20 or later",
    ),
}  # fmt: skip


def problems(document: Document) -> dict[str, Problem]:
    with pytest.raises(ConfigError) as refused:
        parse(document)
    return {problem.field: problem for problem in refused.value.problems}


@pytest.mark.parametrize(("document", "field", "said"), CASES.values(), ids=CASES.keys())
def test_a_bad_field_is_named_with_what_would_be_right(
    document: Document, field: str, said: str
) -> None:
    found = problems(document)
    assert said in str(found[field])


def test_the_good_configuration_is_accepted() -> None:
    assert parse(GOOD_GCP).cluster.max_pods_per_node == 32


def test_a_cloud_is_named_in_any_case() -> None:
    assert parse(GOOD_GCP | {"cloud": "GCP"}) == parse(GOOD_GCP)


@pytest.mark.parametrize("version", ["1.35", "1.35.0-gke.2141000", "1.36.1"])
def test_arm_nodes_are_accepted_from_the_first_version_that_leaves_them_untainted(
    version: str,
) -> None:
    assert parse(gcp("cluster.version", version, ARM)).cluster.version == version


def test_values_at_the_limits_of_gke_are_accepted() -> None:
    assert parse(excluded(("01-01", "03-31")))
    assert parse(gcp("cluster.maintenanceWindow", SUNDAYS, excluded(("01-03", "01-09"))))
    assert parse(gcp("warehouses", [WAREHOUSE | {"volumeGib": 4, "keeper": {"volumeGib": 4}}]))
