"""Tailscale nodes have a tag, which access rules refer to."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.frameworks import THIRD_PARTY
from clickhouse_byoc.policies.pods import WORKLOADS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.tailscale import per_agent


def check_agent(environment: Mapping[str, Any]) -> Iterator[str]:
    if "--advertise-tags=tag:" not in environment.get("TS_EXTRA_ARGS", ""):
        yield (
            "The Tailscale agent has no tag, so it joins as a user's device with that user's"
            " permissions."
        )


RULE = Rule(
    name="byoc-tailscale-tagged",
    severity=Severity.HIGH,
    summary="Tailscale nodes have a tag, which access rules refer to.",
    remedy="Add --advertise-tags=tag:clickhouse-byoc to TS_EXTRA_ARGS.",
    resource_types=WORKLOADS,
    frameworks=(*THIRD_PARTY,),
    check=per_agent(check_agent),
)
