"""Resources of services other than EC2 that can be left behind."""

from collections.abc import Iterator, Mapping, Sequence

from clickhouse_byoc.components.aws.inventory import (
    BUCKET,
    CLASSIC_LOAD_BALANCER,
    INSTANCE_PROFILE,
    KEY_ALIAS,
    LOAD_BALANCER,
    LOG_GROUP,
    POLICY,
    ROLE,
    SCALING_GROUP,
    TARGET_GROUP,
)
from clickhouse_byoc.infra.aws.clients import ClientOf
from clickhouse_byoc.infra.aws.listing import entries, pairs
from clickhouse_byoc.infra.aws.orphans.item import is_own_name
from clickhouse_byoc.infra.aws.orphans.kind import (
    LeftoverKind,
    List,
    Raw,
    Tags,
    of_type,
    paginated_lister,
)
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

MAX_ARNS_PER_TAG_CALL = 20
DYING_KEYS = ("PendingDeletion", "PendingReplicaDeletion")
ALL_VERSIONS = (
    's3api delete-objects --bucket {Name} --delete "$(aws s3api list-object-versions --bucket'
    " {Name} --max-items 1000 --query '{{Objects: [Versions, DeleteMarkers][][]"
    ".{{Key: Key, VersionId: VersionId}}}}' --output json)\""
)
"""Deletes 1000 objects at a time, so it must be repeated for larger buckets. Left out if the
bucket is empty."""


def tags_of_balancers(service: str, argument: str, field: str, told_by: str) -> Tags:
    def read(client: ClientOf, raws: Sequence[Raw]) -> list[Mapping[str, str]]:
        found: dict[str, Mapping[str, str]] = {}
        ids = [raw[field] for raw in raws]
        for at in range(0, len(ids), MAX_ARNS_PER_TAG_CALL):
            asked = {argument: ids[at : at + MAX_ARNS_PER_TAG_CALL]}
            for told in client(service).describe_tags(**asked)["TagDescriptions"]:
                found[told[told_by]] = pairs(told["Tags"])
        return [found.get(id_, {}) for id_ in ids]

    return read


def own_names(lists: List, field: str) -> List:
    """Filters by name first, because reading tags takes one more call per item."""
    return lambda client, scope: (
        raw for raw in lists(client, scope) if is_own_name(raw[field], scope)
    )


def tags_by_call(service: str, operation: str, argument: str, field: str) -> Tags:
    return lambda client, raws: [
        pairs(getattr(client(service), operation)(**{argument: raw[field]})["Tags"]) for raw in raws
    ]


def no_tags(_: ClientOf, raws: Sequence[Raw]) -> list[Mapping[str, str]]:
    return [{} for _ in raws]


def clusters(client: ClientOf, scope: Scope) -> Iterator[Raw]:
    for name in entries(client("eks"), "list_clusters", "clusters"):
        if name == scope.cluster_name:
            yield {"name": name}


def node_groups(client: ClientOf, scope: Scope) -> Iterator[Raw]:
    for cluster in clusters(client, scope):
        lists = entries(client("eks"), "list_nodegroups", "nodegroups", clusterName=cluster["name"])
        for name in lists:
            yield {"group": name, "name": cluster["name"]}


def live_keys(client: ClientOf, scope: Scope) -> Iterator[Raw]:
    """KMS cannot filter by tag; the tagging service can."""
    tagged = entries(
        client("resourcegroupstaggingapi"),
        "get_resources",
        "ResourceTagMappingList",
        ResourceTypeFilters=["kms"],
        TagFilters=[{"Key": DEPLOYMENT_TAG, "Values": [scope.name]}],
    )
    for raw in tagged:
        key = client("kms").describe_key(KeyId=raw["ResourceARN"])["KeyMetadata"]
        if key["KeyState"] not in DYING_KEYS:
            yield {"KeyId": key["KeyId"], "Tags": raw["Tags"]}


def scaling_groups_of(raw: Raw) -> bool:
    return raw.get("Status") != "Delete in progress"


def profile_tags(client: ClientOf, raws: Sequence[Raw]) -> list[Mapping[str, str]]:
    names = [raw["InstanceProfileName"] for raw in raws]
    told = [client("iam").get_instance_profile(InstanceProfileName=name) for name in names]
    return [pairs(each["InstanceProfile"].get("Tags") or ()) for each in told]


def profile_roles(_: ClientOf, raw: Raw) -> Iterator[str]:
    for role in raw["Roles"]:
        yield (
            "iam remove-role-from-instance-profile --instance-profile-name"
            f" {raw['InstanceProfileName']} --role-name {role['RoleName']}"
        )


def role_rights(client: ClientOf, raw: Raw) -> Iterator[str]:
    iam, role = client("iam"), raw["RoleName"]
    for policy in iam.list_attached_role_policies(RoleName=role)["AttachedPolicies"]:
        yield f"iam detach-role-policy --role-name {role} --policy-arn {policy['PolicyArn']}"
    for name in iam.list_role_policies(RoleName=role)["PolicyNames"]:
        yield f"iam delete-role-policy --role-name {role} --policy-name {name}"


