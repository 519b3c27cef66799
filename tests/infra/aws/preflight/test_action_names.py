"""Actions in words, as names of checks."""

import pytest

from clickhouse_byoc.infra.aws.preflight.action_names import in_words
from clickhouse_byoc.infra.aws.preflight.rights import GROUPS
from clickhouse_byoc.permissions.aws.operator import OPERATOR_ROWS

NAMES = {
    "eks:CreateCluster": "Create EKS cluster",
    "ec2:CreateVpc": "Create EC2 VPC",
    "ec2:AuthorizeSecurityGroupIngress": "Authorize EC2 security group ingress",
    "s3:PutBucketCORS": "Put S3 bucket CORS",
    "ec2:DescribeVpcs": "Describe EC2 VPCs",
}


@pytest.mark.parametrize(("action", "name"), NAMES.items())
def test_an_action_in_words(action: str, name: str) -> None:
    assert in_words(action) == name


def test_each_permission_of_the_operator_has_a_name_and_a_group() -> None:
    actions = {row.action for row in OPERATOR_ROWS}
    assert len({in_words(action) for action in actions}) == len(actions)
    assert {row.component for row in OPERATOR_ROWS} == set(GROUPS)
