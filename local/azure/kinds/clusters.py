"""AKS clusters and their agent pools."""

from __future__ import annotations

import base64
import ipaddress
import math
import uuid
from dataclasses import replace

import yaml

from clickhouse_byoc.local.azure import capacity
from clickhouse_byoc.local.azure.documents import Document, at, require, same
from clickhouse_byoc.local.azure.entra import IDENTITIES, KUBERNETES
from clickhouse_byoc.local.azure.kinds.access import principal_of
from clickhouse_byoc.local.azure.kinds.kind import ALWAYS_200, Change, Kind
from clickhouse_byoc.local.azure.kinds.network import (
    SUBNETS,
    check_same_region,
    delegations_of,
    overlap,
    parse_range,
    ranges_of,
)
from clickhouse_byoc.local.azure.kinds.vaults import ENCRYPTION_SETS, check_key_access
from clickhouse_byoc.local.azure.kinds.workspaces import workspace_rights
from clickhouse_byoc.local.azure.rights import Right, authorize
from clickhouse_byoc.local.azure.store import Entry, Store

CLUSTERS = "Microsoft.ContainerService/managedClusters"
POOLS = f"{CLUSTERS}/agentPools"
MAX_SKEW = 3
MAX_NODE_GROUP_LENGTH = 80
RESERVED = ("169.254.0.0/16", "172.30.0.0/16", "172.31.0.0/16", "192.0.2.0/24")
EGRESS = {"userAssignedNATGateway": "natGateway", "userDefinedRouting": "routeTable"}
"""What each outbound type needs on the nodes' subnet."""


def write_cluster(change: Change) -> None:
    own, store, path = change.properties, change.store, change.new.path
    region = change.new.body["location"]
    check_version(change)
    check_access(change)
    check_ranges(change)
    check_own_rights(change)
    group = own.get("nodeResourceGroup") or f"MC_{path.group.split('/')[-1]}_{path.name}_{region}"
    group_id = f"{path.subscription}/resourceGroups/{group}"
    host = f"{own.get('dnsPrefix') or own.get('fqdnSubdomain')}-{change.new.creation[:8]}"
    own.update(nodeResourceGroup=group, fqdn=f"{host}.hcp.{region}.azmk8s.io")
    if at(own, "apiServerAccessProfile.enablePrivateCluster"):
        zone = own["apiServerAccessProfile"].setdefault("privateDNSZone", "system")
        own["privateFQDN"] = None if same(zone, "none") else f"{host}.private.{region}.azmk8s.io"
    if at(own, "oidcIssuerProfile.enabled"):
        own["oidcIssuerProfile"]["issuerURL"] = store.settings.aks_issuer
    if change.old:
        return
    is_short = len(group) <= MAX_NODE_GROUP_LENGTH
    require(
        is_short, "InvalidParameter", f"The name of the node resource group {group} is too long."
    )
    is_new = not store.find(group_id)
    require(is_new, "NodeResourceGroupAlreadyExists", f"The resource group {group} already exists.")
    modes = [each.get("mode") for each in own.get("agentPoolProfiles", ())]
    require("System" in modes, "MustDefineAtLeastOneSystemPool", "A system pool is required.")
    tags = change.new.body.get("tags") or {}
    store.seed(group_id, {"location": region, "managedBy": path.text, "tags": tags})
    if not at(own, "identityProfile.kubeletidentity"):
        ids = {"clientId": str(uuid.uuid4()), "principalId": str(uuid.uuid4())}
        id_ = f"{group_id}/providers/{IDENTITIES}/{path.name}-agentpool"
        store.seed(id_, {"location": region, "properties": ids})
        kubelet = {"resourceId": id_, "clientId": ids["clientId"], "objectId": ids["principalId"]}
        own["identityProfile"] = {"kubeletidentity": kubelet}


def numbers(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.split("."))


def resolve_version(wanted: str, current: str | None) -> str:
    """A minor version means its newest patch, but does not upgrade a patch that runs."""
    minor = ".".join(wanted.split(".")[:2])
    is_known = minor in capacity.PATCHES and wanted in (minor, *capacity.patches_of(minor))
    require(
        is_known, "K8sVersionNotSupported", f"Version {wanted} is not supported in this region."
    )
    if wanted == minor:
        is_running = current and current.startswith(f"{minor}.")
        wanted = str(current) if is_running else capacity.patches_of(minor)[-1]
    is_forward = not current or numbers(wanted) >= numbers(current)
    require(is_forward, "OperationNotAllowed", f"Cannot downgrade from {current} to {wanted}.")
    return wanted


