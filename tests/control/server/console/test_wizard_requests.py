"""What the wizard sends to the API."""

from __future__ import annotations

from clickhouse_byoc.server.console.pages.infrastructure_wizard import request_body

FILLED = {
    "cloud": "gcp",
    "name": "production",
    "accountId": "acme-clickhouse",
    "regionId": "europe-west4",
    "vpcCidrRange": "10.0.0.0/16",
    "zones": "a, b c",
    "vpcId": "shared",
    "privateSubnetIds": "clickhouse",
    "gcpPodCidrRangeNames": "",
    "externalId": "of another cloud",
    "tags": "team=data",
}
SHARED = {
    "displayName": "production",
    "accountId": "acme-clickhouse",
    "regionId": "europe-west4",
    "availabilityZoneSuffixes": ["a", "b", "c"],
    "tags": {"team": "data"},
}


def test_a_new_network_has_a_range() -> None:
    assert request_body(FILLED) == SHARED | {"vpcCidrRange": "10.0.0.0/16"}


def test_an_existing_network_has_a_name() -> None:
    own = {"vpcId": "shared", "privateSubnetIds": ["clickhouse"]}
    assert request_body(FILLED | {"network": "own"}) == SHARED | own
