"""Overrides operations of moto's EC2 with ours."""

from __future__ import annotations

from moto.ec2.responses import EC2Response

from clickhouse_byoc.local.aws.ec2.ebs_defaults import EbsDefaultKey
from clickhouse_byoc.local.aws.ec2.endpoint_services import EndpointServices
from clickhouse_byoc.local.aws.ec2.endpoints import EndpointChanges
from clickhouse_byoc.local.aws.ec2.launch_templates import LaunchTemplateTags
from clickhouse_byoc.local.aws.ec2.nat_gateways import NatGatewayDeletion
from clickhouse_byoc.local.aws.ec2.subnets import ZoneIds
from clickhouse_byoc.local.aws.ec2.transit_gateways import TransitGateways
from clickhouse_byoc.local.aws.ec2.vpc_deletion import DependencyChecks


class LocalEc2Response(
    DependencyChecks,
    EbsDefaultKey,
    EndpointServices,
    EndpointChanges,
    LaunchTemplateTags,
    NatGatewayDeletion,
    TransitGateways,
    ZoneIds,
    EC2Response,
):
    pass
