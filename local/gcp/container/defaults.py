"""The default values that GKE reports for a cluster."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.store import merge_patch

LOGGING_COMPONENTS = ("SYSTEM_COMPONENTS", "WORKLOADS")
MONITORING_COMPONENTS = (
    *("SYSTEM_COMPONENTS", "DAEMONSET", "DEPLOYMENT", "STATEFULSET", "JOBSET", "STORAGE", "HPA"),
    *("POD", "CADVISOR", "KUBELET", "DCGM"),
)
CLOSED_PORT = {"insecureKubeletReadonlyPortEnabled": False}

CLUSTER: dict[str, Any] = {
    "addonsConfig": {
        "gcePersistentDiskCsiDriverConfig": {"enabled": True},
        "kubernetesDashboard": {"disabled": True},
        "networkPolicyConfig": {"disabled": True},
    },
    "anonymousAuthenticationConfig": {"mode": "ENABLED"},
    "autopilot": {},
    "autoscaling": {"autoscalingProfile": "BALANCED"},
    "binaryAuthorization": {},
    "databaseEncryption": {"state": "DECRYPTED"},
    "defaultMaxPodsConstraint": {"maxPodsPerNode": "110"},
    "enterpriseConfig": {"clusterTier": "STANDARD"},
    "legacyAbac": {},
    "loggingConfig": {"componentConfig": {"enableComponents": list(LOGGING_COMPONENTS)}},
    "loggingService": "logging.googleapis.com/kubernetes",
    "maintenancePolicy": {"window": {}},
    "masterAuthorizedNetworksConfig": {"gcpPublicCidrsAccessEnabled": True},
    "monitoringConfig": {
        "advancedDatapathObservabilityConfig": {},
        "componentConfig": {"enableComponents": list(MONITORING_COMPONENTS)},
        "managedPrometheusConfig": {"enabled": True},
    },
    "monitoringService": "monitoring.googleapis.com/kubernetes",
    "nodePoolAutoConfig": {"nodeKubeletConfig": CLOSED_PORT},
    "nodePoolDefaults": {
        "nodeConfigDefaults": {
            "loggingConfig": {"variantConfig": {"variant": "DEFAULT"}},
            "nodeKubeletConfig": CLOSED_PORT,
        }
    },
    "notificationConfig": {"pubsub": {}},
    "podAutoscaling": {"hpaProfile": "PERFORMANCE"},
    "rbacBindingConfig": {
        "enableInsecureBindingSystemAuthenticated": True,
        "enableInsecureBindingSystemUnauthenticated": True,
    },
    "securityPostureConfig": {
        "mode": "BASIC",
        "vulnerabilityMode": "VULNERABILITY_MODE_UNSPECIFIED",
    },
    "shieldedNodes": {"enabled": True},
    "userManagedKeysConfig": {},
}


def with_defaults(given: Document) -> Document:
    return with_changes(
        CLUSTER, {name: each for name, each in given.items() if name != "nodePools"}
    )


def with_changes(held: Document, given: Document) -> Document:
    """Clients leave out what is false, so an empty setting turns managed Prometheus off."""
    new = merge_patch(held, given)
    if (given.get("monitoringConfig") or {}).get("managedPrometheusConfig") == {}:
        new["monitoringConfig"] = {**new["monitoringConfig"], "managedPrometheusConfig": {}}
    return new
