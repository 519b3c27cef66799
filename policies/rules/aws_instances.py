"""Rules for EC2 instances, launch templates and volumes."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.aws_types import LAUNCH_TEMPLATE
from clickhouse_byoc.policies.frameworks import (
    AT_REST,
    CREDENTIALS,
    HARDENING,
    ISOLATION,
    NETWORK_LAYERS,
)
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import (
    as_list,
    at,
    each,
    forbid_value,
    is_on,
    require_off,
    require_on,
)

EBS_VOLUME_ENCRYPTED = Rule(
    name="aws-ebs-volume-encrypted",
    severity=Severity.HIGH,
    summary="EBS volumes are encrypted.",
    remedy="Set encrypted=True and kms_key_id.",
    resource_types=("aws:ebs/volume:Volume",),
    frameworks=(
        *AT_REST,
        "CIS AWS 3.0.0 2.2.1",
    ),
    check=require_on("encrypted", "The volume is not encrypted.", default=False),
)


def check_instance_imdsv2(props: Props) -> Iterator[str]:
    """By default, AWS allows both versions; a disabled metadata service needs neither."""
    off = at(props, "metadataOptions.httpEndpoint") == "disabled"
    if not off and at(props, "metadataOptions.httpTokens") != "required":
        yield "IMDSv1 is enabled, so a forged request can read the instance's credentials."


INSTANCE_IMDSV2 = Rule(
    name="aws-instance-imdsv2",
    severity=Severity.HIGH,
    summary="Instances require IMDSv2.",
    remedy='Set metadata_options={"http_tokens": "required"}.',
    resource_types=("aws:ec2/instance:Instance",),
    frameworks=(
        *HARDENING,
        "CIS AWS 3.0.0 5.6",
    ),
    check=check_instance_imdsv2,
)


INSTANCE_NO_PUBLIC_ADDRESS = Rule(
    name="aws-instance-no-public-address",
    severity=Severity.HIGH,
    summary="Instances have no public IP address.",
    remedy="Set associate_public_ip_address=False.",
    resource_types=("aws:ec2/instance:Instance",),
    frameworks=NETWORK_LAYERS,
    check=require_off(
        "associatePublicIpAddress", "The instance has a public IP address.", default=False
    ),
)


def check_launch_template_hop_limit(props: Props) -> Iterator[str]:
    """One hop reaches the node itself; a pod needs two."""
    hops = at(props, "metadataOptions.httpPutResponseHopLimit") or 1
    if hops > 1:
        yield f"The hop limit is {hops:g}, so every pod can assume the role of its node."


LAUNCH_TEMPLATE_HOP_LIMIT = Rule(
    name="aws-launch-template-hop-limit",
    severity=Severity.HIGH,
    summary="Pods cannot reach the metadata service of their node.",
    remedy="Set http_put_response_hop_limit to 1 in metadata_options.",
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=ISOLATION,
    check=check_launch_template_hop_limit,
)


def check_launch_template_imdsv2(props: Props) -> Iterator[str]:
    """By default, AWS allows both versions; a disabled metadata service needs neither."""
    off = at(props, "metadataOptions.httpEndpoint") == "disabled"
    if not off and at(props, "metadataOptions.httpTokens") != "required":
        yield "IMDSv1 is enabled, so a forged request can read the node's credentials."


LAUNCH_TEMPLATE_IMDSV2 = Rule(
    name="aws-launch-template-imdsv2",
    severity=Severity.HIGH,
    summary="Nodes require IMDSv2.",
    remedy='Set metadata_options={"http_tokens": "required"}.',
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=(
        *HARDENING,
        "CIS AWS 3.0.0 5.6",
    ),
    check=check_launch_template_imdsv2,
)


LAUNCH_TEMPLATE_NO_KEY = Rule(
    name="aws-launch-template-no-key",
    severity=Severity.MEDIUM,
    summary="Nodes have no SSH key.",
    remedy="Remove key_name; use Session Manager or kubectl debug instead.",
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=CREDENTIALS,
    check=forbid_value("keyName", "Anyone with the SSH key can log in to every node."),
)


def check_interface(interface: Mapping[str, Any]) -> Iterator[str]:
    if is_on(interface.get("associatePublicIpAddress")):
        yield "Nodes get a public IP address."


LAUNCH_TEMPLATE_NO_PUBLIC_ADDRESS = Rule(
    name="aws-launch-template-no-public-address",
    severity=Severity.HIGH,
    summary="Nodes have no public IP address.",
    remedy="Remove associate_public_ip_address from network_interfaces.",
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=(
        *NETWORK_LAYERS,
        "CIS EKS 1.5.0 5.4.3",
    ),
    check=each("networkInterfaces", check_interface),
)


def check_launch_template_volumes_encrypted(props: Props) -> Iterator[str]:
    mappings = as_list(at(props, "blockDeviceMappings"))
    if not mappings:
        yield "Node volumes use the settings of the image, which does not encrypt them."
    for mapping in mappings:
        if at(mapping, "ebs") and not is_on(at(mapping, "ebs.encrypted")):
            yield f"The volume {mapping['deviceName']} is not encrypted."


LAUNCH_TEMPLATE_VOLUMES_ENCRYPTED = Rule(
    name="aws-launch-template-volumes-encrypted",
    severity=Severity.HIGH,
    summary="Node volumes are encrypted.",
    remedy='Set ebs={"encrypted": True, "kms_key_id": ...} in block_device_mappings.',
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=(
        *AT_REST,
        "CIS AWS 3.0.0 2.2.1",
    ),
    check=check_launch_template_volumes_encrypted,
)
