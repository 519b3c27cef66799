"""Azure resources that allow or restrict network access."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial

from clickhouse_byoc.operations.plans.azure import resource_types as types
from clickhouse_byoc.operations.plans.risks.tables import Check, Opening, OpeningReader
from clickhouse_byoc.operations.plans.steps import Props, Step, as_list, mappings, value_at

ANYWHERE = "0.0.0.0/0"
PRIVATE_ANNOTATIONS = {"service.beta.kubernetes.io/azure-load-balancer-internal": "true"}
SECURITY_RULE = "azure:network/networkSecurityRule:NetworkSecurityRule"
SECURITY_GROUP = "azure:network/networkSecurityGroup:NetworkSecurityGroup"
ACCOUNT_RULES = "azure:storage/accountNetworkRules:AccountNetworkRules"
LIMITS = {
    SECURITY_RULE: "its rule no longer applies",
    SECURITY_GROUP: "its rules no longer apply",
    "azure:network/subnetNetworkSecurityGroupAssociation:SubnetNetworkSecurityGroupAssociation": (
        "the security group no longer applies to the subnet"
    ),
    ACCOUNT_RULES: "the storage account accepts connections from every network",
}


def security_rule(props: Props) -> Iterator[Opening]:
    if props.get("access") != "Allow":
        return
    end, arrow = (
        ("destination", "to") if props.get("direction") == "Outbound" else ("source", "from")
    )
    keys = ("AddressPrefix", "AddressPrefixes", "ApplicationSecurityGroupIds")
    peers = [str(peer) for key in keys for peer in as_list(props.get(f"{end}{key}")) if peer]
    for target in ports(props):
        for peer in peers:
            source = ANYWHERE if peer.lower() in ("*", "internet", "any") else peer
            yield Opening(target=target, source=source, arrow=arrow)


def ports(rule: Props) -> Iterator[str]:
    protocol = str(rule.get("protocol")).lower()
    for port in as_list(rule.get("destinationPortRanges") or rule.get("destinationPortRange")):
        if protocol == "*":
            yield "every port" if port == "*" else f"port {port}"
        else:
            yield f"all of {protocol}" if port == "*" else f"{protocol} {port}"


def security_group(props: Props) -> Iterator[Opening]:
    for rule in mappings(props.get("securityRules")):
        yield from security_rule(rule)


def peering(props: Props) -> Iterator[Opening]:
    if props.get("allowVirtualNetworkAccess") is not False:
        yield Opening(target="the network", source=str(props.get("remoteVirtualNetworkId")))


def link_service(props: Props) -> Iterator[Opening]:
    for each in as_list(props.get("autoApprovalSubscriptionIds")):
        source = "every subscription" if each == "*" else str(each)
        yield Opening(target="the Private Link service", source=source)


def cluster(props: Props) -> Iterator[Opening]:
    """Without authorized ranges, a public API server admits every address."""
    if not props.get("privateClusterEnabled"):
        ranges = as_list(value_at(props, "apiServerAccessProfile.authorizedIpRanges"))
        for cidr in ranges or [ANYWHERE]:
            yield Opening(target="the Kubernetes API server", source=str(cidr))


def firewall(target: str, path: str, props: Props) -> Iterator[Opening]:
    """Storage accounts and vaults admit every network unless their rules deny by default."""
    if props.get("publicNetworkAccessEnabled") is False:
        return
    rules = value_at(props, path) if path else props
    if value_at(rules, "defaultAction") != "Deny":
        yield Opening(target=target, source=ANYWHERE)
        return
    for key in ("ipRules", "virtualNetworkSubnetIds"):
        for source in as_list(value_at(rules, key)):
            yield Opening(target=target, source=str(source))


def weakened_account(step: Step) -> Iterator[str]:
    """The provider allows both by default."""
    for key, says in (
        ("allowNestedItemsToBePublic", "its containers may become public"),
        ("sharedAccessKeyEnabled", "the account's keys now open every container"),
    ):
        if step.old.get(key) is False and step.new.get(key) is not False:
            yield f"{says} (`{key}`)"


def enabled_local_accounts(step: Step) -> Iterator[str]:
    if step.old.get("localAccountDisabled") and not step.new.get("localAccountDisabled"):
        yield "the admin's kubeconfig now opens the cluster without Entra ID (local accounts)"


def container(props: Props) -> Iterator[Opening]:
    if props.get("containerAccessType") in ("blob", "container"):
        yield Opening(target="the container, without a login,", source=ANYWHERE)


OPENINGS: Mapping[str, OpeningReader] = {
    SECURITY_RULE: security_rule,
    SECURITY_GROUP: security_group,
    types.PEERING: peering,
    types.LINK_SERVICE: link_service,
    types.CLUSTER: cluster,
    types.ACCOUNT: partial(firewall, "the storage account", "networkRules"),
    ACCOUNT_RULES: partial(firewall, "the storage account", ""),
    types.CONTAINER: container,
    types.VAULT: partial(firewall, "the vault", "networkAcls"),
}
CHECKS: Mapping[str, Check] = {
    types.ACCOUNT: weakened_account,
    types.CLUSTER: enabled_local_accounts,
}
