"""Attaches the VPC to a transit gateway that the deployment does not own."""

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_aws import ec2transitgateway, ram

from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.components.waiting import once
from clickhouse_byoc.permissions.aws.names import Scope


@dataclass(frozen=True, kw_only=True)
class HubTarget:
    transit_gateway_id: pulumi.Input[str]
    """The transit gateway to which the VPC is attached."""
    own_subnets: bool
    """Dedicated subnets for the attachment; by default it uses those of nodes and pods."""
    share_arn: str | None = None
    """RAM share that must be accepted before the transit gateway is visible."""
    accepter: pulumi.ProviderResource | None = None
    """Accepts the attachment in the transit gateway's account, if that does not happen
    automatically."""


@dataclass(frozen=True, kw_only=True)
class HubAttachmentArgs:
    scope: Scope
    tags: Tags
    vpc_id: pulumi.Input[str]
    subnet_ids: Mapping[str, pulumi.Input[str]]
    """There is one subnet for each zone."""
    target: HubTarget


class HubAttachment(pulumi.ComponentResource):
    """Accepts the share, attaches the VPC and accepts the attachment. Routes must wait for all
    three."""

    transit_gateway_id: pulumi.Output[str]
    """Available once the transit gateway can be a route target."""

    def __init__(
        self, name: str, args: HubAttachmentArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:HubAttachment", name, None, opts)
        child, target = pulumi.ResourceOptions(parent=self), args.target
        tags = args.tags.named(f"{args.scope.prefix}-hub")
        seen = pulumi.Output.from_input(target.transit_gateway_id)
        if target.share_arn is not None:
            share = ram.ResourceShareAccepter(
                f"{name}-share", share_arn=target.share_arn, opts=child
            )
            seen = once(seen, [share.id])
        attachment = ec2transitgateway.VpcAttachment(
            name,
            transit_gateway_id=seen,
            vpc_id=args.vpc_id,
            subnet_ids=list(args.subnet_ids.values()),
            dns_support="enable",
            tags=tags,
            opts=child,
        )
        ready = [attachment.id]
        if target.accepter is not None:
            accepted = ec2transitgateway.VpcAttachmentAccepter(
                f"{name}-accepted",
                transit_gateway_attachment_id=attachment.id,
                tags=tags,
                opts=pulumi.ResourceOptions(parent=self, provider=target.accepter),
            )
            ready.append(accepted.id)
        self.transit_gateway_id = once(seen, ready)
        self.register_outputs({"transit_gateway_id": self.transit_gateway_id})
