"""Kubernetes objects of a warehouse's Keeper ensemble."""

import hashlib
from dataclasses import replace

from clickhouse_byoc.contract.keeper_ensemble import FIRST_MEMBER, Ensemble
from clickhouse_byoc.contract.model import Deployment, Warehouse, keeper_image
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.contract.ports import (
    KEEPER_CONTROL_PORT,
    KEEPER_PORT,
    KEEPER_RAFT_PORT,
    METRICS_PORT,
)
from clickhouse_byoc.warehouses.keeper.config import READY_PATH, ROOT, config_files, keeper_settings
from clickhouse_byoc.warehouses.manifests.hosting import adapt_pod, default_storage_class
from clickhouse_byoc.warehouses.manifests.parts import (
    LISTENING,
    NO_WATCHDOG,
    STAYS,
    Manifest,
    env_from_field,
    keeper_selector,
    metadata,
    on_workload_nodes,
    ports,
    service_ports,
    spread,
    volume_claim,
    warehouse_labels,
)
from clickhouse_byoc.warehouses.manifests.security_context import (
    restricted_container,
    restricted_pod,
)
from clickhouse_byoc.warehouses.server.xml_document import xml_document

CONFIG_FOLDER = "/etc/clickhouse-keeper"
CONFIG_HASH = f"{GROUP}/config-hash"
NEWCOMERS = "newcomers"
EMPTY_VOLUME = 65
"""Exit code of the volume guard if the volume is empty and the member is not new."""
GUARD = f"""\
if [ -e {ROOT}/member ] || [ -e {ROOT}/coordination ]; then exit 0; fi
while read -r number; do
  if [ "$number" = "$KEEPER_SERVER_ID" ]; then : > {ROOT}/member && exit 0; fi
done < {CONFIG_FOLDER}/{NEWCOMERS}
echo "The volume of member $KEEPER_SERVER_ID is empty, but it is no newcomer: it waits until" \
  "the others have let it go." >&2
exit {EMPTY_VOLUME}
"""
"""A member that lost its data must not vote again under the same number."""


def keeper_manifests(deployment: Deployment, warehouse: Warehouse) -> list[Manifest]:
    labels = warehouse_labels(warehouse)
    name = warehouse.keeper_name
    return [
        {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": metadata(name, warehouse, labels),
            "data": {**config_files(warehouse), NEWCOMERS: newcomers(warehouse)},
        },
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": metadata(name, warehouse, labels),
            "spec": {
                "clusterIP": "None",
                "publishNotReadyAddresses": True,
                "selector": keeper_selector(warehouse),
                "ports": service_ports(
                    client=KEEPER_PORT, raft=KEEPER_RAFT_PORT, metrics=METRICS_PORT
                ),
            },
        },
        {
            "apiVersion": "policy/v1",
            "kind": "PodDisruptionBudget",
            "metadata": metadata(name, warehouse, labels),
            "spec": {
                "minAvailable": min_available(warehouse),
                # Pods that are not ready do not block the drain of their node.
                "unhealthyPodEvictionPolicy": "AlwaysAllow",
                "selector": {"matchLabels": keeper_selector(warehouse)},
            },
        },
        keeper_set(deployment, warehouse),
    ]


def newcomers(warehouse: Warehouse) -> str:
    return "".join(f"{number}\n" for number in warehouse.ensemble.newcomers)


def min_available(warehouse: Warehouse) -> int:
    """Number of ready members that a node drain must leave: a majority, not counting new members.

    With two members, as during a change, both are needed. If that change is stuck, their nodes can
    still be drained, and Keeper pauses until the evicted member is back.
    """
    ensemble = warehouse.ensemble
    listed = len(ensemble.listed)
    if listed == 1 or (listed == 2 and ensemble.tellings):
        return listed - 1
    return listed // 2 + 1