def check_version(change: Change) -> None:
    own = change.properties
    before = at(change.old and change.old.properties, "currentKubernetesVersion")
    version = own["currentKubernetesVersion"] = resolve_version(own["kubernetesVersion"], before)
    require(
        before
        or version.rpartition(".")[0] not in capacity.LONG_TERM_ONLY
        or own["supportPlan"] == "AKSLongTermSupport",
        "K8sVersionNotSupported",
        f"Version {version} is only available for Long-Term Support.",
    )
    require(
        not before or numbers(version)[1] - numbers(before)[1] <= 1,
        "OperationNotAllowed",
        f"Upgrading from {before} to {version} is not allowed: minor versions cannot be skipped.",
    )
    for pool in change.store.of_type(POOLS, change.new.id):
        check_skew(pool.properties["currentOrchestratorVersion"], version)


def check_skew(pool: str, cluster: str) -> None:
    require(
        numbers(pool) <= numbers(cluster) and numbers(cluster)[1] - numbers(pool)[1] <= MAX_SKEW,
        "NodePoolMcVersionIncompatible",
        f"Node pool version {pool} and control plane version {cluster} are incompatible.",
    )


def check_access(change: Change) -> None:
    own, access = change.properties, at(change.properties, "apiServerAccessProfile", {})
    require(
        at(own, "aadProfile.managed") or not own.get("disableLocalAccounts"),
        "BadRequest",
        "disableLocalAccounts can only be set on a cluster with Entra ID integration.",
    )
    require(
        at(own, "oidcIssuerProfile.enabled")
        or not at(own, "securityProfile.workloadIdentity.enabled"),
        "BadRequest",
        "Workload identity requires the OIDC issuer.",
    )
    require(
        not (access.get("enablePrivateCluster") and access.get("authorizedIPRanges")),
        "InvalidParameter",
        "A private cluster cannot have authorized IP ranges.",
    )
    if access.get("subnetId"):
        subnet = change.store.get(access["subnetId"])
        require(
            CLUSTERS in delegations_of(subnet) and ranges_of(subnet)[0].prefixlen <= 28,
            "InvalidParameter",
            f"The API server's subnet must be a /28 or larger, and delegated to {CLUSTERS}.",
        )
        require(
            not at(change.store.get(subnet.path.parent).properties, "encryption.enabled"),
            "InvalidParameter",
            "API Server VNet Integration does not support virtual network encryption.",
        )


def check_ranges(change: Change) -> None:
    network = change.properties["networkProfile"]
    services = parse_range(network["serviceCidr"])
    require(
        ipaddress.ip_address(network["dnsServiceIP"]) in services
        and network["dnsServiceIP"] not in (str(services[0]), str(services[1])),
        "InvalidParameter",
        f"The DNS service IP must be in {services}, and not its first address.",
    )
    is_overlay = same(network.get("networkPluginMode"), "overlay")
    pods = [parse_range(network.setdefault("podCidr", "10.244.0.0/16"))] if is_overlay else []
    is_free = not overlap(map(parse_range, RESERVED), [services, *pods])
    require(is_free, "InvalidParameter", f"AKS reserves the ranges {', '.join(RESERVED)}.")
    is_apart = not overlap([services], pods)
    require(is_apart, "PodCidrOverlapServiceCidr", f"The pod CIDR overlaps with {services}.")
    require(
        same(network.get("networkPolicy"), "cilium") <= same(network["networkDataplane"], "cilium"),
        "InvalidParameter",
        "The network policy cilium requires the data plane cilium.",
    )
    for pool in change.properties.get("agentPoolProfiles", ()):
        own = change.store.find(pool.get("vnetSubnetID") or "")
        for subnet in change.store.of_type(SUBNETS, own.path.parent) if own else ():
            for what, ranges in (("Service", [services]), ("Pod", pods)):
                require(
                    not overlap(ranges, ranges_of(subnet)),
                    f"{what}CidrOverlapExistingSubnetsCidr",
                    f"The {what} CIDR overlaps with the subnet {subnet.path.name}.",
                )
    network.update(serviceCidrs=[str(services)], podCidrs=[str(each) for each in pods])


def require_right(change: Change, cluster: Entry, action: str, scope: str, code: str) -> None:
    """Checks a right of the cluster's identity, unless AKS creates it: that gets roles later."""
    if not at(cluster.body, "identity.principalId"):
        authorize(change.store, principal_of(cluster), Right(action=action, scope=scope), code, 400)


