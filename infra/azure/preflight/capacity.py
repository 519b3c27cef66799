"""Whether the region offers the subscription what the cluster needs, and enough of it."""

from collections import Counter
from collections.abc import Iterator, Mapping

from clickhouse_byoc.infra.azure.arm import Document
from clickhouse_byoc.infra.azure.subscription import Subscription
from clickhouse_byoc.infra.azure.upgrade import failed_operations
from clickhouse_byoc.infra.config.azure.node_pools import agent_pools
from clickhouse_byoc.infra.end_of_support.dates import branch_of
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem, unknown

AREA = "cluster"
REGIONAL_CPUS, PUBLIC_ADDRESSES = "cores", "PublicIPAddresses"
MORE = "request more in the portal, under Quotas"


def check_version(seen: Subscription) -> Iterator[CheckResult]:
    cluster, region = seen.config.cluster, seen.config.region
    running = branch_of(seen.cluster.get("kubernetesVersion") or "")
    if running and (running == cluster.wanted_version or not cluster.names_version):
        yield ok(AREA, "version", f"the cluster has {running}")
        return
    listed = seen.arm.get(seen.in_region("ContainerService", "kubernetesVersions"))
    offered = sorted(
        each["version"]
        for each in listed.get("values") or ()
        if not each.get("isPreview")
        and "KubernetesOfficial" in (each.get("capabilities") or {}).get("supportPlan", ())
    )
    if cluster.wanted_version in offered:
        yield ok(AREA, "version", f"{cluster.wanted_version} is offered in {region}")
    else:
        found = f"AKS does not offer {cluster.wanted_version} in {region}"
        yield problem(AREA, "version", found, f"set cluster.version to one of {', '.join(offered)}")


def check_state(seen: Subscription) -> Iterator[CheckResult]:
    for name, command in failed_operations(seen):
        remedy = f"fix the cause. `byoc up` repeats a creation; after an update, run `{command}`"
        yield problem(AREA, name, "its last operation failed", remedy)


def check_sizes(seen: Subscription) -> Iterator[CheckResult]:
    cluster, region = seen.config.cluster, seen.config.region
    listed = seen.arm.items(
        seen.of_provider("Compute", "skus"), {"$filter": f"location eq '{region}'"}
    )
    skus = {e["name"]: e for e in listed if e["resourceType"] in ("virtualMachines", "disks")}
    for pool in cluster.node_pools:
        remedy = "choose another size or other zones, or ask Azure's support for access"
        yield check_zones(skus, pool.vm_size, set(pool.zones), remedy)
    zones = {zone for pool in cluster.node_pools for zone in pool.zones}
    remedy = "set cluster.diskType to Premium_LRS, or choose other zones"
    yield check_zones(skus, cluster.disk_type.value, zones, remedy)
    usages = read_usages(seen, "Compute")
    for quota, needed in missing_cpus(seen, skus).items():
        remedy = f"{MORE}, or use fewer or smaller nodes"
        yield compare_quota(usages, quota, needed, remedy)


def check_zones(
    skus: Mapping[str, Document], name: str, zones: set[str], remedy: str
) -> CheckResult:
    if closed := sorted(zones - open_zones(skus.get(name, {}))):
        found = f"is not offered to this subscription in zone {', '.join(closed)}"
        return problem(AREA, name, found, remedy)
    return ok(AREA, name, f"is offered in zone {', '.join(sorted(zones))}")


def open_zones(sku: Document) -> set[str]:
    zones = {zone for each in sku.get("locationInfo") or () for zone in each.get("zones") or ()}
    for restriction in sku.get("restrictions") or ():
        if restriction["type"] == "Location":
            return set()
        zones -= set(restriction["restrictionInfo"].get("zones") or ())
    return zones


def missing_cpus(seen: Subscription, skus: Mapping[str, Document]) -> Counter[str]:
    """Returns the vCPUs needed per quota for the smallest size during an upgrade. Existing nodes
    already count as used."""
    needed = Counter[str]()
    for each in agent_pools(seen.config.cluster.node_pools):
        running = seen.agent_pools.get(each.name, {}).get("count") or 0
        cpus = (max(each.min_nodes - running, 0) + each.pool.max_surge) * each.pool.size.cpus
        needed[REGIONAL_CPUS] += cpus
        if family := skus.get(each.pool.vm_size, {}).get("family"):
            needed[family] += cpus
    return needed


def check_public_addresses(seen: Subscription) -> Iterator[CheckResult]:
    config = seen.config
    needed = 0 if config.network.vpc else config.network.nat_addresses
    needed += bool(config.endpoints.public_source_ranges)
    if needed and seen.arm.find(seen.scope.group_id):
        own = seen.arm.items(f"{seen.scope.group_id}/resources")
        needed -= sum(each["type"].lower().endswith("/publicipaddresses") for each in own)
    if needed > 0:
        yield compare_quota(read_usages(seen, "Network"), PUBLIC_ADDRESSES, needed, MORE)


def read_usages(seen: Subscription, provider: str) -> dict[str, Document]:
    """A subscription has no usages until the provider is registered."""
    listed = seen.arm.items(seen.in_region(provider, "usages"))
    return {each["name"]["value"].lower(): each for each in listed}


def compare_quota(
    usages: Mapping[str, Document], quota: str, needed: int, remedy: str
) -> CheckResult:
    usage = usages.get(quota.lower())
    if usage is None:
        found = f"needs {needed}; the region does not list it"
        return unknown("quotas", quota, found, "register the resource providers, then check again")
    name = usage["name"].get("localizedValue") or quota
    used, limit = int(usage["currentValue"]), int(usage["limit"])
    if limit - used < needed:
        found = f"{used} of {limit} are in use, but the deployment needs {needed} more"
        return problem("quotas", name, found, f"{remedy}; the limit must be {used + needed}")
    return ok("quotas", name, f"{limit - used} left, {needed} needed")
