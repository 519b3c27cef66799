"""Nothing runs in the default namespace."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import WORKLOADS, namespace
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    if namespace(props) == "default":
        yield (
            "The workload runs in the default namespace, where pods are not isolated from"
            " each other."
        )


RULE = Rule(
    name="kubernetes-not-default-namespace",
    severity=Severity.MEDIUM,
    summary="Nothing runs in the default namespace.",
    remedy="Set metadata.namespace to another namespace.",
    resource_types=WORKLOADS,
    frameworks=(
        *ISOLATION,
        "CIS EKS 1.5.0 4.5.3",
    ),
    check=check,
)
