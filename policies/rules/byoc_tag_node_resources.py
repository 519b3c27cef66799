"""Launch templates tag their instances, volumes and network interfaces."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import LAUNCH_TEMPLATE
from clickhouse_byoc.policies.frameworks import INVENTORY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at
from clickhouse_byoc.policies.tagging import carries_tag

MADE = ("instance", "volume", "network-interface")


def check(props: Props) -> Iterator[str]:
    specifications = {
        block["resourceType"]: block.get("tags")
        for block in as_list(at(props, "tagSpecifications"))
    }
    for kind in MADE:
        if not carries_tag(specifications.get(kind)):
            yield (
                "The launch template does not set the tag clickhouse-byoc=true for the resource"
                f" type {kind}."
            )


RULE = Rule(
    name="byoc-tag-node-resources",
    severity=Severity.HIGH,
    summary="Launch templates tag their instances, volumes and network interfaces.",
    remedy=(
        "Pass tag_specifications for instance, volume and network-interface with the tag"
        " clickhouse-byoc=true."
    ),
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=(*INVENTORY,),
    check=check,
)
