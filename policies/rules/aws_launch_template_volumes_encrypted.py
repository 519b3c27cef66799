"""Node volumes are encrypted."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import LAUNCH_TEMPLATE
from clickhouse_byoc.policies.frameworks import AT_REST
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at, is_on


def check(props: Props) -> Iterator[str]:
    mappings = as_list(at(props, "blockDeviceMappings"))
    if not mappings:
        yield "Node volumes use the settings of the image, which does not encrypt them."
    for mapping in mappings:
        if at(mapping, "ebs") and not is_on(at(mapping, "ebs.encrypted")):
            yield f"The volume {mapping['deviceName']} is not encrypted."


RULE = Rule(
    name="aws-launch-template-volumes-encrypted",
    severity=Severity.HIGH,
    summary="Node volumes are encrypted.",
    remedy='Set ebs={"encrypted": True, "kms_key_id": ...} in block_device_mappings.',
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=(
        *AT_REST,
        "CIS AWS 3.0.0 2.2.1",
    ),
    check=check,
)
