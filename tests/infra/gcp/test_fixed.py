"""What cannot change after creation is refused before anything is planned."""

from typing import Any

import pytest

from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.infra.fixed.state import STACK
from clickhouse_byoc.infra.gcp import support
from clickhouse_byoc.infra.gcp.fixed.recorded import CLUSTER, SUBNETWORK
from tests.infra.config.documents import changed
from tests.infra.config.gcp_documents import GOOD_GCP

STANDING: list[dict[str, Any]] = [
    {"type": STACK, "outputs": {"deployment": "acme", "region": "europe-west4",
                                "project": "acme-clickhouse",
                                "serviceAccounts": {"server": "acme-server@..."}}},
    {"type": SUBNETWORK, "inputs": {"ipCidrRange": "10.0.0.0/22", "secondaryIpRanges": [
        {"rangeName": "pods", "ipCidrRange": "10.0.16.0/20"},
        {"rangeName": "services", "ipCidrRange": "10.0.32.0/20"}]}},
    {"type": CLUSTER, "inputs": {"defaultMaxPodsPerNode": 32}},
]  # fmt: skip
VPC = {"name": "own", "subnetwork": "a", "podsRange": "b", "servicesRange": "c"}


def changes(path: str, value: Any) -> list[str]:
    config = parse(changed(path, value, GOOD_GCP))
    return [problem.field for problem in support.fixed_changes(STANDING, config)]


@pytest.mark.parametrize(
    ("path", "value"),
    [
        ("region", "europe-west1"),
        ("project", "other-project"),
        ("network.podsCidr", "10.1.0.0/20"),
        ("cluster.maxPodsPerNode", 16),
        ("network.vpc", VPC),
        ("access.podIdentity", "direct"),
    ],
)
def test_a_change_that_would_replace_the_deployment_is_refused(path: str, value: Any) -> None:
    assert changes(path, value) == [f"byoc:{path}"]


def test_the_key_of_encrypted_warehouses_stays() -> None:
    key = {"type": "gcp:kms/cryptoKey:CryptoKey", "urn": "urn:pulumi:s::p::t::encryption-tde"}
    [problem] = support.fixed_changes([*STANDING, key], parse(GOOD_GCP))
    assert problem.field == "byoc:encryption.tde"
    kept = parse(changed("encryption.tde", True, GOOD_GCP))
    assert support.fixed_changes([*STANDING, key], kept) == ()


def test_other_changes_are_possible() -> None:
    assert changes("network.natAddresses", 2) == []
    assert support.fixed_changes([], parse(GOOD_GCP)) == ()


def test_a_protected_cluster_stops_a_destroy_before_anything_is_deleted() -> None:
    with pytest.raises(ConfigError, match="run `byoc up --no-policies` first"):
        support.config_for_removal(parse(GOOD_GCP))
    open_ = parse(changed("cluster.deletionProtection", False, GOOD_GCP))
    assert support.config_for_removal(open_) == open_
