"""Allow-lists as network policies."""

from dataclasses import replace

from clickhouse_byoc.contract.model import Front
from clickhouse_byoc.contract.service_spec import AllowedNetwork, Idle
from clickhouse_byoc.warehouses.manifests.network_policies import allowlist_manifests
from clickhouse_byoc.warehouses.manifests.service import ACTIVATOR_SELECTOR
from tests.warehouses.samples import READER

CIDRS = ["10.1.0.0/16", "10.2.0.0/16"]
LISTED = replace(
    READER,
    allowlist=tuple(AllowedNetwork(cidr=each) for each in CIDRS),
    activator_port=20_010,
    idle=Idle(enabled=True),
)


def test_a_service_that_never_sleeps_opens_the_activator_only_while_clients_are_held() -> None:
    for front, is_open in ((Front.REPLICAS, False), (Front.HELD, True)):
        _, held = allowlist_manifests(replace(LISTED, idle=Idle(), front=front), ACTIVATOR_SELECTOR)
        assert ("ingress" in held["spec"]) == is_open


def test_the_listed_networks_reach_the_clients_ports_awake_and_asleep() -> None:
    awake, asleep = allowlist_manifests(LISTED, ACTIVATOR_SELECTOR)
    for policy in (awake, asleep):
        [rule] = policy["spec"]["ingress"]
        assert [peer["ipBlock"]["cidr"] for peer in rule["from"]] == CIDRS
    ports = [
        [(p["port"], p.get("endPort", p["port"])) for p in one["spec"]["ingress"][0]["ports"]]
        for one in (awake, asleep)
    ]
    tls = [(8443, 8443), (9440, 9440)]
    assert ports == [[(8123, 8123), (9000, 9000), *tls], [(20_010, 20_011), *tls]]
    assert asleep["spec"]["podSelector"]["matchLabels"] == ACTIVATOR_SELECTOR


def test_without_a_list_nothing_is_opened() -> None:
    for policy in allowlist_manifests(replace(LISTED, allowlist=()), ACTIVATOR_SELECTOR):
        assert "ingress" not in policy["spec"]


def test_a_shorter_list_is_noticed_as_a_difference() -> None:
    digests = {
        policy["metadata"]["annotations"]["byoc.clickhouse.dev/digest"]
        for allowlist in (LISTED.allowlist, LISTED.allowlist[:1], ())
        for policy in allowlist_manifests(replace(LISTED, allowlist=allowlist), ACTIVATOR_SELECTOR)[
            :1
        ]
    }
    assert len(digests) == 3
