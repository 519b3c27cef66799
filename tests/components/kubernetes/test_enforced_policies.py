"""Every declared flow gets through where EKS enforces the policies, by each address it may use."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import pytest

from clickhouse_byoc.components.kubernetes.flows import (
    ACTIVATOR,
    FLOWS,
    INGRESS,
    SERVERS,
    Flow,
    Network,
    Pods,
)
from clickhouse_byoc.components.kubernetes.names import Feature
from clickhouse_byoc.contract.service_spec import AllowedNetwork
from tests.components.kubernetes.aws_policies import Cluster, Pod
from tests.components.kubernetes.enforced import (
    ASLEEP,
    AWAKE,
    NAME_SERVER,
    NAME_SERVICE_ADDRESS,
    cluster,
    pods_named,
)

OUTSIDE = {
    # The API server's interfaces are in the VPC; its Service has the first address.
    Network.API_SERVER: ("172.20.0.1", "10.20.1.5"),
    Network.VPC: ("10.20.1.6",),
    Network.NODES: ("10.20.1.7",),
    Network.SERVICES: ("172.20.0.99",),
    Network.POD_IDENTITY: ("169.254.170.23",),
    Network.PUBLIC_CLIENTS: ("203.0.113.9",),
    Network.PRIVATE_CLIENTS: ("10.30.0.9",),
    Network.ANYWHERE: ("198.51.100.7",),
    Network.DNS: (NAME_SERVICE_ADDRESS, NAME_SERVER.address),
}
ROWS = {
    f"{flow.source} to {flow.target}: {flow.why}": flow
    for flow in FLOWS
    if not {Feature.LOGS, Feature.SIGNER} & set(flow.features)  # this deployment has neither
}


def sources(seen: Cluster, flow: Flow) -> list[Pod | str]:
    if isinstance(flow.source, Pods):
        return [*pods_named(seen, flow.source)]
    return [*OUTSIDE[flow.source]]


def targets(seen: Cluster, flow: Flow) -> Iterator[tuple[str, int, str]]:
    """Address, port and protocol of every way to the target, through Services as well."""
    for port in flow.ports:
        if isinstance(flow.target, Network):
            for address in OUTSIDE[flow.target]:
                yield address, port.number, port.protocol
            continue
        for pod in pods_named(seen, flow.target):
            yield pod.address, port.number, port.protocol
            for service in seen.services:
                if service["spec"]["clusterIP"] != "None" and pod in seen.behind(service):
                    for entry in service["spec"]["ports"]:
                        if pod.number(entry["targetPort"], port.protocol) == port.number:
                            yield service["spec"]["clusterIP"], entry["port"], port.protocol


@pytest.mark.parametrize("flow", ROWS.values(), ids=ROWS.keys())
def test_a_declared_flow_gets_through_by_pod_and_by_service(flow: Flow) -> None:
    seen = cluster(AWAKE)
    for source in sources(seen, flow):
        for address, port, protocol in targets(seen, flow):
            assert seen.connects(source, address, port, protocol), (address, port)


@pytest.mark.parametrize(
    ("service", "answering"), [(AWAKE, SERVERS), (ASLEEP, ACTIVATOR)], ids=["awake", "asleep"]
)
@pytest.mark.parametrize("port", [8123, 9000, 9004])
def test_clients_of_the_ingress_reach_a_service(service, answering, port) -> None:
    seen = cluster(service)
    [front] = [each for each in seen.services if each["metadata"]["name"] == service.full_name]
    assert seen.behind(front) == pods_named(seen, answering)
    for ingress in pods_named(seen, INGRESS):
        assert seen.connects(ingress, front["spec"]["clusterIP"], port)


def test_the_agent_keeps_the_ports_of_many_sleeping_services() -> None:
    """Their clients may come from one network, and it keeps 24 entries for each."""
    network, client = "10.9.0.0/16", "10.9.0.1"
    ports = range(20_000, 20_040, 2)
    services = [
        replace(
            ASLEEP, name=f"s{port}", activator_port=port, allowlist=(AllowedNetwork(cidr=network),)
        )
        for port in ports
    ]
    seen = cluster(*services)
    [activator] = pods_named(seen, ACTIVATOR)
    assert all(seen.connects(client, activator.address, n) for p in ports for n in (p, p + 1))
    assert not seen.connects(client, activator.address, ports.stop)
