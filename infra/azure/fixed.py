"""Changes to settings that cannot change after creation, found in the recorded state before
anything is planned. What nothing uses yet can still be corrected after a failed first `up`."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from clickhouse_byoc.components.aws.eks_releases import minor
from clickhouse_byoc.components.azure.network import LINK
from clickhouse_byoc.contract.separation import is_from_pool
from clickhouse_byoc.infra.azure.pending import GROUP_TYPE, KEY_TYPE
from clickhouse_byoc.infra.azure.scope import scope
from clickhouse_byoc.infra.config.azure.node_pools import agent_pools
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.end_of_support.dates import branch_of
from clickhouse_byoc.infra.fixed.deletions import Holder, confirmation_problems
from clickhouse_byoc.infra.fixed.keys import DATA_BY_PURPOSE, TDE, key_changes, recorded_keys
from clickhouse_byoc.infra.fixed.pools import NEW_POOL_REMEDY, abandoned_zones, places_of
from clickhouse_byoc.infra.fixed.refusal import NEW_STACK_REMEDY, mismatches, problem
from clickhouse_byoc.infra.fixed.separation import late_separations
from clickhouse_byoc.infra.fixed.state import (
    STACK,
    STORAGE_CLASS,
    Resource,
    first_values,
    name_of,
    of_type,
    text_at,
    values_of,
)
from clickhouse_byoc.permissions.azure.names import ACCOUNT_SUFFIXES
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG, BucketPurpose

CLUSTER = "azure:containerservice/kubernetesCluster:KubernetesCluster"
POOL = "azure:containerservice/kubernetesClusterNodePool:KubernetesClusterNodePool"
ACCOUNT, CONTAINER = "azure:storage/account:Account", "azure:storage/container:Container"
VAULT, SUBNET = "azure:keyvault/keyVault:KeyVault", "azure:network/subnet:Subnet"
IDENTITY = "azure:authorization/userAssignedIdentity:UserAssignedIdentity"
DISK_SET = "azure:compute/diskEncryptionSet:DiskEncryptionSet"
ENCRYPTION = "byoc:azure:Encryption"
CREATED, PLATFORM = "the deployment's key", "Microsoft's key"
Values = Mapping[str, Any]


def forbidden_changes(standing: Iterable[Resource], wanted: AzureStackConfig) -> Iterator[Problem]:
    held = [each for each in standing if not each.get("taint")]  # `up` replaces those anyway
    renamed = list(place(held, wanted))
    if renamed:  # all other names follow from these
        yield from renamed
        return
    if wanted.is_onboarding:
        yield from onboarded_group(held, wanted)
        return
    yield from global_names(held, wanted)
    yield from ownership(held, wanted)
    yield from keys(held, wanted)
    yield from data_keys(held, wanted)
    if cluster := standing_cluster(held):
        yield from network(held, cluster, wanted)
        yield from pools(held, cluster, wanted)
        yield from version(cluster, wanted)
    disk_type = text_at(first_values(held, STORAGE_CLASS), "parameters", "skuName")
    yield from mismatches(("cluster.diskType", disk_type, wanted.cluster.disk_type.value))
    yield from late_separations(held, wanted.storage.warehouse_buckets)
    yield from confirmation_problems(warehouse_containers(held, wanted), wanted.allow_deletion)


def standing_cluster(held: Sequence[Resource]) -> Values:
    """Ignores a cluster whose creation failed. The program sees neither inputs nor taints, but such
    a cluster has nothing in it."""
    has_content = of_type(held, POOL) or of_type(held, STORAGE_CLASS)
    return first_values((each for each in held if has_content or "inputs" in each), CLUSTER)


def place(held: Sequence[Resource], wanted: AzureStackConfig) -> Iterator[Problem]:
    """Also checks an onboarding stack, whose group would be replaced with the deployment in it."""
    first = next(iter([*of_type(held, GROUP_TYPE), *of_type(held, IDENTITY)]), None)
    if first is None:
        return
    values, id_ = values_of(first), str(first.get("id") or values_of(first).get("id"))
    in_id = id_.split("/")[2] if id_.startswith("/subscriptions/") else None
    cluster = first_values(held, CLUSTER).get("azureActiveDirectoryRoleBasedAccessControl")
    tenant = text_at(cluster, "tenantId") or text_at(first_values(held, VAULT), "tenantId")
    subscription = in_id or text_at(first_values(held, STACK), "subscription")
    yield from mismatches(
        ("name", text_at(values, "tags", DEPLOYMENT_TAG), wanted.name),
        ("region", values.get("location"), wanted.region),
        ("subscription", subscription, wanted.subscription),
        ("tenant", tenant, wanted.tenant),
    )


def onboarded_group(held: Sequence[Resource], wanted: AzureStackConfig) -> Iterator[Problem]:
    group = scope(wanted).group
    created = {values_of(each).get("name") for each in of_type(held, GROUP_TYPE)}
    if wanted.access.existing_deployment and group in created:
        wrong = f"would delete the resource group {group} with the deployment in it"
        right = "Remove it: this stack has created the group, and can add pipelines without it"
        yield problem("access.existingDeployment", True, wrong, right)


def global_names(held: Sequence[Resource], wanted: AzureStackConfig) -> Iterator[Problem]:
    suffixes = {ACCOUNT: tuple(ACCOUNT_SUFFIXES.values()), VAULT: ("keys",)}
    prefixes = (
        name.removesuffix(suffix)
        for type_, known in suffixes.items()
        for name in (values_of(each).get("name") or "" for each in of_type(held, type_))
        for suffix in known
        if name.endswith(suffix)
    )
    yield from mismatches(("globalPrefix", next(prefixes, None), scope(wanted).prefix))


def ownership(held: Sequence[Resource], wanted: AzureStackConfig) -> Iterator[Problem]:
    made_group = bool(of_type(held, GROUP_TYPE))
    if made_group and wanted.access.is_operated:
        wrong = "would delete the resource group and the identities that this stack has created"
        right = f"Remove clientIds and pipelines (readerId admits pipelines), or {NEW_STACK_REMEDY}"
        yield problem("access", "an operator", wrong, right)
    elif not made_group and of_type(held, IDENTITY) and not wanted.access.is_operated:
        wrong = "would create the resource group and the identities of the onboarding again"
        yield problem("access", "no operator", wrong, "Set clientIds or pipelines again")


def keys(held: Sequence[Resource], wanted: AzureStackConfig) -> Iterator[Problem]:
    config, account = wanted.encryption, first_values(held, ACCOUNT)
    disk_set = first_values(held, DISK_SET)
    created = {values_of(each).get("name") for each in of_type(held, KEY_TYPE)}
    for purpose, user, url in (
        ("buckets", account, text_at(account, "customerManagedKey", "keyVaultKeyId")),
        ("volumes", standing_cluster(held), text_at(disk_set, "keyVaultKeyId")),
    ):
        if not user and purpose not in created:
            continue
        own = config.own_keys.get(purpose)
        was = CREATED if purpose in created else key_name(url) if url else PLATFORM
        now = CREATED if purpose in config.created_keys else key_name(own) if own else PLATFORM
        if was != now:
            is_own = {was, now} != {CREATED, PLATFORM}
            yield problem(
                f"encryption.{purpose}Key" if is_own else "encryption.keys",
                own or config.keys.value,
                f"would replace {was}, which encrypts {DATA_BY_PURPOSE[purpose]}",
                f"Undo it, or {NEW_STACK_REMEDY}",
            )
    days = first_values(held, VAULT).get("softDeleteRetentionDays")
    window = ("encryption.deletionWindowDays", days and int(days), config.deletion_window_days)
    yield from mismatches(window)


def key_name(key: str) -> str:
    """Returns the same name for a key's URL and for its resource ID."""
    vault, _, name = key.lower().rpartition("/keys/")
    return f"the key {name.partition('/')[0]} in {vault.rpartition('/')[2].partition('.')[0]}"


