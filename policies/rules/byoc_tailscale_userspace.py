"""Tailscale runs in user space, without access to its node."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import WORKLOADS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.tailscale import per_agent


def check_agent(environment: Mapping[str, Any]) -> Iterator[str]:
    """The image runs in user space by default."""
    if environment.get("TS_USERSPACE", "true") != "true":
        yield "The Tailscale agent requires a network device on the node."


RULE = Rule(
    name="byoc-tailscale-userspace",
    severity=Severity.HIGH,
    summary="Tailscale runs in user space, without access to its node.",
    remedy='Set TS_USERSPACE to "true".',
    resource_types=WORKLOADS,
    frameworks=(*ISOLATION,),
    check=per_agent(check_agent),
)
