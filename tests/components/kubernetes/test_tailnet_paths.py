"""What the Tailscale router reaches where EKS enforces the policies, with and without a session."""

from dataclasses import replace

import pytest

from clickhouse_byoc.access.tailnet_path import destination_of, path_policies
from clickhouse_byoc.components.kubernetes.flows import TAILSCALE
from clickhouse_byoc.components.kubernetes.names import Feature
from clickhouse_byoc.contract.access_scopes import Scope
from clickhouse_byoc.contract.ports import MONITORING_PORTS
from clickhouse_byoc.contract.service_spec import AllowedNetwork
from tests.access.samples import ACTIVE
from tests.components.kubernetes.baseline import objects, with_feature
from tests.components.kubernetes.enforced import ASLEEP, AWAKE, cluster, of_kind, pods_named

OPEN_TO_ALL = replace(
    AWAKE, name="public", allowlist=(AllowedNetwork(cidr="0.0.0.0/0"),), activator_port=20_000
)
TO_SERVICE = replace(ACTIVE, service=AWAKE.name)
TO_METRICS = replace(ACTIVE, service="", scopes=frozenset({Scope.METRICS}))
TO_KUBERNETES = replace(TO_METRICS, scopes=frozenset({Scope.KUBERNETES_READ}))
MONITORING = set(MONITORING_PORTS.items())
SQL = {(AWAKE.full_name, 8123), (AWAKE.full_name, 9000)}


def on_request(service):
    """The later of two policies with one name counts."""
    seen = cluster(service, OPEN_TO_ALL)
    changed = of_kind(objects(with_feature(Feature.MONITORING_ON_REQUEST)), "NetworkPolicy")
    by_name = {
        (p["metadata"]["namespace"], p["metadata"]["name"]): p for p in (*seen.policies, *changed)
    }
    return replace(seen, policies=tuple(by_name.values()))


def reached(seen):
    [router] = pods_named(seen, TAILSCALE)
    return {
        (service["metadata"]["name"], entry["port"])
        for service in seen.services
        if service["spec"]["clusterIP"] != "None" and service["metadata"]["name"] != "kube-dns"
        for entry in service["spec"]["ports"]
        if seen.connects(router, service["spec"]["clusterIP"], entry["port"])
    }


def test_by_default_it_reaches_monitoring_and_no_database():
    assert reached(cluster(AWAKE, OPEN_TO_ALL)) == MONITORING


CASES = {
    "system tables": (AWAKE, TO_SERVICE, SQL),
    "a sleeping service stays asleep": (ASLEEP, TO_SERVICE, set()),
    "metrics": (AWAKE, TO_METRICS, MONITORING),
    "Kubernetes": (AWAKE, TO_KUBERNETES, set()),
}


@pytest.mark.parametrize(("service", "asked", "expected"), CASES.values(), ids=CASES)
def test_a_session_opens_what_it_is_for_and_nothing_else(service, asked, expected):
    seen = on_request(service)
    destination = destination_of(asked, service.warehouse if asked.service else "")
    added = path_policies(asked, destination) if destination else []
    assert reached(seen) == set()
    assert reached(replace(seen, policies=(*seen.policies, *added))) == expected