def data_keys(held: Sequence[Resource], wanted: AzureStackConfig) -> Iterator[Problem]:
    created = (each for each in of_type(held, KEY_TYPE) if values_of(each).get("name") == TDE)
    url = text_at(first_values(held, ENCRYPTION), "keys", TDE)
    was = recorded_keys(created, {}, {TDE: url if of_type(held, STORAGE_CLASS) else None})
    config = wanted.encryption
    return key_changes(was, config.own_keys, tde=config.tde, suffix="Key")


def network(
    held: Sequence[Resource], cluster: Values, wanted: AzureStackConfig
) -> Iterator[Problem]:
    config, own = wanted.network, wanted.network.vpc
    made = {
        values_of(each).get("name"): text_at(values_of(each), "addressPrefixes", 0)
        for each in of_type(held, SUBNET)
    }
    if bool(made) == bool(own):
        wrong = "would move the existing cluster to another network"
        right = f"Undo it, or {NEW_STACK_REMEDY}"
        yield problem("network.vpc", own.network if own else "no network", wrong, right)
    elif own:
        nodes = text_at(cluster, "defaultNodePool", "vnetSubnetId")
        api = text_at(cluster, "apiServerAccessProfile", "subnetId")
        yield from mismatches(
            ("network.vpc.nodesSubnet", same_or(nodes, own.nodes_subnet), own.nodes_subnet),
            ("network.vpc.apiSubnet", same_or(api, own.api_subnet), own.api_subnet),
        )
    yield from mismatches(
        ("network.cidr", made.get("nodes"), str(config.cidr)),
        ("network.apiCidr", made.get("api"), str(config.api_cidr)),
        ("network.podsCidr", text_at(cluster, "networkProfile", "podCidr"), str(config.pods_cidr)),
        ("network.servicesCidr", text_at(cluster, "networkProfile", "serviceCidr"),
         str(config.services_cidr)),
    )  # fmt: skip
    link = wanted.endpoints.private_link
    if link and of_type(held, STORAGE_CLASS) and made.get(LINK) not in (None, str(link.cidr)):
        wrong = "would change a subnet that the Private Link service uses, which Azure refuses"
        right = f"Use {made[LINK]}, or remove privateLink, run `byoc up`, and add it again"
        yield problem("endpoints.privateLink.cidr", str(link.cidr), wrong, right)
    if bool(cluster.get("privateClusterEnabled")) != wanted.cluster.is_private:
        verb = "removing" if wanted.cluster.is_private else "adding"
        yield problem(
            "cluster.apiAllowedCidrs",
            ", ".join(map(str, wanted.cluster.api_allowed_cidrs)) or "no network",
            f"would replace the cluster, with its volumes, by {verb} its public endpoint",
            f"Undo it, or {NEW_STACK_REMEDY}",
        )


