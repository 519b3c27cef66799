"""The Tailscale auth key comes from a Secret."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.frameworks import SECRETS
from clickhouse_byoc.policies.pods import WORKLOADS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.tailscale import per_agent


def check_agent(environment: Mapping[str, Any]) -> Iterator[str]:
    """An agent that uses workload identity has no key."""
    key = environment.get("TS_AUTHKEY", {})
    if isinstance(key, str):
        yield ("The manifest contains the auth key, so anyone who can read pods can read the key.")


RULE = Rule(
    name="byoc-tailscale-key-from-secret",
    severity=Severity.CRITICAL,
    summary="The Tailscale auth key comes from a Secret.",
    remedy="Set TS_AUTHKEY with valueFrom.secretKeyRef.",
    resource_types=WORKLOADS,
    frameworks=(*SECRETS,),
    check=per_agent(check_agent),
)
