"""Pod disruption budgets allow nodes to be drained."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import PATCHING
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    if at(props, "spec.maxUnavailable") in (0, "0", "0%"):
        yield "The budget allows no unavailable pods, so nodes cannot be drained or upgraded."
    if at(props, "spec.minAvailable") == "100%":
        yield (
            "The budget requires all pods to be available, so nodes cannot be drained or upgraded."
        )


RULE = Rule(
    name="byoc-budget-allows-drains",
    severity=Severity.MEDIUM,
    summary="Pod disruption budgets allow nodes to be drained.",
    remedy="Set maxUnavailable to 1, and remove minAvailable.",
    resource_types=("kubernetes:policy/v1:PodDisruptionBudget",),
    frameworks=(*PATCHING,),
    check=check,
)