def older_versions(client: ClientOf, raw: Raw) -> Iterator[str]:
    for version in client("iam").list_policy_versions(PolicyArn=raw["Arn"])["Versions"]:
        if not version["IsDefaultVersion"]:
            yield (
                f"iam delete-policy-version --policy-arn {raw['Arn']}"
                f" --version-id {version['VersionId']}"
            )


def content(client: ClientOf, raw: Raw) -> Iterator[str]:
    versions = client("s3").list_object_versions(Bucket=raw["Name"], MaxKeys=1)
    if versions.get("Versions") or versions.get("DeleteMarkers") or versions.get("IsTruncated"):
        yield ALL_VERSIONS.format(**raw)


CLUSTER_KINDS = (
    of_type(
        LOAD_BALANCER,
        name="load balancers",
        rights=("elasticloadbalancing:DescribeTags",),
        names=("LoadBalancerName",),
        tags=tags_of_balancers("elbv2", "ResourceArns", "LoadBalancerArn", "ResourceArn"),
        removal=("elbv2 delete-load-balancer --load-balancer-arn {LoadBalancerArn}",),
    ),
    of_type(
        CLASSIC_LOAD_BALANCER,
        name="classic load balancers",
        rights=("elasticloadbalancing:DescribeTags",),
        tags=tags_of_balancers("elb", "LoadBalancerNames", "LoadBalancerName", "LoadBalancerName"),
        removal=("elb delete-load-balancer --load-balancer-name {LoadBalancerName}",),
    ),
    of_type(
        TARGET_GROUP,
        name="target groups",
        rights=("elasticloadbalancing:DescribeTags",),
        names=("TargetGroupName",),
        tags=tags_of_balancers("elbv2", "ResourceArns", "TargetGroupArn", "ResourceArn"),
        removal=("elbv2 delete-target-group --target-group-arn {TargetGroupArn}",),
    ),
    LeftoverKind(
        name="node groups",
        id="group",
        names=("name",),
        list=node_groups,
        tags=no_tags,
        rights=("eks:ListClusters", "eks:ListNodegroups"),
        removal=(
            "eks delete-nodegroup --cluster-name {name} --nodegroup-name {group}",
            "eks wait nodegroup-deleted --cluster-name {name} --nodegroup-name {group}",
        ),
    ),
    LeftoverKind(
        name="clusters",
        id="name",
        names=("name",),
        list=clusters,
        tags=no_tags,
        rights=("eks:ListClusters",),
        removal=("eks delete-cluster --name {name}", "eks wait cluster-deleted --name {name}"),
    ),
    of_type(
        SCALING_GROUP,
        name="autoscaling groups",
        names=("AutoScalingGroupName",),
        alive=scaling_groups_of,
        removal=(
            "autoscaling delete-auto-scaling-group --force-delete"
            " --auto-scaling-group-name {AutoScalingGroupName}",
        ),
    ),
)

ACCOUNT_KINDS = (
    of_type(
        INSTANCE_PROFILE,
        name="instance profiles",
        list=own_names(paginated_lister(INSTANCE_PROFILE), "InstanceProfileName"),
        rights=("iam:GetInstanceProfile",),
        names=("InstanceProfileName",),
        tags=profile_tags,
        before=profile_roles,
        removal=("iam delete-instance-profile --instance-profile-name {InstanceProfileName}",),
    ),
    of_type(
        ROLE,
        name="roles",
        list=own_names(paginated_lister(ROLE), "RoleName"),
        rights=("iam:ListRoleTags", "iam:ListAttachedRolePolicies", "iam:ListRolePolicies"),
        names=("RoleName",),
        tags=tags_by_call("iam", "list_role_tags", "RoleName", "RoleName"),
        before=role_rights,
        removal=("iam delete-role --role-name {RoleName}",),
    ),
    of_type(
        POLICY,
        name="policies",
        list=own_names(paginated_lister(POLICY, Scope="Local"), "PolicyName"),
        rights=("iam:ListPolicyTags", "iam:ListPolicyVersions"),
        names=("PolicyName",),
        tags=tags_by_call("iam", "list_policy_tags", "PolicyArn", "Arn"),
        before=older_versions,
        removal=("iam delete-policy --policy-arn {Arn}",),
    ),
    of_type(
        KEY_ALIAS,
        name="key aliases",
        names=("AliasName",),
        tags=no_tags,
        removal=("kms delete-alias --alias-name {AliasName}",),
    ),
    LeftoverKind(
        name="keys",
        id="KeyId",
        list=live_keys,
        rights=("tag:GetResources", "kms:DescribeKey"),
        removal=("kms schedule-key-deletion --key-id {KeyId}",),
    ),
    of_type(
        LOG_GROUP,
        name="log groups",
        names=("logGroupName",),
        tags=no_tags,
        removal=("logs delete-log-group --log-group-name {logGroupName}",),
    ),
    of_type(
        BUCKET,
        name="buckets",
        rights=("s3:ListBucketVersions",),
        names=("Name",),
        tags=no_tags,
        before=content,
        removal=("s3api delete-bucket --bucket {Name}",),
    ),
)
