"""The product's own objects, as a deployment with every part has them, and a small warehouse."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from clickhouse_byoc.components.kubernetes.deployment import Addresses
from clickhouse_byoc.components.kubernetes.monitoring import Monitoring
from clickhouse_byoc.components.kubernetes.platform import Platform
from clickhouse_byoc.components.kubernetes.tailscale import SubnetRouter
from clickhouse_byoc.local.genuine_node.plan import VPC_CIDR
from clickhouse_byoc.local.instance import GENUINE_SERVICES
from tests.components.kubernetes.baseline import DEPLOYMENT, MONITORING, PLATFORM, ROUTER, objects
from tests.components.kubernetes.cluster import in_order
from tests.engine import run

Document = dict[str, Any]
FOREIGN = {"Issuer", "ClusterIssuer", "Certificate"}
WORKLOADS = {"Deployment", "StatefulSet"}
RUNNING = {"controller"}
"""The others have no image here, or nothing to do."""

WAREHOUSE = {
    "apiVersion": "byoc.clickhouse.dev/v1alpha1",
    "kind": "Warehouse",
    "metadata": {"name": "main", "namespace": "clickhouse"},
    "spec": {
        "keeper": {"replicas": 1, "memoryGib": 1},
        "disk": "volume",
        "dataRetention": "delete",
    },
}
SERVICE = {
    "apiVersion": "byoc.clickhouse.dev/v1alpha1",
    "kind": "Service",
    "metadata": {"name": "primary", "namespace": "clickhouse"},
    "spec": {
        "warehouse": "main",
        "role": "primary",
        "replicas": 2,
        "memory": {"minGib": 8, "maxGib": 8},
    },
}


def documents() -> list[Document]:
    """In the order in which they are to be applied."""
    addresses = Addresses(vpc_cidrs=(VPC_CIDR,), service_cidr=GENUINE_SERVICES)
    deployment = replace(DEPLOYMENT, addresses=addresses)

    def program() -> None:
        layers = Platform("platform", replace(PLATFORM, deployment=deployment))
        after = layers.foundation
        Monitoring("monitoring", replace(MONITORING, deployment=deployment, after=after))
        SubnetRouter("tailscale", replace(ROUTER, deployment=deployment, after=after))

    return [one for one in in_order(objects(run(program))) if is_wanted(one)]


def is_wanted(document: Document) -> bool:
    if document["kind"] in WORKLOADS:
        return document["metadata"]["name"] in RUNNING
    return document["kind"] not in FOREIGN
