"""How to find created resources of services other than EC2. They have unique names."""

from collections.abc import Iterator
from typing import Any

from clickhouse_byoc.components.aws.inventory import (
    BUCKET,
    CLUSTER,
    INSTANCE_PROFILE,
    KEY,
    KEY_ALIAS,
    LOG_GROUP,
    NODE_GROUP,
    POLICY,
    ROLE,
)
from clickhouse_byoc.infra.aws.listing import pairs
from clickhouse_byoc.infra.aws.pending.candidate import (
    Candidate,
    PendingKind,
    Place,
    Props,
    moment,
    own_tags,
    state_mapper,
)

EKS_LIFE = state_mapper(making=("creating", "pending"), failed=("failed", "create_failed"))
EKS_GONE = ("deleting",)
ACCESS_DENIED_CODES = ("AccessDenied", "AccessDeniedException")
DYING_KEYS = ("PendingDeletion", "PendingReplicaDeletion")


def by_eks_name(operation: str, key: str, **parts: str) -> Any:
    """`parts` maps arguments of the call to properties; the resource ID consists of them."""

    def look(place: Place, inputs: Props) -> Iterator[Candidate]:
        asked = {argument: inputs[prop] for argument, prop in parts.items()}
        found = getattr(place.client("eks"), operation)(**asked)[key]
        told = str(found.get("status") or "").lower()
        if told not in EKS_GONE:
            id_ = ":".join(asked.values())
            yield Candidate(
                id=id_,
                tags=pairs(found.get("tags")),
                life=EKS_LIFE(told),
                made_at=moment(found.get("createdAt")),
            )

    return look


def by_service_account(place: Place, inputs: Props) -> Iterator[Candidate]:
    eks, cluster = place.client("eks"), inputs["clusterName"]
    pages = eks.get_paginator("list_pod_identity_associations").paginate(
        clusterName=cluster, namespace=inputs["namespace"], serviceAccount=inputs["serviceAccount"]
    )
    for page in pages:
        for each in page["associations"]:
            number = each["associationId"]
            found = eks.describe_pod_identity_association(clusterName=cluster, associationId=number)
            yield Candidate(
                id=f"{cluster},{number}",
                also=(number,),
                tags=pairs(found["association"].get("tags")),
                made_at=moment(found["association"].get("createdAt")),
            )


def by_role_name(place: Place, inputs: Props) -> Iterator[Candidate]:
    role = place.client("iam").get_role(RoleName=inputs["name"])["Role"]
    tags, made_at = pairs(role.get("Tags")), moment(role["CreateDate"])
    yield Candidate(id=role["RoleName"], tags=tags, made_at=made_at)


def by_policy_name(place: Place, inputs: Props) -> Iterator[Candidate]:
    arn = f"{place.arn('iam')}policy{inputs.get('path') or '/'}{inputs['name']}"
    policy = place.client("iam").get_policy(PolicyArn=arn)["Policy"]
    yield Candidate(id=arn, tags=pairs(policy.get("Tags")), made_at=moment(policy["CreateDate"]))


def by_profile_name(place: Place, inputs: Props) -> Iterator[Candidate]:
    found = place.client("iam").get_instance_profile(InstanceProfileName=inputs["name"])
    profile = found["InstanceProfile"]
    tags, made_at = pairs(profile.get("Tags")), moment(profile["CreateDate"])
    yield Candidate(id=profile["InstanceProfileName"], tags=tags, made_at=made_at)


def by_issuer(place: Place, inputs: Props) -> Iterator[Candidate]:
    issuer = str(inputs["url"]).removeprefix("https://")
    arn = f"{place.arn('iam')}oidc-provider/{issuer}"
    found = place.client("iam").get_open_id_connect_provider(OpenIDConnectProviderArn=arn)
    yield Candidate(id=arn, tags=pairs(found.get("Tags")), made_at=moment(found["CreateDate"]))


def by_alias(place: Place, inputs: Props) -> Iterator[Candidate]:
    """An alias has no tags. It is ours if it refers to the expected key."""
    wanted = str(inputs["targetKeyId"]).rpartition("/")[2]
    for page in place.client("kms").get_paginator("list_aliases").paginate():
        for alias in page["Aliases"]:
            if alias["AliasName"] == inputs["name"]:
                target = str(alias.get("TargetKeyId"))
                stranger = "" if target == wanted else f"refers to another key, {target}"
                yield Candidate(id=alias["AliasName"], stranger=stranger)


def by_key_tags(place: Place, inputs: Props) -> Iterator[Candidate]:
    """KMS cannot filter by tag, so the tags of every key are read."""
    kms, wanted = place.client("kms"), own_tags(place, inputs)
    for page in kms.get_paginator("list_keys").paginate():
        for key in page["Keys"]:
            tags = key_tags(place, kms, key["KeyId"])
            if not wanted.items() <= tags.items():
                continue
            found = kms.describe_key(KeyId=key["KeyId"])["KeyMetadata"]
            if found["KeyState"] not in DYING_KEYS:
                yield Candidate(id=key["KeyId"], tags=tags, made_at=moment(found["CreationDate"]))


