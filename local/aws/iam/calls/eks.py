"""Permissions for EKS calls. ARNs include the cluster's name, and many calls pass a role."""

from __future__ import annotations

from collections.abc import Iterator

from clickhouse_byoc.local.aws.iam.call_reading import Call
from clickhouse_byoc.local.aws.iam.calls.facts import (
    Facts,
    names,
    pairs,
    request_tags,
    resource_tags,
)
from clickhouse_byoc.local.aws.iam.calls.launching import launch
from clickhouse_byoc.local.aws.iam.calls.passing import pass_role, service_linked_role
from clickhouse_byoc.local.aws.iam.evaluation import Ask

EKS, PODS = "eks.amazonaws.com", "pods.eks.amazonaws.com"

MAKES = {
    "CreateCluster": "cluster",
    "CreateNodegroup": "nodegroup",
    "CreateAddon": "addon",
    "CreatePodIdentityAssociation": "podidentityassociation",
    "CreateAccessEntry": "access-entry",
}
SERVICE_LINKED = {
    "CreateCluster": "eks.amazonaws.com",
    "CreateNodegroup": "eks-nodegroup.amazonaws.com",
}
CLUSTER_CALLS = names(
    "AssociateEncryptionConfig DeleteCluster DescribeCluster ListAccessEntries ListAddons"
    " ListNodegroups ListPodIdentityAssociations ListUpdates UpdateClusterConfig"
    " UpdateClusterVersion"
)
NODE_GROUP_CALLS = names(
    "DeleteNodegroup DescribeNodegroup UpdateNodegroupConfig UpdateNodegroupVersion"
)
ADDON_CALLS = names("DeleteAddon DescribeAddon UpdateAddon")
IDENTITY_CALLS = names(
    "DeletePodIdentityAssociation DescribePodIdentityAssociation UpdatePodIdentityAssociation"
)
ENTRY_CALLS = names(
    "AssociateAccessPolicy DeleteAccessEntry DescribeAccessEntry DisassociateAccessPolicy"
    " ListAssociatedAccessPolicies UpdateAccessEntry"
)
UNBOUND = names("DescribeAddonVersions DescribeClusterVersions ListClusters ListAccessPolicies")
PARTS = {
    **dict.fromkeys(NODE_GROUP_CALLS, ("nodegroup", "nodegroupName")),
    **dict.fromkeys(ADDON_CALLS, ("addon", "addonName")),
    **dict.fromkeys(IDENTITY_CALLS, ("podidentityassociation", "associationId")),
    **dict.fromkeys(ENTRY_CALLS, ("access-entry", "principalArn")),
}


def asks(call: Call, facts: Facts) -> Iterator[Ask]:
    action = f"eks:{call.operation}"
    if call.operation in MAKES:
        yield from creation(call, facts, action)
    elif call.operation in ("TagResource", "UntagResource", "ListTagsForResource"):
        target = call.params["resourceArn"]
        given = request_tags(pairs(call.params.get("tags")))
        if keys := call.params.get("tagKeys"):
            given["aws:TagKeys"] = list(keys)
        yield Ask(action=action, resource=target, context=tag_context(facts, target) | given)
    elif call.operation in UNBOUND:
        yield Ask(action=action, resource="*")
    else:
        target = existing_arn(call, facts, action)
        policy = call.params.get("policyArn")
        more = {"eks:policyArn": policy} if policy else {}
        yield Ask(action=action, resource=target, context=tag_context(facts, target) | more)
        yield from roles_passed(call)
        yield from launch_asks(call, facts)


def creation(call: Call, facts: Facts, action: str) -> Iterator[Ask]:
    kind = MAKES[call.operation]
    cluster = call.params.get("clusterName") or call.params["name"]
    cluster_arn = arn(call, "cluster", cluster)
    tags = pairs(call.params.get("tags"))
    context = request_tags(tags)
    yield Ask(action=action, resource=cluster_arn, context=context)
    if tags:
        made = (
            cluster_arn
            if kind == "cluster"
            else arn(call, kind, f"{cluster}/{new_arn_suffix(call)}")
        )
        yield Ask(action="eks:TagResource", resource=made, context=context)
    yield from roles_passed(call)
    yield from launch_asks(call, facts)
    if service := SERVICE_LINKED.get(call.operation):
        yield from service_linked_role(service, call, facts)
    for encryption in call.params.get("encryptionConfig") or ():
        key = encryption["provider"]["keyArn"]
        for right in ("kms:DescribeKey", "kms:CreateGrant"):
            # The request does not carry kms:GrantIsForAWSResource:
            # https://docs.aws.amazon.com/eks/latest/userguide/security-k8s.html
            yield Ask(action=right, resource=key, context=tag_context(facts, key))


def new_arn_suffix(call: Call) -> str:
    """Returns the last part of the new resource's ARN, with * for the ID that AWS chooses."""
    for name in ("nodegroupName", "addonName"):
        if name in call.params:
            return f"{call.params[name]}/*"
    if principal := call.params.get("principalArn"):
        _, _, _, _, account, what = principal.split(":", 5)
        kind, _, path = what.partition("/")
        return f"{kind}/{account}/{path}/*"
    return "*"


def roles_passed(call: Call) -> Iterator[Ask]:
    if role := call.params.get("nodeRole"):
        yield pass_role(role, EKS)
        yield Ask(action="iam:GetRole", resource=role)
    if role := call.params.get("roleArn"):
        pods = "PodIdentity" in call.operation
        yield pass_role(role, PODS if pods else EKS)
        if pods:
            yield Ask(action="iam:GetRole", resource=role)
    if role := call.params.get("serviceAccountRoleArn"):
        yield pass_role(role, EKS)
    for pair in call.params.get("podIdentityAssociations") or ():
        yield pass_role(pair["roleArn"], PODS)


def launch_asks(call: Call, facts: Facts) -> Iterator[Ask]:
    given = call.params.get("launchTemplate")
    if not given:
        return
    template = given.get("id") or facts.template_id(given["name"]) or "*"
    group = (call.params["clusterName"], call.params["nodegroupName"])
    subnets = call.params.get("subnets") or facts.group_subnets(*group)
    yield from launch(call, facts, template, subnets)


def existing_arn(call: Call, facts: Facts, action: str) -> str:
    cluster = str(call.params.get("clusterName") or call.params.get("name"))
    if call.operation == "DescribeUpdate":
        for field, kind in (("nodegroupName", "nodegroup"), ("addonName", "addon")):
            if field in call.params:
                return child_arn(call, facts, kind, cluster, call.params[field])
        return arn(call, "cluster", cluster)
    if call.operation in CLUSTER_CALLS:
        return arn(call, "cluster", cluster)
    if call.operation not in PARTS:
        raise LookupError(action)
    kind, field = PARTS[call.operation]
    return child_arn(call, facts, kind, cluster, call.params[field])


def child_arn(call: Call, facts: Facts, kind: str, cluster: str, name: str) -> str:
    """Uses a placeholder ID if the resource does not exist."""
    found = facts.eks_arn(kind, cluster, name)
    if found:
        return found
    if kind == "access-entry":
        _, _, _, _, account, what = name.split(":", 5)
        type_, _, path = what.partition("/")
        return arn(call, kind, f"{cluster}/{type_}/{account}/{path}/gone")
    return arn(call, kind, f"{cluster}/{name}" + ("" if "identity" in kind else "/gone"))


def tag_context(facts: Facts, target: str) -> dict[str, str]:
    return resource_tags(facts.tags(target))


def arn(call: Call, kind: str, path: str) -> str:
    return f"arn:aws:eks:{call.region}:{call.account}:{kind}/{path}"
