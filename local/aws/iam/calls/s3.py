"""S3: its actions have other names than its calls."""

from __future__ import annotations

from collections.abc import Iterator
from urllib.parse import unquote

from clickhouse_byoc.local.aws.iam.call_reading import Call
from clickhouse_byoc.local.aws.iam.calls.facts import Context, Facts, names
from clickhouse_byoc.local.aws.iam.calls.passing import pass_role
from clickhouse_byoc.local.aws.iam.evaluation import Ask

S3 = "s3.amazonaws.com"
BUCKET_ACTIONS = {
    "HeadBucket": "ListBucket",
    "ListObjects": "ListBucket",
    "ListObjectsV2": "ListBucket",
    "ListObjectVersions": "ListBucketVersions",
    "ListMultipartUploads": "ListBucketMultipartUploads",
    "GetBucketAccelerateConfiguration": "GetAccelerateConfiguration",
    "GetBucketCors": "GetBucketCORS",
    "GetBucketEncryption": "GetEncryptionConfiguration",
    "PutBucketEncryption": "PutEncryptionConfiguration",
    "DeleteBucketEncryption": "PutEncryptionConfiguration",
    "GetBucketLifecycle": "GetLifecycleConfiguration",
    "GetBucketLifecycleConfiguration": "GetLifecycleConfiguration",
    "PutBucketLifecycleConfiguration": "PutLifecycleConfiguration",
    "DeleteBucketLifecycle": "PutLifecycleConfiguration",
    "GetBucketReplication": "GetReplicationConfiguration",
    "PutBucketReplication": "PutReplicationConfiguration",
    "DeleteBucketReplication": "PutReplicationConfiguration",
    "GetObjectLockConfiguration": "GetBucketObjectLockConfiguration",
    "PutObjectLockConfiguration": "PutBucketObjectLockConfiguration",
    "GetPublicAccessBlock": "GetBucketPublicAccessBlock",
    "PutPublicAccessBlock": "PutBucketPublicAccessBlock",
    "DeletePublicAccessBlock": "PutBucketPublicAccessBlock",
    "DeleteBucketOwnershipControls": "PutBucketOwnershipControls",
    "DeleteBucketTagging": "PutBucketTagging",
}
SAME_NAME = names(
    "CreateBucket DeleteBucket DeleteBucketPolicy GetBucketAcl GetBucketLocation"
    " GetBucketLogging GetBucketOwnershipControls GetBucketPolicy GetBucketPolicyStatus"
    " GetBucketRequestPayment GetBucketTagging GetBucketVersioning GetBucketWebsite"
    " PutBucketLogging PutBucketOwnershipControls PutBucketPolicy PutBucketTagging"
    " PutBucketVersioning"
)
TAGGING_OPERATIONS = names("ListTagsForResource TagResource UntagResource")
"""Calls of S3 Control."""
OBJECT_ACTIONS = {
    "AbortMultipartUpload": "AbortMultipartUpload",
    "CompleteMultipartUpload": "PutObject",
    "CopyObject": "PutObject",
    "CreateMultipartUpload": "PutObject",
    "DeleteObject": "DeleteObject",
    "GetObject": "GetObject",
    "GetObjectTagging": "GetObjectTagging",
    "HeadObject": "GetObject",
    "ListParts": "ListMultipartUploadParts",
    "PutObject": "PutObject",
    "PutObjectTagging": "PutObjectTagging",
    "UploadPart": "PutObject",
    "UploadPartCopy": "PutObject",
}


def asks(call: Call, facts: Facts) -> Iterator[Ask]:
    if call.operation == "ListBuckets":
        yield Ask(action="s3:ListAllMyBuckets", resource="*")
        return
    if call.operation in TAGGING_OPERATIONS:
        yield tagging_ask(call, facts)
        return
    bucket = call.params["Bucket"]
    arn = f"arn:aws:s3:::{bucket}"
    owner = facts.bucket_account(bucket) or call.account
    context: Context = {"aws:ResourceAccount": owner, "s3:TlsVersion": "1.3"}
    if call.operation in OBJECT_ACTIONS:
        resource = f"{arn}/{call.params['Key']}"
        yield Ask(action=object_action(call), resource=resource, context=context)
        if source := call.params.get("CopySource"):
            original = f"arn:aws:s3:::{unquote(source.partition('?')[0]).lstrip('/')}"
            yield Ask(action="s3:GetObject", resource=original, context=context)
    elif call.operation == "DeleteObjects":
        for item in call.params["Delete"]["Objects"]:
            suffix = "Version" if item.get("VersionId") else ""
            yield Ask(
                action=f"s3:DeleteObject{suffix}", resource=f"{arn}/{item['Key']}", context=context
            )
    elif call.operation in SAME_NAME or call.operation in BUCKET_ACTIONS:
        name = BUCKET_ACTIONS.get(call.operation, call.operation)
        prefix = call.params.get("Prefix")
        listing = {"s3:prefix": prefix} if prefix is not None else {}
        yield Ask(action=f"s3:{name}", resource=arn, context=context | listing)
        if call.operation == "CreateBucket":
            yield from creation(call, arn, context)
        if call.operation == "PutBucketReplication":
            yield pass_role(call.params["ReplicationConfiguration"]["Role"], S3)
    else:
        raise LookupError(f"s3:{call.operation}")


def tagging_ask(call: Call, facts: Facts) -> Ask:
    arn = call.params["ResourceArn"]
    owner = facts.bucket_account(arn.rpartition(":")[2]) or call.account
    return Ask(action=f"s3:{call.operation}", resource=arn, context={"aws:ResourceAccount": owner})


def object_action(call: Call) -> str:
    name = OBJECT_ACTIONS[call.operation]
    versioned = call.params.get("VersionId") and name in ("GetObject", "DeleteObject")
    return f"s3:{name}Version" if versioned else f"s3:{name}"


def creation(call: Call, arn: str, context: Context) -> Iterator[Ask]:
    """Yields the permissions for the settings that CreateBucket applies."""
    lock = call.params.get("ObjectLockEnabledForBucket")
    wanted = {
        "s3:PutBucketObjectLockConfiguration": lock,
        "s3:PutBucketVersioning": lock,
        "s3:PutBucketOwnershipControls": call.params.get("ObjectOwnership"),
        "s3:PutBucketAcl": call.params.get("ACL") not in (None, "private"),
        "s3:TagResource": call.params.get("CreateBucketConfiguration", {}).get("Tags"),
    }
    for action, asked in wanted.items():
        if asked:
            yield Ask(action=action, resource=arn, context=context)
