"""Servers have a readiness probe."""

from clickhouse_byoc.policies.cel import Cel, Each
from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.pods import SERVICES, main_containers
from clickhouse_byoc.policies.rule import Rule, Severity

RULE = Rule(
    name="kubernetes-readiness-probe",
    severity=Severity.MEDIUM,
    summary="Servers have a readiness probe.",
    remedy="Add readinessProbe to the container.",
    resource_types=SERVICES,
    frameworks=(*AVAILABILITY,),
    check=main_containers(
        lambda c: not c.get("readinessProbe"),
        ("has no readiness probe, so it gets requests before it can respond."),
    ),
    cel=Cel(
        each=Each.SERVER,
        kinds=("Deployment", "StatefulSet", "DaemonSet"),
        holds="has(c.readinessProbe)",
    ),
)
