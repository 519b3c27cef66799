"""The role that a customer creates for their own buckets."""

import pytest

from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.own_buckets import access_document

SCOPE = Scope(name="acme", region="us-east-1", account="111111111111")
KEY = "arn:aws:kms:us-east-1:111111111111:key/own"
READING = {"s3:GetObject", "s3:ListBucket", "s3:GetBucketLocation", "kms:Decrypt"}
WRITING = {"s3:PutObject", "s3:AbortMultipartUpload", "kms:GenerateDataKey"}


@pytest.mark.parametrize("write", [False, True])
def test_it_writes_only_on_request(write):
    document = access_document(SCOPE, [("logs", "2026/")], [KEY], write=write)
    actions = {action for each in document["Statement"] for action in each["Action"]}
    assert actions == READING | (WRITING if write else set())


def test_it_lists_only_its_folders():
    document = access_document(SCOPE, [("logs", "2026/"), ("whole", "")], [], write=False)
    objects, logs, _, whole, _ = document["Statement"]
    assert objects["Resource"] == ["arn:aws:s3:::logs/2026/*", "arn:aws:s3:::whole/*"]
    assert logs["Condition"] == {"StringLike": {"s3:prefix": ["2026/*"]}}
    assert "Condition" not in whole
