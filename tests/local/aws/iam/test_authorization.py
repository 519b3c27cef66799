"""What AWS lets a policy say about an action, and what the evaluator therefore leaves out."""

from __future__ import annotations

import pytest

from clickhouse_byoc.local.aws.iam.authorization import action, matching_actions, overlap
from clickhouse_byoc.local.aws.iam.calls.table import UnknownCallError, without_unsupported_keys
from clickhouse_byoc.local.aws.iam.evaluation import Ask

EC2 = "arn:aws:ec2:eu-central-1:111111111111:"
REGION = {"aws:RequestedRegion": "eu-central-1"}


def test_an_action_has_types_keys_and_dependent_actions() -> None:
    found = action("EC2:createvpcendpoint")
    assert found is not None
    assert {kind.name for kind in found.types if kind.required} == {"vpc", "vpc-endpoint"}
    assert found.knows("aws:RequestTag/team", f"{EC2}vpc-endpoint/*")
    assert not found.knows("aws:RequestTag/team", f"{EC2}vpc/vpc-1")
    assert "route53:AssociateVPCWithHostedZone" in found.needs


def test_a_wildcard_means_every_action_that_fits() -> None:
    names = {found.name for found in matching_actions("s3:GetBucketP*")}
    assert names == {
        "s3:GetBucketPolicy",
        "s3:GetBucketPolicyStatus",
        "s3:GetBucketPublicAccessBlock",
    }


def test_without_resource_types_only_everything_is_asked_for() -> None:
    table = f"{EC2}transit-gateway-route-table/tgw-rtb-1"
    seen = without_unsupported_keys(
        Ask(action="ec2:GetTransitGatewayRouteTableAssociations", resource=table)
    )
    assert seen.resource == "*"


def test_condition_keys_that_an_action_lacks_are_not_in_the_request() -> None:
    tagged = {"aws:RequestTag/team": "data", "aws:ResourceTag/team": "data"} | REGION
    deleted = without_unsupported_keys(
        Ask(action="ec2:DeleteVpc", resource=f"{EC2}vpc/1", context=tagged)
    )
    assert deleted.context == {"aws:ResourceTag/team": "data"} | REGION
    listed = Ask(
        action="s3:ListBucketMultipartUploads",
        resource="arn:aws:s3:::data",
        context={"s3:prefix": "a"},
    )
    assert without_unsupported_keys(listed).context == {}


UNASKED = {
    "an action that AWS does not have": ("ec2:DeleteVpcs", f"{EC2}vpc/1"),
    "a resource of another type": ("ec2:DeleteVpc", f"{EC2}subnet/1"),
    "an object, where buckets are meant": ("s3:ListBucket", "arn:aws:s3:::data/key"),
}


@pytest.mark.parametrize(("name", "resource"), UNASKED.values(), ids=UNASKED.keys())
def test_what_aws_never_asks_is_an_error_of_the_local_aws(name: str, resource: str) -> None:
    with pytest.raises(UnknownCallError):
        without_unsupported_keys(Ask(action=name, resource=resource))


PATTERNS = {
    "the same text": ("a/b", "a/b", True),
    "one wildcard": ("a/*", "a/b", True),
    "wildcards on both sides": ("a/*/c", "a/b/*", True),
    "wildcards that never meet": ("a/*", "b/*", False),
    "a wildcard for nothing": ("a*", "a", True),
    "one character": ("a?c", "abc", True),
    "text that is too long": ("abc", "ab", False),
}


@pytest.mark.parametrize(("one", "other", "meet"), PATTERNS.values(), ids=PATTERNS.keys())
def test_patterns_that_can_mean_the_same(one: str, other: str, meet: bool) -> None:
    assert overlap(one, other) is meet
    assert overlap(other, one) is meet
