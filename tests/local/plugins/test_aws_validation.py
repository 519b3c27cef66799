"""Inputs that the official AWS plugin refuses in a preview, by a trial with provider 5.100."""

from __future__ import annotations

import pytest

from clickhouse_byoc.local.plugins.aws.table import TYPES
from clickhouse_byoc.local.plugins.aws.validation import RULES, validation_failures
from clickhouse_byoc.local.plugins.schema import Schema
from clickhouse_byoc.local.plugins.values import UNKNOWN

WRONG = {
    "log retention": ("aws:cloudwatch/logGroup:LogGroup", {"retentionInDays": 31}),
    "hop limit": (
        "aws:ec2/launchTemplate:LaunchTemplate",
        {"metadataOptions": {"httpPutResponseHopLimit": 100}},
    ),
    "role name": ("aws:iam/role:Role", {"name": "r" * 70}),
    "key deletion": ("aws:kms/key:Key", {"deletionWindowInDays": 5}),
    "size of the VPC": ("aws:ec2/vpc:Vpc", {"cidrBlock": "10.0.0.0/8"}),
    "role session": ("aws:iam/role:Role", {"maxSessionDuration": 600}),
    "key rotation": ("aws:kms/key:Key", {"rotationPeriodInDays": 30}),
    "flow log interval": ("aws:ec2/flowLog:FlowLog", {"maxAggregationInterval": 300}),
    "host bits": ("aws:ec2/subnet:Subnet", {"cidrBlock": "10.0.0.1/24"}),
    "prefix in a rule": (
        "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
        {"cidrIpv4": "10.0.0.0/33"},
    ),
    "capacity type": ("aws:eks/nodeGroup:NodeGroup", {"capacityType": "CHEAP"}),
    "AMI type": ("aws:eks/nodeGroup:NodeGroup", {"amiType": "AL2023"}),
    "endpoint type": ("aws:ec2/vpcEndpoint:VpcEndpoint", {"vpcEndpointType": "Private"}),
    "versioning": (
        "aws:s3/bucketVersioning:BucketVersioning",
        {"versioningConfiguration": {"status": "On"}},
    ),
    "conflict mode": ("aws:eks/addon:Addon", {"resolveConflictsOnCreate": "PRESERVE"}),
    "cluster name": ("aws:eks/cluster:Cluster", {"name": "my cluster"}),
    "alias": ("aws:kms/alias:Alias", {"name": "data"}),
    "access entry": ("aws:eks/accessEntry:AccessEntry", {"principalArn": "admin"}),
    "policy": ("aws:iam/policy:Policy", {"policy": "allow all"}),
    "former name of the type": (
        "aws:s3/bucketVersioningV2:BucketVersioningV2",
        {"versioningConfiguration": {"status": "On"}},
    ),
}


@pytest.mark.parametrize(("type_", "inputs"), WRONG.values(), ids=WRONG.keys())
def test_a_wrong_input_is_refused_by_its_path(type_: str, inputs: dict[str, object]) -> None:
    (failure,) = validation_failures(type_, inputs)
    assert failure.property.split(".")[0] in inputs
    assert failure.reason.startswith(("must ", "has ", "may "))


def test_values_that_are_not_known_yet_are_not_judged() -> None:
    given = {"principalArn": UNKNOWN, "clusterName": UNKNOWN}
    assert list(validation_failures("aws:eks/accessEntry:AccessEntry", given)) == []


def test_each_item_of_a_list_is_judged() -> None:
    taints = [{"key": "a", "effect": "NO_SCHEDULE"}, {"key": "k" * 64, "effect": "NO_SCHEDULE"}]
    (failure,) = validation_failures("aws:eks/nodeGroup:NodeGroup", {"taints": taints})
    assert failure.property == "taints[1].key"


PATHS = [(type_, path) for type_, rules in RULES.items() for path in rules]


@pytest.mark.parametrize(("type_", "path"), PATHS)
def test_every_rule_is_about_a_property_that_can_be_set(type_: str, path: str) -> None:
    schema: Schema | None = TYPES[type_].schema
    for name in path.split("."):
        assert schema is not None
        assert not schema[name].read_only
        schema = schema[name].fields


@pytest.mark.parametrize(("type_", "path"), PATHS)
def test_every_rule_refuses_something(type_: str, path: str) -> None:
    """Enumerations are read from the models of the services, so their names must exist there."""
    check = RULES[type_][path]
    try:
        assert check("x" * 9000)
    except TypeError:  # for numbers alone
        assert check(-99)
