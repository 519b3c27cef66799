"""What is fixed once a deployment is made, told from the state that its own program leaves."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from clickhouse_byoc.infra.aws.fixed.fields import forbidden_changes as problems_of
from clickhouse_byoc.infra.aws.fixed.recorded import RecordedSettings, recorded_settings
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.fixed.guard import problems
from clickhouse_byoc.infra.fixed.keys import RecordedKey
from tests.components.aws.deployments import deployed
from tests.infra.config.documents import GOOD, OWN_VPC, Document, changed, without

ZONES = ("us-east-1a", "us-east-1b", "us-east-1c")
KEY = "arn:aws:kms:us-east-1:111111111111:key/00000000-0000-4000-8000-00000000000{}"
MADE = RecordedSettings(
    name="acme",
    region="us-east-1",
    account="111111111111",
    made_cidr="10.20.0.0/16",
    zones=ZONES,
    service_cidr="172.20.0.0/16",
    kubernetes="1.34",
    keys={"secrets": RecordedKey()},
)
OWN = replace(MADE, made_cidr=None, zones=(), own_vpc="vpc-0123456789abcdef0")
ENCRYPTED = replace(MADE, keys={"tde": RecordedKey()})
CMEK = replace(MADE, keys={"secrets": RecordedKey(own=(KEY.format(1),))})
OFFERED = replace(MADE, private_link_regions=("eu-west-1", "us-east-1"))


def offered_in(*regions: str) -> Document:
    link = {"allowedPrincipals": ["arn:aws:iam::333333333333:root"], "supportedRegions": regions}
    return changed("endpoints", {"domain": "db.example.com", "tlsSecret": "t", "privateLink": link})


def with_zones(*zones: str) -> Document:
    return changed("network.zones", list(zones))


def with_own_zones(*zones: str) -> Document:
    document = changed("network.vpc.privateSubnets.us-east-1d", "subnet-0000000d", OWN_VPC)
    return changed("network.zones", list(zones), document)


RUNNING = replace(
    OWN, control_plane_subnets=tuple(OWN_VPC["network"]["vpc"]["privateSubnets"].values())
)
CASES: Mapping[str, tuple[RecordedSettings, Document, list[str]]] = {
    "nothing changed": (MADE, GOOD, []),
    "nothing changed in an own VPC": (OWN, OWN_VPC, []),
    "another name": (MADE, changed("name", "acme2"), ["name"]),
    "another account": (MADE, changed("account", "2" * 12), ["account"]),
    "another region": (replace(MADE, region="us-west-2"), GOOD, ["region"]),
    "another network": (MADE, changed("network.cidr", "10.21.0.0/16"), ["network.cidr"]),
    "an own VPC instead of the one made": (MADE, OWN_VPC, ["network.vpc"]),
    "a made VPC instead of an own": (OWN, GOOD, ["network.vpc"]),
    "another own VPC": (
        OWN, changed("network.vpc.id", "vpc-0123456789abcdef9", OWN_VPC), ["network.vpc"],
    ),
    "a zone more at the end": (MADE, with_zones(*ZONES, "us-east-1d"), []),
    "a zone more in front": (MADE, with_zones("us-east-1d", *ZONES), ["network.zones"]),
    "an own zone more at the end": (RUNNING, with_own_zones(*ZONES, "us-east-1d"), []),
    "an own zone more in front": (RUNNING, with_own_zones("us-east-1d", *ZONES), ["network.zones"]),
    "a zone less": (
        replace(MADE, zones=(*ZONES, "us-east-1d")), GOOD, ["network.zones"],
    ),
    "zones in another order": (MADE, with_zones(*reversed(ZONES)), ["network.zones"]),
    "other Service addresses": (
        MADE, changed("cluster.serviceCidr", "172.21.0.0/16"), ["cluster.serviceCidr"],
    ),
    "an older Kubernetes": (MADE, changed("cluster.version", "1.33"), ["cluster.version"]),
    "no Kubernetes named: it stays": (replace(MADE, kubernetes="1.33"), GOOD, []),
    "a newer Kubernetes": (MADE, changed("cluster.version", "1.35"), []),
    "a Kubernetes further away than the next": (
        replace(MADE, kubernetes="1.33"), changed("cluster.version", "1.35"), ["cluster.version"],
    ),
    "encrypted warehouses go on": (ENCRYPTED, changed("encryption.tde", True), []),
    "no key for data keys any more": (ENCRYPTED, GOOD, ["encryption.tde"]),
    "an own key for data keys instead of the one made": (
        ENCRYPTED,
        changed("encryption", {"tde": True, "tdeKeyArn": KEY.format(2)}),
        ["encryption.tdeKeyArn"],
    ),
    "another own key for data keys": (
        MADE, changed("encryption", {"tde": True, "tdeKeyArn": KEY.format(2)}), [],
    ),
    "an own key instead of the one made": (
        MADE, changed("encryption.secretsKeyArn", KEY.format(2)), ["encryption.secretsKeyArn"],
    ),
    "another own key": (
        CMEK, changed("encryption.secretsKeyArn", KEY.format(2)), ["encryption.secretsKeyArn"],
    ),
    "no own key any more": (CMEK, GOOD, ["encryption.secretsKeyArn"]),
    "the same own key": (CMEK, changed("encryption.secretsKeyArn", KEY.format(1)), []),
    "private link no longer lists its other region": (
        OFFERED, offered_in(), ["endpoints.privateLink.supportedRegions"],
    ),
    "private link closed to other regions": (OFFERED, offered_in("us-east-1"), []),
    "private link removed": (OFFERED, GOOD, []),
    "private link that never had another region": (
        replace(MADE, private_link_regions=("us-east-1",)), offered_in(), [],
    ),
    "half made: only what is recorded is fixed": (
        RecordedSettings(name="acme"), changed("network.cidr", "10.21.0.0/16"), [],
    ),
}  # fmt: skip


@pytest.mark.parametrize(("was", "document", "fields"), CASES.values(), ids=CASES.keys())
def test_what_cannot_be_changed(
    was: RecordedSettings, document: Document, fields: list[str]
) -> None:
    found = list(problems_of(was, parse(without("peering", document))))
    assert [problem.field for problem in found] == [f"byoc:{field}" for field in fields]
    for problem in found:
        assert problem.right


STATES: Mapping[str, tuple[Document, Callable[[RecordedSettings], bool]]] = {
    "a made network": (
        GOOD, lambda was: (was.made_cidr, was.zones, was.own_vpc) == ("10.20.0.0/16", ZONES, None),
    ),
    "an own VPC": (OWN_VPC, lambda was: (was.made_cidr, was.own_vpc) == (
        None, "vpc-0123456789abcdef0")),
}  # fmt: skip


@pytest.mark.parametrize(("document", "right"), STATES.values(), ids=STATES.keys())
def test_the_state_of_our_own_program_is_read_and_fits_its_configuration(
    document: Document, right: Callable[[RecordedSettings], bool]
) -> None:
    config = parse(document)
    was = recorded_settings(deployed(config).state)
    assert was is not None
    assert right(was)
    assert (was.name, was.region, was.account) == ("acme", "us-east-1", "111111111111")
    assert (was.service_cidr, was.kubernetes) == ("172.20.0.0/16", config.cluster.version.value)
    assert list(problems_of(was, config)) == []


UPGRADED_BY_AWS = {"1.35": '"1.35"', "1.39": '"1.39"'}


@pytest.mark.parametrize(("running", "right"), UPGRADED_BY_AWS.items())
def test_after_aws_upgraded_the_control_plane_it_is_said_what_to_write(
    running: str, right: str
) -> None:
    was = replace(MADE, kubernetes=running)
    (problem,) = problems_of(was, parse(changed("cluster.version", "1.34")))
    assert "AWS upgrades it" in problem.wrong
    assert right in problem.right


def test_a_stack_without_resources_has_nothing_fixed() -> None:
    provider = {"type": "pulumi:providers:aws", "urn": "urn:pulumi:t::p::x::aws", "custom": True}
    assert recorded_settings([]) is None
    assert recorded_settings([provider]) is None


def test_the_guard_says_what_to_do_instead(tmp_path: Path) -> None:
    file = tmp_path / "Pulumi.acme.yaml"
    document = changed("network.cidr", "10.21.0.0/16")
    file.write_text(yaml.safe_dump({"config": {f"byoc:{k}": v for k, v in document.items()}}))
    vpc = {
        "type": "aws:ec2/vpc:Vpc", "urn": "urn:pulumi:t::p::aws:ec2/vpc:Vpc::network-vpc",
        "custom": True, "inputs": {"cidrBlock": "10.20.0.0/16"},
    }  # fmt: skip
    told = problems(file, [vpc])
    assert told is not None
    assert "nothing was planned" in told
    assert "does not match the existing network, 10.20.0.0/16" in told
    assert "restore the data from a backup" in told
    assert problems(file, []) is None
    file.write_text("config: {}\n")
    assert problems(file, [vpc]) is None, "the check of the configuration refuses it"
