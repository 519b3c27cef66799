"""Containers do not run as root."""

from clickhouse_byoc.policies.cel import Cel, Each, inherited_field
from clickhouse_byoc.policies.frameworks import ISOLATION, LEAST_PRIVILEGE
from clickhouse_byoc.policies.pods import AGENTS, WORKLOADS, except_agents, inherited_check
from clickhouse_byoc.policies.rule import Rule, Severity

RULE = Rule(
    name="kubernetes-non-root",
    severity=Severity.HIGH,
    summary="Containers do not run as root.",
    remedy="Set securityContext.runAsNonRoot to true in the pod or the container.",
    resource_types=WORKLOADS,
    frameworks=(
        *ISOLATION,
        *LEAST_PRIVILEGE,
    ),
    parameters=AGENTS,
    check=except_agents(inherited_check("runAsNonRoot", True, "can run as root.")),
    cel=Cel(
        each=Each.CONTAINER,
        holds=inherited_field("securityContext.runAsNonRoot", "false"),
    ),
)
