"""Answers of AWS that the official provider depends on."""

from __future__ import annotations

import pytest
from botocore.exceptions import ClientError

from tests.local.aws.cloud import REGION, LocalAws
from tests.local.aws.eks_world import EksWorld


def test_a_bucket_has_the_tags_that_it_was_created_with(aws: LocalAws) -> None:
    s3, tags = aws.client("s3"), [{"Key": "team", "Value": "data"}]
    s3.create_bucket(
        Bucket="tagged", CreateBucketConfiguration={"LocationConstraint": REGION, "Tags": tags}
    )
    assert s3.get_bucket_tagging(Bucket="tagged")["TagSet"] == tags


def test_a_key_reports_its_rotation_period(aws: LocalAws) -> None:
    kms = aws.client("kms")
    key = kms.create_key()["KeyMetadata"]["KeyId"]
    assert "RotationPeriodInDays" not in kms.get_key_rotation_status(KeyId=key)
    kms.enable_key_rotation(KeyId=key)
    assert kms.get_key_rotation_status(KeyId=key)["RotationPeriodInDays"] == 365
    kms.enable_key_rotation(KeyId=key, RotationPeriodInDays=2560)
    with pytest.raises(ClientError, match="ValidationException"):
        kms.enable_key_rotation(KeyId=key, RotationPeriodInDays=2561)
    assert kms.get_key_rotation_status(KeyId=key)["RotationPeriodInDays"] == 2560


def test_an_attachment_propagates_routes_and_stays_visible_when_deleted(
    aws: LocalAws, world: EksWorld
) -> None:
    ec2 = aws.client("ec2")
    gateway = ec2.create_transit_gateway()["TransitGateway"]
    id_ = ec2.create_transit_gateway_vpc_attachment(
        TransitGatewayId=gateway["TransitGatewayId"], VpcId=world.vpc, SubnetIds=world.subnets
    )["TransitGatewayVpcAttachment"]["TransitGatewayAttachmentId"]
    [propagation] = ec2.get_transit_gateway_route_table_propagations(
        TransitGatewayRouteTableId=gateway["Options"]["PropagationDefaultRouteTableId"]
    )["TransitGatewayRouteTablePropagations"]
    assert propagation["TransitGatewayAttachmentId"] == id_
    ec2.delete_transit_gateway_vpc_attachment(TransitGatewayAttachmentId=id_)
    found = ec2.describe_transit_gateway_vpc_attachments(TransitGatewayAttachmentIds=[id_])
    assert [each["State"] for each in found["TransitGatewayVpcAttachments"]] == ["deleted"]