def check_own_rights(change: Change) -> None:
    own, store, missing = change.properties, change.store, "ResourceMissingPermissionError"
    if subnet := at(own, "apiServerAccessProfile.subnetId"):
        require_right(change, change.new, f"{SUBNETS}/join/action", subnet, missing)
    kubelet = at(own, "identityProfile.kubeletidentity.resourceId")
    if kubelet and not change.old:
        code = "CustomKubeletIdentityMissingPermissionError"
        require_right(change, change.new, f"{IDENTITIES}/assign/action", kubelet, code)
    if id_ := own.get("diskEncryptionSetID"):
        require_right(change, change.new, f"{ENCRYPTION_SETS}/read", id_, missing)
        url = store.get(id_).properties["activeKey"]["keyUrl"]
        check_key_access(store, url, principal_of(store.get(id_)), "KeyVaultAccessForbidden")


def write_pool(change: Change) -> None:
    own, cluster, name = change.properties, change.parent, change.new.path.name
    zones = own.get("availabilityZones") or ()
    size = capacity.check_size(change.store, cluster.body["location"], own["vmSize"], zones)
    if own.get("enableAutoScaling"):
        low, high = own.setdefault("minCount", 0), own.get("maxCount", 0)
        own["count"] = own.get("count") or low
        # An existing pool may be below a new minimum, until pods need more nodes.
        is_valid = max(low, own["count"]) <= high <= 1000 and (change.old or low <= own["count"])
        require(is_valid, "InvalidParameter", f"{name}: count is not within minCount and maxCount.")
    own.setdefault("count", 0)
    if own["mode"] == "System":
        check_system_pool(own, size)
    for label in own.get("nodeLabels") or {}:
        is_reserved = label.partition("/")[0] in ("kubernetes.azure.com", "kubernetes.io")
        is_reserved &= not label.endswith("/scalesetpriority")
        require(not is_reserved, "InvalidNodeLabelKey", f"The label {label} has a reserved prefix.")
    require(
        size.has_local_disk or own["osDiskType"] != "Ephemeral",
        "VMSizeDoesNotSupportEphemeralOS",
        f"The VM size {size.name} does not support an ephemeral OS disk.",
    )
    check_subnet(change)
    version = cluster.properties["currentKubernetesVersion"]
    before = at(change.old and change.old.properties, "currentOrchestratorVersion")
    wanted = own["orchestratorVersion"] = own.get("orchestratorVersion") or before or version
    is_clusters = not before and version.startswith(f"{wanted}.")
    own["currentOrchestratorVersion"] = version if is_clusters else resolve_version(wanted, before)
    check_skew(own["currentOrchestratorVersion"], version)
    is_upgrade = before not in (None, own["currentOrchestratorVersion"])
    peak = own | {"count": own["count"] + (surge_of(own) if is_upgrade else 0)}
    capacity.check_quota(change.store, replace(change.new, body={"properties": peak}), change.old)


def surge_of(pool: Document) -> int:
    surge = pool["upgradeSettings"]["maxSurge"]
    nodes = math.ceil(pool["count"] * int(surge[:-1]) / 100) if "%" in surge else int(surge)
    return int(min(nodes, pool["count"]))


def check_system_pool(own: Document, size: capacity.Size) -> None:
    require(
        not size.name.startswith("Standard_B") and own.get("scaleSetPriority") != "Spot",
        "SystemPoolSkuTooLow",
        "A system pool cannot have burstable or spot VMs.",
    )
    require(own["count"] > 0, "InvalidParameter", "A system pool needs at least one node.")
    for taint in own.get("nodeTaints") or ():
        require(
            taint.startswith("CriticalAddonsOnly=") or taint.endswith(":PreferNoSchedule"),
            "SystemPoolHasRestrictedTaint",
            f"A system pool cannot have the taint {taint}.",
        )


def check_subnet(change: Change) -> None:
    cluster, id_ = change.parent, change.properties.get("vnetSubnetID")
    outbound = cluster.properties["networkProfile"]["outboundType"]
    subnet = change.store.find(id_ or "")
    require(
        outbound not in EGRESS or at(subnet and subnet.properties, f"{EGRESS[outbound]}.id"),
        "InvalidOutboundType",
        f"The outbound type {outbound} needs a subnet with a {EGRESS.get(outbound)}.",
    )
    if subnet:
        check_same_region(change.store.get(subnet.path.parent), cluster)
        require(not delegations_of(subnet), "SubnetIsDelegated", f"{id_} is delegated.")
        action = f"{SUBNETS}/join/action"
        require_right(change, cluster, action, subnet.id, "ResourceMissingPermissionError")
        pools = [*(each.properties for each in change.siblings), change.properties]
        nodes = sum(each["count"] for each in pools if same(each.get("vnetSubnetID"), id_))
        has_room = nodes <= sum(each.num_addresses - 5 for each in ranges_of(subnet))
        require(has_room, "InsufficientSubnetSize", f"{id_} has no room for {nodes} nodes.")