def same_or(held: str | None, wanted: str) -> str | None:
    """Azure may answer with an ID in another case."""
    return wanted if held and held.lower() == wanted.lower() else held


def pools(held: Sequence[Resource], cluster: Values, wanted: AzureStackConfig) -> Iterator[Problem]:
    """The provider plans these as updates, but can apply them only by deleting undrained nodes."""
    first, wanted_pools = cluster["defaultNodePool"], agent_pools(wanted.cluster.node_pools)
    if first["name"] != wanted_pools[0].name:
        wrong = f"would replace the cluster, whose first system pool is {first['name']}"
        right = "Keep that pool as the first one with the purpose system; you can add others"
        yield problem("cluster.nodePools", wanted_pools[0].name, wrong, right)
        return
    recorded = {v.get("name"): v for v in (first, *map(values_of, of_type(held, POOL)))}
    found = {}
    for each in (each for each in wanted_pools if each.name in recorded):
        was, name = recorded[each.name], each.pool.name
        for key, before, now in (
            ("vmSize", was["vmSize"], each.pool.vm_size),
            ("volumeGib", int(was["osDiskSizeGb"]), each.pool.volume_gib),
            ("zones", ", ".join(sorted(was["zones"])), ", ".join(sorted(each.zones))),
        ):
            if str(before).lower() != str(now).lower():
                wrong = f"cannot change for the nodes of the pool {name}, which have {before}"
                steps = (
                    "add a pool, because this one must stay" if was is first else NEW_POOL_REMEDY
                )
                right = f"Use {before}. For other nodes, {steps}"
                found[name, key] = problem(f"cluster.nodePools[].{key}", now, wrong, right)
    places = (
        place
        for each in recorded.values()
        for place in places_of(
            each.get("nodeLabels"), each.get("nodeTaints"), each.get("zones") or ()
        )
    )
    yield from found.values() or abandoned_zones(held, places, wanted, ())


def version(cluster: Values, wanted: AzureStackConfig) -> Iterator[Problem]:
    running, now = branch_of(cluster.get("kubernetesVersion") or ""), wanted.cluster.wanted_version
    if running and wanted.cluster.names_version and minor(now) - minor(running) not in (0, 1):
        wrong = f"is older than {running}, or skips a minor version after it; AKS can do neither"
        yield problem("cluster.version", now, wrong, f"Use {running} or 1.{minor(running) + 1}")


def warehouse_containers(held: Sequence[Resource], wanted: AzureStackConfig) -> Iterator[Holder]:
    for container in of_type(held, CONTAINER):
        _, purpose, *warehouse = name_of(container).split("-", 2)
        if warehouse and not is_from_pool(warehouse[0]):
            yield Holder(
                entry=f"bucket/{scope(wanted).bucket_name(BucketPurpose(purpose), warehouse[0])}",
                field="storage.warehouseBuckets",
                is_kept=warehouse[0] in wanted.storage.warehouse_buckets,
                is_guarded=bool(container.get("protect")),
            )
