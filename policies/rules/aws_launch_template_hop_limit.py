"""Pods cannot reach the metadata service of their node."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import LAUNCH_TEMPLATE
from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    """One hop reaches the node itself; a pod needs two."""
    hops = at(props, "metadataOptions.httpPutResponseHopLimit") or 1
    if hops > 1:
        yield f"The hop limit is {hops:g}, so every pod can assume the role of its node."


RULE = Rule(
    name="aws-launch-template-hop-limit",
    severity=Severity.HIGH,
    summary="Pods cannot reach the metadata service of their node.",
    remedy="Set http_put_response_hop_limit to 1 in metadata_options.",
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=(*ISOLATION,),
    check=check,
)
