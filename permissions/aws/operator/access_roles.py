"""The operator's roles, one per phase, so that each can be revoked separately."""

from dataclasses import dataclass

from clickhouse_byoc.permissions.aws.documents import Document, documents_by_component, select_rows
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.operator import OPERATOR_ROWS
from clickhouse_byoc.permissions.aws.rows import Feature, Grant
from clickhouse_byoc.permissions.phases import Phase

SUFFIXES = {Phase.PROVISION: "-provision", Phase.OPERATE: "", Phase.DEPROVISION: "-deprovision"}
"""The permanent role has no suffix."""
PURPOSES = {
    Phase.PROVISION: "sets the deployment up and changes its network, keys, roles and buckets",
    Phase.OPERATE: "changes nodes, add-ons, versions and access of the cluster",
    Phase.DEPROVISION: "takes the deployment down",
}


@dataclass(frozen=True, kw_only=True)
class PhaseRole:
    phase: Phase
    name: str
    arn: str
    purpose: str

    def rows(self, features: frozenset[Feature]) -> tuple[Grant, ...]:
        return select_rows(OPERATOR_ROWS, features, frozenset({self.phase}))

    def documents(self, features: frozenset[Feature], scope: Scope) -> dict[str, Document]:
        """Returns the documents, keyed by the name of the managed policy."""
        return {
            f"{scope.prefix}-{self.phase}-{part}": document
            for part, document in documents_by_component(self.rows(features), scope).items()
        }


def phase_roles(scope: Scope) -> tuple[PhaseRole, ...]:
    return tuple(phase_role(phase, scope) for phase in Phase)


def phase_role(phase: Phase, scope: Scope) -> PhaseRole:
    name = f"{scope.access_role}{SUFFIXES[phase]}"
    return PhaseRole(
        phase=phase,
        name=name,
        arn=f"arn:{scope.partition}:iam::{scope.account}:role/{name}",
        purpose=PURPOSES[phase],
    )