def keeper_set(deployment: Deployment, warehouse: Warehouse) -> Manifest:
    labels = warehouse_labels(warehouse)
    # The hash omits the server list, which Keeper reloads without a restart.
    settings = xml_document("clickhouse", keeper_settings(steady(warehouse), ()))
    config_hash = hashlib.sha256(settings.encode()).hexdigest()[:10]
    return {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": metadata(warehouse.keeper_name, warehouse, labels),
        "spec": {
            "replicas": warehouse.ensemble.pods,
            "ordinals": {"start": FIRST_MEMBER},
            "serviceName": warehouse.keeper_name,
            # Members must find each other before any of them is ready.
            "podManagementPolicy": "Parallel",
            "updateStrategy": {"type": "RollingUpdate"},
            "selector": {"matchLabels": keeper_selector(warehouse)},
            "persistentVolumeClaimRetentionPolicy": {
                "whenDeleted": "Retain",
                "whenScaled": "Retain",
            },
            "template": {
                "metadata": {
                    "labels": labels,
                    "annotations": {CONFIG_HASH: config_hash, **STAYS},
                },
                "spec": adapt_pod(deployment, keeper_pod(deployment, warehouse)),
            },
            "volumeClaimTemplates": [
                volume_claim(
                    "data",
                    keeper_selector(warehouse),
                    warehouse.keeper.volume_gib,
                    default_storage_class(deployment),
                )
            ],
        },
    }


def steady(warehouse: Warehouse) -> Warehouse:
    """Returns the warehouse as if no members were being added or removed."""
    return replace(warehouse, recorded=Ensemble())


def keeper_pod(deployment: Deployment, warehouse: Warehouse) -> Manifest:
    memory = f"{warehouse.keeper.memory_gib}Gi"
    number = env_from_field("KEEPER_SERVER_ID", "metadata.labels['apps.kubernetes.io/pod-index']")
    config = {"name": "config", "mountPath": CONFIG_FOLDER, "readOnly": True}
    data = {"name": "data", "mountPath": ROOT}
    return {
        **on_workload_nodes(),
        "serviceAccountName": deployment.keeper_service_account,
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "terminationGracePeriodSeconds": 30,
        "securityContext": restricted_pod(),
        "topologySpreadConstraints": spread(keeper_selector(warehouse)),
        "initContainers": [
            {
                "name": "volume",
                "image": keeper_image(deployment, warehouse),
                "command": ["sh", "-c", GUARD],
                "env": [number],
                "resources": {
                    "requests": {"cpu": "10m", "memory": "32Mi"},
                    "limits": {"memory": "32Mi"},
                },
                "securityContext": restricted_container(),
                "volumeMounts": [config, data],
            }
        ],
        "containers": [
            {
                "name": "keeper",
                "image": keeper_image(deployment, warehouse),
                "command": [
                    "clickhouse-keeper",
                    f"--config-file={CONFIG_FOLDER}/$(POD_NAME).xml",
                ],
                "env": [
                    LISTENING,
                    NO_WATCHDOG,
                    env_from_field("POD_NAME", "metadata.name"),
                    number,
                ],
                "ports": ports(
                    client=KEEPER_PORT,
                    raft=KEEPER_RAFT_PORT,
                    metrics=METRICS_PORT,
                    control=KEEPER_CONTROL_PORT,
                ),
                "resources": {
                    "requests": {"cpu": "500m", "memory": memory},
                    "limits": {"memory": memory},
                },
                "securityContext": restricted_container(),
                # Loading a large snapshot takes minutes.
                "startupProbe": listening_probe(period_s=1, failures=900),
                # A rolling update continues once this member has a leader and follows it.
                "readinessProbe": probe(
                    {"httpGet": {"path": READY_PATH, "port": "control"}}, period_s=5, failures=3
                ),
                "livenessProbe": listening_probe(period_s=15, failures=8),
                "volumeMounts": [
                    config,
                    data,
                    {"name": "tmp", "mountPath": "/tmp"},  # noqa: S108 - in the container
                ],
            }
        ],
        "volumes": [
            {"name": "config", "configMap": {"name": warehouse.keeper_name}},
            {"name": "tmp", "emptyDir": {"sizeLimit": "64Mi"}},
        ],
    }


def listening_probe(*, period_s: int, failures: int) -> Manifest:
    return probe({"tcpSocket": {"port": "client"}}, period_s=period_s, failures=failures)


def probe(what: Manifest, *, period_s: int, failures: int) -> Manifest:
    return what | {
        "periodSeconds": period_s,
        "timeoutSeconds": 5,
        "failureThreshold": failures,
    }
