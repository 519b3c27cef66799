"""Containers have a read-only root filesystem."""

from clickhouse_byoc.policies.cel import Cel, Each, field
from clickhouse_byoc.policies.frameworks import HARDENING, ISOLATION
from clickhouse_byoc.policies.pods import WORKLOADS, per_container
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import at

RULE = Rule(
    name="kubernetes-read-only-root",
    severity=Severity.MEDIUM,
    summary="Containers have a read-only root filesystem.",
    remedy=(
        "Set securityContext.readOnlyRootFilesystem to true, and mount an emptyDir for"
        " files that the container writes."
    ),
    resource_types=WORKLOADS,
    frameworks=(
        *ISOLATION,
        *HARDENING,
    ),
    check=per_container(
        lambda c: not at(c, "securityContext.readOnlyRootFilesystem"),
        "has a writable root filesystem, so it can change its own programs.",
    ),
    cel=Cel(
        each=Each.CONTAINER, holds=field("c", "securityContext.readOnlyRootFilesystem", "false")
    ),
)
