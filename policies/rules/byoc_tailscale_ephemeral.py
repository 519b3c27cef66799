"""Tailscale nodes are ephemeral."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.frameworks import THIRD_PARTY
from clickhouse_byoc.policies.pods import WORKLOADS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.tailscale import per_agent


def check_agent(environment: Mapping[str, Any]) -> Iterator[str]:
    """By default, the image stores its identity in the Secret "tailscale"."""
    if environment.get("TS_STATE_DIR") != "mem:" or environment.get("TS_KUBE_SECRET"):
        yield ("The Tailscale agent stores its identity, so deleted pods remain in the tailnet.")


RULE = Rule(
    name="byoc-tailscale-ephemeral",
    severity=Severity.LOW,
    summary="Tailscale nodes are ephemeral.",
    remedy=('Use an ephemeral auth key, and set TS_KUBE_SECRET to "" and TS_STATE_DIR to "mem:".'),
    resource_types=WORKLOADS,
    frameworks=(*THIRD_PARTY,),
    check=per_agent(check_agent),
)
