"""Runs all checks of a subscription in parallel. A check that cannot run is reported as unknown."""

from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from clickhouse_byoc.infra.azure.arm import ArmError
from clickhouse_byoc.infra.azure.preflight import account, capacity, network, resources
from clickhouse_byoc.infra.azure.subscription import Subscription
from clickhouse_byoc.infra.preflight.account_check import AccountCheck, CheckResult, Group, Outcome
from clickhouse_byoc.infra.preflight.finding import problem, unknown
from clickhouse_byoc.infra.preflight.images import check_images

MAX_PARALLEL_CHECKS = 8


@dataclass(frozen=True, kw_only=True)
class Check:
    name: str
    action: str
    """The action that fails if this check does, without the prefix `Microsoft.`."""
    group: Group
    look: Callable[[Subscription], Iterable[CheckResult]]
    command: str = ""
    """A command with which the subscription's owner can check this, because an operator can read
    only one group."""
    before_up: bool = False
    """Whether `byoc up` runs it too, and stops before planning if it finds a problem. Nothing that
    the deployment has created may cause one."""


CLUSTER = "ContainerService/managedClusters/write"
CHECKS = (
    Check(name="Subscription", action="Resources/subscriptions/resourceGroups/read",
          group=Group.ACCOUNT, look=account.check_subscription),
    Check(name="Region", action=CLUSTER, group=Group.ACCOUNT, look=account.check_region),
    Check(name="Resource providers", action=CLUSTER, group=Group.ACCOUNT, before_up=True,
          look=account.check_providers,
          command="az provider list --query \"[?registrationState=='Registered'].namespace\""),
    Check(name="Azure Policy", action=CLUSTER, group=Group.ACCOUNT, look=account.check_policies,
          command="az policy assignment list --disable-scope-strict-match"),
    Check(name="Permissions", action="Authorization/roleAssignments/write", group=Group.IAM,
          look=account.check_permissions),
    Check(name="Linked workspaces", action=CLUSTER, group=Group.IAM, look=account.check_workspaces),
    Check(name="Own subnets", action="Network/virtualNetworks/subnets/join/action",
          group=Group.NETWORK, look=network.check_own_subnets),
    Check(name="Private address", action="Network/loadBalancers/write", group=Group.NETWORK,
          look=network.check_private_address),
    Check(name="Address ranges", action=CLUSTER, group=Group.NETWORK, look=network.check_ranges,
          command="az network vnet list --output table"),
    Check(name="Public addresses", action="Network/publicIPAddresses/write", group=Group.NETWORK,
          look=capacity.check_public_addresses,
          command="az network list-usages --location {region} --output table"),
    Check(name="DNS zone", action="Network/dnsZones/A/write", group=Group.NETWORK,
          look=resources.check_dns_zone, command="az network dns zone list --output table"),
    Check(name="API server", action=CLUSTER, group=Group.CLUSTER, before_up=True,
          look=network.check_reach),
    Check(name="Kubernetes version", action=CLUSTER, group=Group.CLUSTER,
          look=capacity.check_version,
          command="az aks get-versions --location {region} --output table"),
    Check(name="Last operation", action=CLUSTER, group=Group.CLUSTER, look=capacity.check_state),
    Check(name="Sizes and quotas", action=CLUSTER, group=Group.CLUSTER, look=capacity.check_sizes,
          command="az vm list-skus --location {region} --zone --all --output table;"
                  " az vm list-usage --location {region} --output table"),
    Check(name="Account names", action="Storage/storageAccounts/write", group=Group.STORAGE,
          before_up=True, look=resources.check_account_names,
          command="az storage account check-name --name {prefix}data"),
    Check(name="Vault name", action="KeyVault/vaults/write", group=Group.ENCRYPTION,
          before_up=True, look=resources.check_vault_name,
          command="az keyvault check-name --name {prefix}keys"),
    Check(name="Own keys", action="KeyVault/vaults/keys/wrap/action", group=Group.ENCRYPTION,
          before_up=True, look=resources.check_own_keys),
    Check(name="Registry", action="ContainerRegistry/registries/pull/read", group=Group.IMAGES,
          look=resources.check_registry, command="az acr list --output table"),
)  # fmt: skip


def run_subscription_checks(subscription: Subscription) -> list[AccountCheck]:
    images = tuple(check_images(subscription.config, subscription.environment))
    pulled = AccountCheck(name="Images", action="", group=Group.IMAGES, results=images)
    try:
        subscription.arm.token()
    except ArmError as error:
        remedy = "sign in to Azure; an operator needs the owner's onboarding first"
        refused = problem("account", "credentials", str(error), remedy)
        entry = AccountCheck(name="Credentials", action="", group=Group.ACCOUNT, results=(refused,))
        return [entry, pulled]
    return [*run(CHECKS, subscription), pulled]


def problems_before_up(subscription: Subscription) -> list[CheckResult]:
    try:
        subscription.arm.token()
    except ArmError:
        return []  # the engine reports it
    found = run([check for check in CHECKS if check.before_up], subscription)
    results = (result for check in found for result in check.results)
    return [result for result in results if result.outcome is Outcome.PROBLEM]


def run(checks: Iterable[Check], subscription: Subscription) -> list[AccountCheck]:
    with ThreadPoolExecutor(MAX_PARALLEL_CHECKS) as pool:
        return list(pool.map(lambda check: run_check(check, subscription), checks))


def run_check(check: Check, subscription: Subscription) -> AccountCheck:
    results: list[CheckResult] = []
    try:
        results.extend(check.look(subscription))
    except ArmError as error:
        found, remedy, of = str(error), "", subscription.scope
        if error.status == 403:
            command = check.command.format(region=of.region, prefix=of.prefix)
            found = "this identity may not read it"
            remedy = f"ask the subscription's owner to run `{command or 'byoc preflight'}`"
        results.append(unknown(check.group.value, check.name, found, remedy))
    action = f"Microsoft.{check.action}"
    return AccountCheck(name=check.name, action=action, group=check.group, results=tuple(results))
