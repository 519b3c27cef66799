"""Pods have their own service account."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, field
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.pods import WORKLOADS, pod_spec
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    if (pod_spec(props).get("serviceAccountName") or "default") == "default":
        yield "The pod uses the default service account, which other pods share."


RULE = Rule(
    name="kubernetes-own-service-account",
    severity=Severity.MEDIUM,
    summary="Pods have their own service account.",
    remedy=("Set serviceAccountName to an account that only this workload uses."),
    resource_types=WORKLOADS,
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS EKS 1.5.0 4.1.5",
    ),
    check=check,
    cel=Cel(
        holds="!(" + field("variables.pod", "serviceAccountName", "''") + " in ['', 'default'])"
    ),
)