def key_tags(place: Place, kms: Any, key: str) -> dict[str, str]:
    """The operator's role can only see keys with the deployment's tag."""
    from botocore.exceptions import ClientError

    try:
        found = kms.list_resource_tags(KeyId=key)["Tags"]
    except ClientError as error:
        if place.by_role and error.response["Error"]["Code"] in ACCESS_DENIED_CODES:
            return {}
        raise
    return pairs(found)


def by_group(place: Place, inputs: Props) -> Iterator[Candidate]:
    logs, name = place.client("logs"), inputs["name"]
    for page in logs.get_paginator("describe_log_groups").paginate(logGroupNamePrefix=name):
        for group in page["logGroups"]:
            if group["logGroupName"] == name:
                arn = f"{place.arn('logs', place.region)}log-group:{name}"
                tags = logs.list_tags_for_resource(resourceArn=arn)["tags"]
                yield Candidate(id=name, tags=tags, made_at=moment(group["creationTime"]))


def by_bucket(place: Place, inputs: Props) -> Iterator[Candidate]:
    """Searches only in this account; AWS rejects the request if another account owns the bucket."""
    from botocore.exceptions import ClientError

    s3, name = place.client("s3"), inputs["bucket"]
    try:
        tags = s3.get_bucket_tagging(Bucket=name, ExpectedBucketOwner=place.account)["TagSet"]
    except ClientError as error:
        if error.response["Error"]["Code"] != "NoSuchTagSet":
            raise
        tags = []
    yield Candidate(id=name, tags=pairs(tags), in_use=bucket_usage(s3, name))


def bucket_usage(s3: Any, bucket: str) -> str:
    pages = s3.get_paginator("list_objects_v2").paginate(Bucket=bucket, MaxKeys=1)
    if any(page.get("Contents") for page in pages):
        return "contains objects"
    return (
        "contains object versions" if s3.get_bucket_versioning(Bucket=bucket).get("Status") else ""
    )


def by_share(place: Place, inputs: Props) -> Iterator[Candidate]:
    """An accepted share exists; the next `up` accepts a pending invitation."""
    arn = inputs["shareArn"]
    found = place.client("ram").get_resource_shares(
        resourceOwner="OTHER-ACCOUNTS", resourceShareArns=[arn]
    )["resourceShares"]
    for share in found:
        if share["status"] == "ACTIVE":
            yield Candidate(id=arn)


OTHER_KINDS = (
    PendingKind(
        type=LOG_GROUP.type,
        look=by_group,
        rights=("logs:DescribeLogGroups", "logs:ListTagsForResource"),
    ),
    PendingKind(
        type="aws:eks/accessEntry:AccessEntry",
        look=by_eks_name(
            "describe_access_entry",
            "accessEntry",
            clusterName="clusterName",
            principalArn="principalArn",
        ),
        rights=("eks:DescribeAccessEntry",),
    ),
    PendingKind(
        type="aws:eks/addon:Addon",
        look=by_eks_name(
            "describe_addon", "addon", clusterName="clusterName", addonName="addonName"
        ),
        rights=("eks:DescribeAddon",),
    ),
    PendingKind(
        type=CLUSTER.type,
        look=by_eks_name("describe_cluster", "cluster", name="name"),
        rights=("eks:DescribeCluster",),
    ),
    PendingKind(
        type=NODE_GROUP.type,
        look=by_eks_name(
            "describe_nodegroup",
            "nodegroup",
            clusterName="clusterName",
            nodegroupName="nodeGroupName",
        ),
        rights=("eks:DescribeNodegroup",),
    ),
    PendingKind(
        type="aws:eks/podIdentityAssociation:PodIdentityAssociation",
        look=by_service_account,
        rights=("eks:ListPodIdentityAssociations", "eks:DescribePodIdentityAssociation"),
    ),
    PendingKind(
        type=INSTANCE_PROFILE.type,
        look=by_profile_name,
        rights=("iam:GetInstanceProfile",),
    ),
    PendingKind(
        type="aws:iam/openIdConnectProvider:OpenIdConnectProvider",
        look=by_issuer,
        rights=("iam:GetOpenIDConnectProvider",),
    ),
    PendingKind(
        type=POLICY.type,
        look=by_policy_name,
        rights=("iam:GetPolicy",),
    ),
    PendingKind(
        type=ROLE.type,
        look=by_role_name,
        rights=("iam:GetRole",),
    ),
    PendingKind(
        type=KEY_ALIAS.type,
        look=by_alias,
        rights=("kms:ListAliases",),
    ),
    PendingKind(
        type=KEY.type,
        look=by_key_tags,
        rights=("kms:ListKeys", "kms:ListResourceTags", "kms:DescribeKey"),
    ),
    PendingKind(
        type="aws:ram/resourceShareAccepter:ResourceShareAccepter",
        look=by_share,
        rights=("ram:GetResourceShares",),
    ),
    PendingKind(
        type=BUCKET.type,
        look=by_bucket,
        rights=("s3:ListBucket", "s3:GetBucketTagging", "s3:GetBucketVersioning"),
    ),
)
