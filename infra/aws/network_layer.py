"""The network layer of a deployment, created from its configuration."""

from datetime import timedelta

import pulumi
import pulumi_aws

from clickhouse_byoc.components.aws.access import Access
from clickhouse_byoc.components.aws.encryption import Encryption
from clickhouse_byoc.components.aws.flow_logs import FlowLogTarget
from clickhouse_byoc.components.aws.hub import HubTarget
from clickhouse_byoc.components.aws.key_policies import KeyPurpose
from clickhouse_byoc.components.aws.network import Network, NetworkArgs
from clickhouse_byoc.components.aws.own_network import OwnNetwork, OwnNetworkArgs
from clickhouse_byoc.components.aws.peering import SERVICE_PORTS, PeerSide, PeerVpc
from clickhouse_byoc.contract.destinations import PortRange
from clickhouse_byoc.contract.ports import MYSQL_TLS_PORT
from clickhouse_byoc.infra.aws import scope
from clickhouse_byoc.infra.aws.clients import SESSION_NAME
from clickhouse_byoc.infra.config.aws.egress import Egress, HubSubnets, needs_public_subnets
from clickhouse_byoc.infra.config.aws.network import FlowLogTraffic
from clickhouse_byoc.infra.config.aws.peering import AccepterConfig, PeeringConfig
from clickhouse_byoc.infra.config.destinations import destinations_in
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.nesting import nested_name


def create_network(
    config: AwsStackConfig, flow_logs: FlowLogTarget | None, opts: pulumi.ResourceOptions
) -> Network | OwnNetwork:
    network = config.network
    if network.vpc is not None:
        return OwnNetwork(
            nested_name("network", opts),
            OwnNetworkArgs(
                vpc_id=network.vpc.id,
                private_subnet_ids=network.vpc.private_subnets,
                public_subnet_ids=network.vpc.public_subnets,
            ),
            opts,
        )
    return Network(
        nested_name("network", opts),
        NetworkArgs(
            scope=scope.scope(config),
            tags=scope.tags(config),
            cidr=network.cidr,
            zones=network.zones,
            nat_zones=nat_zones(config),
            hub=hub(config, opts),
            public_subnets=needs_public_subnets(config),
            tags_default_group=config.access.role_arn is None,
            interface_endpoints=tuple(e.value for e in network.interface_endpoints),
            flow_logs=flow_logs,
            peers=tuple(peer(config, peering, opts) for peering in config.peering),
            service_ports=(*SERVICE_PORTS, *([MYSQL_TLS_PORT] if config.endpoints.mysql else [])),
        ),
        opts,
    )


def nat_zones(config: AwsStackConfig) -> tuple[str, ...]:
    zones = {
        Egress.NAT_PER_ZONE: config.network.zones,
        Egress.SINGLE_NAT: config.network.zones[:1],
    }
    return zones.get(config.network.egress, ())


def hub(config: AwsStackConfig, opts: pulumi.ResourceOptions) -> HubTarget | None:
    wanted = config.network.hub
    if wanted is None or config.network.egress is not Egress.HUB:
        return None
    role_arn = wanted.accepter_role_arn
    return HubTarget(
        transit_gateway_id=wanted.transit_gateway_id,
        own_subnets=wanted.subnets is HubSubnets.DEDICATED,
        share_arn=wanted.accept_share_arn,
        accepter=other_account("hub", role_arn, config.region, opts) if role_arn else None,
    )


def flow_log_target(
    config: AwsStackConfig, access: Access, encryption: Encryption
) -> FlowLogTarget | None:
    traffic = config.network.flow_logs
    if traffic is FlowLogTraffic.NONE:
        return None
    return FlowLogTarget(
        traffic=traffic.value.upper(),
        retention=timedelta(days=config.retention.flow_log_days),
        role_arn=access.role_arns["flow-logs"],
        key_arn=encryption.key_arns[KeyPurpose.LOGS],
    )


def peer(config: AwsStackConfig, peering: PeeringConfig, opts: pulumi.ResourceOptions) -> PeerVpc:
    region = peering.region or config.region
    inside = destinations_in(peering.cidrs, config)
    ports = tuple(dict.fromkeys(ports for each in inside for ports in each.ports))
    accepter = peering.accepter
    return PeerVpc(
        name=peering.name,
        vpc_id=peering.vpc_id,
        account=peering.account or config.account,
        region=region,
        cidrs=peering.cidrs,
        side=peer_side(peering.name, accepter, region, ports, opts) if accepter else None,
    )


def peer_side(
    name: str,
    accepter: AccepterConfig,
    region: str,
    source_ports: tuple[PortRange, ...],
    opts: pulumi.ResourceOptions,
) -> PeerSide:
    return PeerSide(
        provider=other_account(f"peer-{name}", accepter.role_arn, region, opts),
        route_table_ids=accepter.route_table_ids,
        security_group_ids=accepter.security_group_ids,
        dns_resolution=accepter.dns_resolution,
        source_security_group_ids=tuple(dict.fromkeys(accepter.source_security_group_ids)),
        source_ports=source_ports,
    )


def other_account(
    name: str, role_arn: str, region: str, opts: pulumi.ResourceOptions
) -> pulumi_aws.Provider:
    """Uses a role in the peer's account with the caller's credentials. The operator's role needs
    no additional permissions this way."""
    return pulumi_aws.Provider(
        nested_name(f"aws-{name}", opts),
        region=region,
        allowed_account_ids=[role_arn.split(":")[4]],
        assume_roles=[
            pulumi_aws.ProviderAssumeRoleArgs(role_arn=role_arn, session_name=SESSION_NAME)
        ],
        opts=pulumi.ResourceOptions(parent=opts.parent),
    )
