"""Rights that AWS asks for beside those of the call itself."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest
from botocore.exceptions import ClientError

from tests.local.aws.cloud import CUSTOMER, REGION, Key, LocalAws
from tests.local.aws.eks_world import EksWorld
from tests.local.aws.iam.control import control

ROLE = f"arn:aws:iam::{CUSTOMER}:role/watched"


@pytest.fixture(scope="module")
def watched(aws: LocalAws) -> Key:
    """A role whose calls are written down, and all go on."""
    trust = {"Effect": "Allow", "Principal": {"AWS": CUSTOMER}, "Action": "sts:AssumeRole"}
    aws.client("iam").create_role(
        RoleName="watched", AssumeRolePolicyDocument=json.dumps({"Statement": [trust]})
    )
    return aws.assume(ROLE, aws.user_key("watcher"))


@pytest.fixture(autouse=True)
def observed(aws: LocalAws, watched: Key) -> Iterator[None]:
    control(aws, "enforcement", "PUT", {"principals": [ROLE], "refuse": False})
    control(aws, "trace", "DELETE")
    yield
    control(aws, "enforcement", "PUT", {"principals": []})


def asks(aws: LocalAws, operation: str) -> dict[str, list[dict[str, Any]]]:
    """By action, of the last call of this name."""
    call = [call for call in control(aws, "trace") if call["operation"] == operation][-1]
    found: dict[str, list[dict[str, Any]]] = {}
    for decided in call["decided"]:
        found.setdefault(decided["ask"]["action"], []).append(decided["ask"])
    return found


def kinds(asked: list[dict[str, Any]]) -> set[str]:
    return {ask["resource"].split(":", 5)[5].partition("/")[0] for ask in asked}


def test_an_address_is_disassociated_by_its_association(
    aws: LocalAws, world: EksWorld, watched: Key
) -> None:
    ec2 = aws.client("ec2", key=watched)
    ec2.disassociate_address(AssociationId=nat_gateway(ec2, world)[1])
    asked = asks(aws, "DisassociateAddress")["ec2:DisassociateAddress"]
    assert kinds(asked) == {"elastic-ip", "network-interface"}


def nat_gateway(ec2: Any, world: EksWorld) -> tuple[str, str]:
    """With the association of its address."""
    address = ec2.allocate_address(Domain="vpc")["AllocationId"]
    made = ec2.create_nat_gateway(AllocationId=address, SubnetId=world.subnets[0])["NatGateway"]
    held = ec2.describe_addresses(AllocationIds=[address])["Addresses"][0]["AssociationId"]
    return made["NatGatewayId"], held


def test_the_address_of_a_deleted_gateway_is_still_known_by_its_association(
    aws: LocalAws, world: EksWorld, watched: Key
) -> None:
    """The official provider deletes a gateway, and then disassociates what it remembers."""
    ec2 = aws.client("ec2", key=watched)
    gateway, held = nat_gateway(ec2, world)
    ec2.delete_nat_gateway(NatGatewayId=gateway)
    with pytest.raises(ClientError, match="InvalidAssociationID"):
        ec2.disassociate_address(AssociationId=held)
    asked = asks(aws, "DisassociateAddress")["ec2:DisassociateAddress"]
    assert any(":elastic-ip/eipalloc-" in ask["resource"] for ask in asked)


def test_an_association_that_nobody_knows_takes_the_right_all_the_same(
    aws: LocalAws, watched: Key
) -> None:
    with pytest.raises(ClientError, match="InvalidAssociationID"):
        aws.client("ec2", key=watched).disassociate_address(AssociationId="eipassoc-0")
    asked = asks(aws, "DisassociateAddress")["ec2:DisassociateAddress"]
    assert {ask["resource"].rpartition("/")[2] for ask in asked} == {"*"}


def test_private_names_of_an_endpoint_take_a_right_on_their_zone(
    aws: LocalAws, world: EksWorld, watched: Key
) -> None:
    given = {"VpcId": world.vpc, "ServiceName": "com.amazonaws.eu-central-1.sts"}
    ec2 = aws.client("ec2", key=watched)
    ec2.create_vpc_endpoint(**given, VpcEndpointType="Interface", PrivateDnsEnabled=True)
    assert "route53:AssociateVPCWithHostedZone" in asks(aws, "CreateVpcEndpoint")


def test_a_service_gets_its_role_once(aws: LocalAws, world: EksWorld, watched: Key) -> None:
    eks = aws.client("eks", key=watched)
    world.create_cluster(eks)
    (made,) = asks(aws, "CreateCluster")["iam:CreateServiceLinkedRole"]
    assert made["context"]["iam:AWSServiceName"] == "eks.amazonaws.com"
    world.create_cluster(eks)
    assert "iam:CreateServiceLinkedRole" not in asks(aws, "CreateCluster")


def test_eks_makes_grants_that_are_not_marked_as_those_of_an_aws_resource(
    aws: LocalAws, world: EksWorld, watched: Key
) -> None:
    key = aws.client("kms").create_key()["KeyMetadata"]["Arn"]
    encryption = [{"resources": ["secrets"], "provider": {"keyArn": key}}]
    world.create_cluster(aws.client("eks", key=watched), encryptionConfig=encryption)
    (grant,) = asks(aws, "CreateCluster")["kms:CreateGrant"]
    assert grant["resource"] == key
    assert "kms:GrantIsForAWSResource" not in grant["context"]


def test_a_node_group_takes_the_rights_to_start_its_machines_with_their_tags(
    aws: LocalAws, world: EksWorld, watched: Key
) -> None:
    tags = [{"Key": "team", "Value": "data"}]
    launched = [{"ResourceType": kind, "Tags": tags} for kind in ("instance", "volume")]
    template = aws.client("ec2").create_launch_template(
        LaunchTemplateName="watched", LaunchTemplateData={"TagSpecifications": launched}
    )["LaunchTemplate"]
    cluster = world.create_cluster()["name"]
    aws.client("eks", key=watched).create_nodegroup(
        clusterName=cluster,
        nodegroupName="nodes",
        subnets=world.subnets,
        nodeRole=world.create_role(),
        launchTemplate={"id": template["LaunchTemplateId"], "version": "1"},
    )
    asked = asks(aws, "CreateNodegroup")
    assert kinds(asked["ec2:RunInstances"]) == {
        *("image", "instance", "launch-template", "network-interface"),
        *("security-group", "subnet", "volume"),
    }
    assert kinds(asked["ec2:CreateTags"]) == {"instance", "volume"}
    assert {ask["context"]["ec2:CreateAction"] for ask in asked["ec2:CreateTags"]} == {
        "RunInstances"
    }


def test_who_one_is_can_be_asked_without_a_name(aws: LocalAws, watched: Key) -> None:
    aws.client("iam", key=watched).get_user()
    assert kinds(asks(aws, "GetUser")["iam:GetUser"]) == {"user"}


def test_tags_of_a_new_bucket_need_the_right_to_tag(aws: LocalAws, watched: Key) -> None:
    settings = {"LocationConstraint": REGION, "Tags": [{"Key": "team", "Value": "data"}]}
    aws.client("s3", key=watched).create_bucket(Bucket="born", CreateBucketConfiguration=settings)
    assert asks(aws, "CreateBucket").keys() == {"s3:CreateBucket", "s3:TagResource"}
