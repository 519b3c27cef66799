"""EC2 resources that can be left behind, in the order in which they can be deleted."""

from collections.abc import Iterator

from clickhouse_byoc.components.aws.inventory import (
    ADDRESS,
    ENDPOINT_SERVICE,
    FLOW_LOG,
    INSTANCE,
    INTERNET_GATEWAY,
    LAUNCH_TEMPLATE,
    NAT_GATEWAY,
    NETWORK_INTERFACE,
    ROUTE_TABLE,
    SECURITY_GROUP,
    SNAPSHOT,
    SUBNET,
    TRANSIT_ATTACHMENT,
    VOLUME,
    VPC,
    VPC_ENDPOINT,
    VPC_PEERING,
)
from clickhouse_byoc.infra.aws.clients import ClientOf
from clickhouse_byoc.infra.aws.orphans.kind import Raw, of_type, paginated_lister, state_is_not
from clickhouse_byoc.permissions.aws.names import Scope


def instances(client: ClientOf, scope: Scope) -> Iterator[Raw]:
    for reservation in paginated_lister(INSTANCE)(client, scope):
        yield from reservation["Instances"]


def is_live_instance(raw: Raw) -> bool:
    return raw["State"]["Name"] not in ("terminated", "shutting-down")


def own_group(raw: Raw) -> bool:
    """A VPC's default group is deleted with the VPC."""
    return bool(raw["GroupName"] != "default")


def own_table(raw: Raw) -> bool:
    """A VPC's main route table is deleted with the VPC."""
    return not any(association.get("Main") for association in raw["Associations"])


def is_live_peering(raw: Raw) -> bool:
    dead = ("deleted", "deleting", "rejected", "expired", "failed")
    return raw["Status"]["Code"] not in dead


def not_made_for_another(raw: Raw) -> bool:
    """Interfaces of load balancers, NAT gateways and endpoints are deleted with them."""
    return not raw.get("RequesterManaged") and raw.get("InterfaceType", "interface") == "interface"


def detachments(_: ClientOf, raw: Raw) -> Iterator[str]:
    for attachment in raw["Attachments"]:
        yield (
            f"ec2 detach-internet-gateway --internet-gateway-id {raw['InternetGatewayId']}"
            f" --vpc-id {attachment['VpcId']}"
        )


def disassociations(_: ClientOf, raw: Raw) -> Iterator[str]:
    for association in raw["Associations"]:
        yield (
            "ec2 disassociate-route-table --association-id"
            f" {association['RouteTableAssociationId']}"
        )


EC2_KINDS = (
    of_type(
        INSTANCE,
        name="instances",
        list=instances,
        alive=is_live_instance,
        removal=("ec2 terminate-instances --instance-ids {InstanceId}",),
    ),
    of_type(
        VPC_ENDPOINT,
        name="VPC endpoints",
        alive=state_is_not("State", "deleted", "deleting"),
        removal=("ec2 delete-vpc-endpoints --vpc-endpoint-ids {VpcEndpointId}",),
    ),
    of_type(
        ENDPOINT_SERVICE,
        name="endpoint services",
        alive=state_is_not("ServiceState", "deleted", "deleting"),
        removal=("ec2 delete-vpc-endpoint-service-configurations --service-ids {ServiceId}",),
    ),
    of_type(
        NAT_GATEWAY,
        name="NAT gateways",
        alive=state_is_not("State", "deleted", "deleting"),
        removal=("ec2 delete-nat-gateway --nat-gateway-id {NatGatewayId}",),
    ),
    of_type(
        ADDRESS,
        name="addresses",
        removal=("ec2 release-address --allocation-id {AllocationId}",),
    ),
    of_type(
        TRANSIT_ATTACHMENT,
        name="transit gateway attachments",
        alive=state_is_not("State", "deleted", "deleting", "rejected", "failed"),
        removal=(
            "ec2 delete-transit-gateway-vpc-attachment"
            " --transit-gateway-attachment-id {TransitGatewayAttachmentId}",
        ),
    ),
    of_type(
        VPC_PEERING,
        name="VPC peerings",
        alive=is_live_peering,
        removal=(
            "ec2 delete-vpc-peering-connection"
            " --vpc-peering-connection-id {VpcPeeringConnectionId}",
        ),
    ),
    of_type(
        NETWORK_INTERFACE,
        name="network interfaces",
        names=("Description",),
        alive=not_made_for_another,
        removal=("ec2 delete-network-interface --network-interface-id {NetworkInterfaceId}",),
    ),
    of_type(
        LAUNCH_TEMPLATE,
        name="launch templates",
        names=("LaunchTemplateName",),
        removal=("ec2 delete-launch-template --launch-template-id {LaunchTemplateId}",),
    ),
    of_type(
        VOLUME,
        name="volumes",
        alive=state_is_not("State", "deleted", "deleting"),
        removal=("ec2 delete-volume --volume-id {VolumeId}",),
    ),
    of_type(
        SNAPSHOT,
        name="snapshots",
        list=paginated_lister(SNAPSHOT, OwnerIds=["self"]),
        removal=("ec2 delete-snapshot --snapshot-id {SnapshotId}",),
    ),
    of_type(
        SECURITY_GROUP,
        name="security groups",
        names=("GroupName",),
        alive=own_group,
        removal=("ec2 delete-security-group --group-id {GroupId}",),
    ),
    of_type(
        FLOW_LOG,
        name="flow logs",
        removal=("ec2 delete-flow-logs --flow-log-ids {FlowLogId}",),
    ),
    of_type(
        ROUTE_TABLE,
        name="route tables",
        alive=own_table,
        before=disassociations,
        removal=("ec2 delete-route-table --route-table-id {RouteTableId}",),
    ),
    of_type(
        INTERNET_GATEWAY,
        name="internet gateways",
        before=detachments,
        removal=("ec2 delete-internet-gateway --internet-gateway-id {InternetGatewayId}",),
    ),
    of_type(
        SUBNET,
        name="subnets",
        removal=("ec2 delete-subnet --subnet-id {SubnetId}",),
    ),
    of_type(
        VPC,
        name="VPCs",
        removal=("ec2 delete-vpc --vpc-id {VpcId}",),
    ),
)
