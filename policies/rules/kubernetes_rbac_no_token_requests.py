"""No role can create service account tokens, except in namespaces for sessions of people."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rbac import ROLES, grants_of
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    if at(props, "metadata.namespace") in parameters["sessionNamespaces"]:
        return
    for rule in grants_of(props):
        if rule.allows("serviceaccounts/token", "create"):
            yield "The role can create tokens for every service account."


RULE = Rule(
    name="kubernetes-rbac-no-token-requests",
    severity=Severity.HIGH,
    summary="No role can create service account tokens.",
    remedy=(
        "Remove create on serviceaccounts/token from the role's rules. A namespace that contains"
        " only accounts of time-limited sessions can be added to this rule's parameters."
    ),
    resource_types=ROLES,
    frameworks=(*LEAST_PRIVILEGE,),
    parameters={"sessionNamespaces": ["byoc-access"]},
    check=check,
)