def delete_pool(store: Store, entry: Entry) -> None:
    others = [each for each in store.of_type(POOLS, entry.path.parent) if each is not entry]
    has_system = any(each.properties["mode"] == "System" for each in others)
    require(has_system, "OperationNotAllowed", "There has to be at least one system agent pool.")


def delete_cluster(store: Store, entry: Entry) -> None:
    group = entry.properties["nodeResourceGroup"]
    store.remove(f"{entry.path.subscription}/resourceGroups/{group}")


def user_credential(store: Store, entry: Entry, body: Document) -> Document:
    """A kubeconfig without a secret: the user logs in with Entra ID."""
    settings, name = store.settings, entry.path.name
    authority = settings.aks_ca_file.read_bytes() if settings.aks_ca_file else b""
    server = {
        "server": settings.aks_endpoint,
        "certificate-authority-data": base64.b64encode(authority).decode(),
    }
    login = {"command": "kubelogin", "args": ["get-token", "--server-id", KUBERNETES]}
    config = {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": name, "cluster": server}],
        "users": [{"name": "clusterUser", "user": {"exec": login}}],
        "contexts": [{"name": name, "context": {"cluster": name, "user": "clusterUser"}}],
        "current-context": name,
    }
    value = base64.b64encode(yaml.safe_dump(config).encode()).decode()
    return {"kubeconfigs": [{"name": "clusterUser", "value": value}]}


def admin_credential(store: Store, entry: Entry, body: Document) -> Document:
    is_allowed = not entry.properties.get("disableLocalAccounts")
    require(is_allowed, "BadRequest", "This cluster is set to disable local accounts.")
    return {"kubeconfigs": []}


def pool_versions(store: Store, entry: Entry, body: Document) -> Document:
    newest = numbers(entry.properties["currentKubernetesVersion"])
    known = (each for minor in capacity.PATCHES for each in capacity.patches_of(minor))
    versions = [{"kubernetesVersion": each} for each in known if numbers(each) <= newest]
    return {"properties": {"agentPoolVersions": versions}}


KINDS = (
    Kind(
        type=CLUSTERS,
        name=r"[a-zA-Z0-9]([\w-]{0,61}[a-zA-Z0-9])?",
        has_location=True,
        is_async=True,
        statuses=(201, 200, 202),
        defaults={
            "properties": {
                "kubernetesVersion": capacity.DEFAULT_VERSION,
                "supportPlan": "KubernetesOfficial",
                "powerState": {"code": "Running"},
                "bootstrapProfile": {"artifactSource": "Direct"},
                "networkProfile": {
                    "networkPlugin": "azure",
                    "networkDataplane": "azure",
                    "loadBalancerSku": "standard",
                    "outboundType": "loadBalancer",
                    "serviceCidr": "10.0.0.0/16",
                    "dnsServiceIP": "10.0.0.10",
                    "ipFamilies": ["IPv4"],
                },
            }
        },
        fixed=tuple(
            f"properties.{each}"
            for each in (
                *("dnsPrefix", "nodeResourceGroup", "diskEncryptionSetID"),
                *("networkProfile.serviceCidr", "networkProfile.dnsServiceIP"),
            )
        ),
        inline={"agentPoolProfiles": "agentPools"},
        linked_rights=workspace_rights,
        write=write_cluster,
        delete=delete_cluster,
        actions={
            "listclusterusercredential": user_credential,
            "listclusteradmincredential": admin_credential,
            "availableagentpoolversions": pool_versions,
        },
    ),
    Kind(
        type=POOLS,
        name=r"[a-z][a-z0-9]{0,11}",
        is_async=True,
        statuses=(201, 200, 202),
        defaults={
            "properties": {
                "mode": "User",
                "type": "VirtualMachineScaleSets",
                "osType": "Linux",
                "osSKU": "Ubuntu",
                "osDiskType": "Managed",
                "osDiskSizeGB": 128,
                "kubeletDiskType": "OS",
                "maxPods": 250,
                "powerState": {"code": "Running"},
                "upgradeSettings": {"maxSurge": "10%"},
            }
        },
        fixed=tuple(
            f"properties.{each}"
            for each in (
                *("vmSize", "availabilityZones", "vnetSubnetID", "maxPods", "osDiskType"),
                *("osDiskSizeGB", "scaleSetPriority", "enableEncryptionAtHost"),
            )
        ),
        write=write_pool,
        delete=delete_pool,
    ),
    Kind(type=f"{CLUSTERS}/maintenanceConfigurations", statuses=ALWAYS_200),
)
