"""Maps the SDK's property names to their paths in GKE's API, where they differ."""

from __future__ import annotations

from typing import Final

from clickhouse_byoc.local.plugins.gcp.mapping import Names, below

NODE_CONFIG: Final = {
    "effectiveTaints": "taints",
    "guestAccelerators": "accelerators",
    "guestAccelerators.count": "acceleratorCount",
    "guestAccelerators.type": "acceleratorType",
    "linuxNodeConfig.hugepagesConfig": "hugepages",
    "loggingVariant": "loggingConfig.variantConfig.variant",
    "nodeImageConfigs": "nodeImageConfig",
    "resourceManagerTags": "resourceManagerTags.tags",
    "sandboxConfig.sandboxType": "type",
    "windowsNodeConfig.osversion": "osVersion",
}
NODE_POOL: Final = {
    "maintenancePolicies": "maintenancePolicy",
    "maintenancePolicies.exclusionUntilEndOfSupports": "exclusionUntilEndOfSupport",
    "maxPodsPerNode": "maxPodsConstraint.maxPodsPerNode",
    "networkConfig.podCidrOverprovisionConfig.disabled": "disable",
    "nodeConfig": "config",
    "nodeDrainConfigs": "nodeDrainConfig",
    "nodeLocations": "locations",
    **below("nodeConfig", NODE_CONFIG),
}
IN_NETWORK_CONFIG: Final = (
    *("datapathProvider", "defaultSnatStatus", "disableL4LbFirewallReconciliation", "dnsConfig"),
    *("enableCiliumClusterwideNetworkPolicy", "enableFqdnNetworkPolicy", "enableMultiNetworking"),
    *("gatewayApiConfig", "inTransitEncryptionConfig", "networkPerformanceConfig"),
    *("privateIpv6GoogleAccess", "serviceExternalIpsConfig"),
)
CLUSTER: Final = {
    **{name: f"networkConfig.{name}" for name in IN_NETWORK_CONFIG},
    "allowNetAdmin": "autopilot.workloadPolicyConfig.allowNetAdmin",
    "clusterAutoscaling": "autoscaling",
    "clusterAutoscaling.autoProvisioningDefaults": "autoprovisioningNodePoolDefaults",
    "clusterAutoscaling.autoProvisioningDefaults.diskSize": "diskSizeGb",
    "clusterAutoscaling.autoProvisioningLocations": "autoprovisioningLocations",
    "clusterAutoscaling.defaultComputeClassEnabled": "defaultComputeClassConfig.enabled",
    "clusterAutoscaling.enabled": "enableNodeAutoprovisioning",
    "defaultMaxPodsPerNode": "defaultMaxPodsConstraint.maxPodsPerNode",
    "enableAutopilot": "autopilot.enabled",
    "enableIntranodeVisibility": "networkConfig.enableIntraNodeVisibility",
    "enableL4IlbSubsetting": "networkConfig.enableL4ilbSubsetting",
    "enableLegacyAbac": "legacyAbac.enabled",
    "enableShieldedNodes": "shieldedNodes.enabled",
    "ipAllocationPolicy.podCidrOverprovisionConfig.disabled": "disable",
    "loggingConfig.enableComponents": "componentConfig.enableComponents",
    "maintenancePolicy.dailyMaintenanceWindow": "window.dailyMaintenanceWindow",
    "maintenancePolicy.maintenanceExclusions": "window.maintenanceExclusions",
    "maintenancePolicy.maintenanceExclusions.exclusionOptions": "maintenanceExclusionOptions",
    "maintenancePolicy.recurringMaintenanceWindow": "window.recurringMaintenanceWindow",
    "maintenancePolicy.recurringWindow": "window.recurringWindow",
    "maintenancePolicy.recurringWindow.endTime": "window.endTime",
    "maintenancePolicy.recurringWindow.startTime": "window.startTime",
    "masterVersion": "currentMasterVersion",
    "minMasterVersion": "initialClusterVersion",
    "monitoringConfig.enableComponents": "componentConfig.enableComponents",
    "monitoringConfig.managedPrometheus": "managedPrometheusConfig",
    "nodeLocations": "locations",
    "nodePoolDefaults.nodeConfigDefaults.insecureKubeletReadonlyPortEnabled": (
        "nodeKubeletConfig.insecureKubeletReadonlyPortEnabled"
    ),
    "nodePoolDefaults.nodeConfigDefaults.loggingVariant": "loggingConfig.variantConfig.variant",
    "nodeVersion": "currentNodeVersion",
    "notificationConfig.pubsub.filter.eventTypes": "eventType",
    "resourceUsageExportConfig.enableResourceConsumptionMetering": (
        "consumptionMeteringConfig.enabled"
    ),
    **below("nodeConfig", NODE_CONFIG),
    **below("nodePools", NODE_POOL),
}
PORT: Final = "kubeletConfig.insecureKubeletReadonlyPortEnabled"

CLUSTER_NAMES: Final = Names(
    renamed=CLUSTER,
    flags=frozenset(
        {
            *(f"nodeConfig.{PORT}", f"nodePools.nodeConfig.{PORT}"),
            "nodePoolDefaults.nodeConfigDefaults.insecureKubeletReadonlyPortEnabled",
            "nodePoolAutoConfig.nodeKubeletConfig.insecureKubeletReadonlyPortEnabled",
        }
    ),
)
NODE_POOL_NAMES: Final = Names(renamed=NODE_POOL, flags=frozenset({f"nodeConfig.{PORT}"}))
