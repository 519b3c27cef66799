"""The key `destinations`: its notations, its problems, and the rules in peered networks."""

from typing import Any

import pulumi
import pytest

from clickhouse_byoc.components.gcp.network import Subnet
from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.infra.config.destinations import destinations_of
from clickhouse_byoc.infra.config.notes import route_notes
from clickhouse_byoc.infra.gcp.connections import create_peerings
from tests.components.aws.deployments import network_of
from tests.engine import run
from tests.infra.config.documents import GOOD, OWN_VPC, Document, changed
from tests.infra.config.gcp_documents import GOOD_GCP

KAFKA = {"name": "kafka", "cidrs": ["192.168.8.0/24"], "ports": ["9092-9094"]}
ELSEWHERE = {"name": "orders", "cidrs": ["172.30.0.0/24"], "ports": [5432]}
INTERNET = {"name": "hosted", "cidrs": ["0.0.0.0/0"], "ports": [9440]}
ACCEPTER = {
    "roleArn": "arn:aws:iam::111111111111:role/peering",
    "sourceSecurityGroupIds": ["sg-0000000a"],
}
AWS_PEER = changed("peering.0.accepter", ACCEPTER)
GCP_PEER = GOOD_GCP | {
    "peering": [
        {"name": "apps", "network": "shared", "project": "acme-apps", "cidrs": ["192.168.0.0/21"]}
        | {"admitServers": True}
    ]
}


def listing(*entries: Any, base: Document = GOOD) -> Document:
    return base | {"destinations": list(entries)}


@pytest.mark.parametrize("base", [GOOD, GOOD_GCP], ids=["aws", "gcp"])
@pytest.mark.parametrize(
    "ports", [[5432, "9092-9094"], "5432, 9092 - 9094", ["5432", 5432, "9092-9094"]]
)
def test_ports_are_numbers_or_ranges(base: Document, ports: object) -> None:
    [found] = destinations_of(parse(listing(KAFKA | {"ports": ports}, base=base)))
    assert list(map(str, found.ports)) == ["5432", "9092-9094"]


PROBLEMS = {
    "port 0": (listing(KAFKA | {"ports": [0]}), "destinations[0].ports[0]", "from 1 to 65535"),
    "too high": (listing(KAFKA | {"ports": [65536]}), "destinations[0].ports[0]", "from 1"),
    "backwards": (listing(KAFKA | {"ports": ["9094-9092"]}), "destinations[0].ports[0]", "range"),
    "a truth value": (listing(KAFKA | {"ports": [True]}), "destinations[0].ports[0]", "range"),
    "no ports": (listing(KAFKA | {"ports": []}), "destinations[0].ports", "1 or more"),
    "no networks": (listing(KAFKA | {"cidrs": []}), "destinations[0].cidrs", "1 or more"),
    "a host name": (listing(KAFKA | {"cidrs": ["db.corp"]}), "destinations[0].cidrs[0]", "CIDR"),
    "link-local": (
        listing(KAFKA | {"cidrs": ["169.254.0.0/16"]}), "destinations[0].cidrs[0]", "the source"
    ),
    "name used twice": (listing(KAFKA, KAFKA), "destinations[1].name", "unique"),
    "17 ports with those of a wider network": (
        listing(INTERNET, KAFKA | {"ports": list(range(1, 17))}), "destinations[1].ports", "16 or"
    ),
    "groups without a destination": (
        listing(ELSEWHERE, INTERNET, base=AWS_PEER),
        "peering[0].accepter.sourceSecurityGroupIds", "byoc:destinations",
    ),
    "rules without a destination": (
        listing(KAFKA, base=GCP_PEER), "peering[0].admitServers", "byoc:destinations"
    ),
}  # fmt: skip


@pytest.mark.parametrize(("document", "field", "right"), PROBLEMS.values(), ids=PROBLEMS.keys())
def test_a_problem_names_its_field(document: Document, field: str, right: str) -> None:
    with pytest.raises(ConfigError) as refused:
        parse(document)
    [problem] = refused.value.problems
    assert problem.field == f"byoc:{field}"
    assert right in problem.right


def test_a_private_network_without_a_route_gets_a_warning() -> None:
    [note] = route_notes(parse(listing(KAFKA, INTERNET, ELSEWHERE)))
    assert note.startswith("byoc:destinations[2]: the VPC has no route to 172.30.0.0/24")
    assert not list(route_notes(parse(listing(ELSEWHERE, base=OWN_VPC))))


def test_security_groups_of_a_peer_admit_the_ports_of_its_destinations() -> None:
    seen = network_of(listing(KAFKA, ELSEWHERE, INTERNET, base=AWS_PEER))
    rule = seen.one("aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule")
    assert rule.provider_name == "aws-peer-apps"
    names = ("securityGroupId", "cidrIpv4", "fromPort", "toPort")
    assert [rule.inputs[name] for name in names] == ["sg-0000000a", "10.20.0.0/16", 9092, 9094]


def test_the_firewall_of_a_peer_admits_nodes_and_pods_to_its_part_of_a_destination() -> None:
    wider = KAFKA | {"name": "k" * 20, "cidrs": ["192.168.0.0/16"]}
    longest = GCP_PEER | {"name": "a" * 18, "region": "northamerica-northeast1"}
    config = parse(listing(wider, ELSEWHERE, INTERNET, base=longest))
    subnet = Subnet(network="n", subnetwork="s", pods_range="p", services_range="r")
    seen = run(lambda: create_peerings(config, subnet, pulumi.ResourceOptions()))
    rule = seen.one("gcp:compute/firewall:Firewall").inputs
    assert rule["project"] == "acme-apps"
    assert rule["network"] == "projects/acme-apps/global/networks/shared"
    assert rule["sourceRanges"] == ["10.0.0.0/22", "10.0.16.0/20"]
    assert rule["destinationRanges"] == ["192.168.0.0/21"]
    assert rule["allows"] == [{"protocol": "tcp", "ports": ["9092-9094"]}]
    assert len(rule["name"]) <= 63
