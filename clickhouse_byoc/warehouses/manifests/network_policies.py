"""Allow-list of a service as network policies for its pods and the activator.

Policies only add access. Without them, only the sources declared by the platform reach a pod.
"""

import hashlib

from clickhouse_byoc.contract.model import Front, Service
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.contract.ports import HTTP_PORT, HTTPS_PORT, NATIVE_TLS_PORT, TCP_PORT
from clickhouse_byoc.warehouses.manifests.parts import (
    Manifest,
    metadata,
    service_labels,
    service_selector,
)

TLS_PORTS = (HTTPS_PORT, NATIVE_TLS_PORT)
DIGEST = f"{GROUP}/digest"
"""Hash of the wanted policy. Without it, rules that are no longer wanted would go unnoticed."""


def allowlist_manifests(service: Service, activator: dict[str, str]) -> list[Manifest]:
    """`activator` selects the pods of the activator, where each service has its own ports."""
    return [
        network_policy(
            service,
            f"{service.full_name}-clients",
            service_selector(service),
            [tcp(port) for port in (HTTP_PORT, TCP_PORT, *TLS_PORTS)],
        ),
        network_policy(service, f"{service.full_name}-held", activator, activator_ports(service)),
    ]


def activator_ports(service: Service) -> list[Manifest]:
    """The two ports of a service form one range, because EKS enforces at most 24 entries per
    network, and the pods of the activator have those of all services that may sleep or
    whose clients are held."""
    in_use = service.idle.enabled or service.front is not Front.REPLICAS
    port = service.activator_port if in_use else None
    return [] if port is None else [tcp(port) | {"endPort": port + 1}, *map(tcp, TLS_PORTS)]


def tcp(port: int) -> Manifest:
    return {"port": port, "protocol": "TCP"}


def network_policy(
    service: Service, name: str, pods: dict[str, str], ports: list[Manifest]
) -> Manifest:
    spec: Manifest = {"podSelector": {"matchLabels": dict(pods)}, "policyTypes": ["Ingress"]}
    if service.allowlist and ports and not service.is_closed:
        peers: list[Manifest] = [{"ipBlock": {"cidr": cidr}} for cidr in service.allowed_cidrs]
        if service.admits_all_pods:
            peers.append({"namespaceSelector": {}})
        spec["ingress"] = [{"from": peers, "ports": ports}]
    digest = hashlib.sha256(repr(spec).encode()).hexdigest()[:16]
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": metadata(name, service, service_labels(service), {DIGEST: digest}),
        "spec": spec,
    }
