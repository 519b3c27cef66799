"""Every StatefulSet has a pod disruption budget."""

from collections.abc import Iterator
from functools import cache

from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.pods import STATEFUL_SET, namespace, pod_labels
from clickhouse_byoc.policies.rule import Finding, Severity, Stack, StackRule
from clickhouse_byoc.policies.searching import Groups, Selectors
from clickhouse_byoc.policies.shapes import at

BUDGET = "kubernetes:policy/v1:PodDisruptionBudget"


def check(stack: Stack) -> Iterator[Finding]:
    budgets = Groups(stack.all(BUDGET), lambda budget: namespace(budget.props))
    selectors = cache(
        lambda space: Selectors(at(budget.props, "spec.selector") for budget in budgets.find(space))
    )
    for workload in stack.all(STATEFUL_SET):
        if not selectors(namespace(workload.props)).any_selects(pod_labels(workload.props)):
            yield (
                workload,
                (
                    "No pod disruption budget selects the pods, so draining nodes can evict all of"
                    " them at once."
                ),
            )


RULE = StackRule(
    name="byoc-stateful-set-budget",
    severity=Severity.HIGH,
    summary="Every StatefulSet has a pod disruption budget.",
    remedy=(
        "Add a PodDisruptionBudget with maxUnavailable: 1 and a selector that matches the pods."
    ),
    resource_types=("kubernetes:apps/v1:StatefulSet",),
    frameworks=(*AVAILABILITY,),
    check=check,
)
