"""A permission of the operator as a row: what needs it, in which phases, and under which limit."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.permissions.gcp.deployment import (
    BUCKET_ROLES,
    DATA_KEY_MAKER_ROLES,
    DATA_KEY_OPENER_ROLE,
    IDENTITY_ROLE,
    KEY_ROLE,
    NODE_ROLE,
    REGISTRY_ROLE,
)
from clickhouse_byoc.permissions.phases import ALWAYS, Phase


class Feature(StrEnum):
    """The feature that needs a permission. The project's owner can exclude all but CORE."""

    CORE = "core"
    NETWORK_WRITE = "network-write"
    IAM_WRITE = "iam-write"
    KEY_WRITE = "key-write"
    DATA_REMOVAL = "data-removal"
    PEERING = "peering"
    PRIVATE_SERVICE = "private-service"


class Limit(StrEnum):
    """A condition on the grant. Permissions with the same limit share a role."""

    NONE = ""
    PROJECT_ROLES = "project_grants"
    ACCOUNT_ROLES = "account_grants"
    BUCKET_ROLES = "bucket_grants"
    KEY_ROLES = "key_grants"
    OWN_OBJECTS = "own_objects"


GRANTABLE: dict[Limit, tuple[str, ...]] = {
    Limit.PROJECT_ROLES: (NODE_ROLE, REGISTRY_ROLE),
    Limit.ACCOUNT_ROLES: (IDENTITY_ROLE,),
    Limit.BUCKET_ROLES: BUCKET_ROLES,
    Limit.KEY_ROLES: (KEY_ROLE, DATA_KEY_OPENER_ROLE, *DATA_KEY_MAKER_ROLES),
}
"""The only roles that the operator may give to anyone; IAM allows at most ten in a condition."""


@dataclass(frozen=True, kw_only=True)
class Condition:
    title: str
    expression: str

    @property
    def document(self) -> dict[str, str]:
        return {"title": self.title, "expression": self.expression}


@dataclass(frozen=True, kw_only=True)
class Grant:
    permission: str
    component: str
    feature: Feature = Feature.CORE
    phases: frozenset[Phase] = ALWAYS
    limit: Limit = Limit.NONE

    @property
    def reads(self) -> bool:
        verb = self.permission.rpartition(".")[2]
        return verb.startswith(("get", "list")) or verb == "connect"


def grants(
    names: str,
    *,
    component: str,
    feature: Feature = Feature.CORE,
    phases: frozenset[Phase] = ALWAYS,
    limit: Limit = Limit.NONE,
) -> Iterator[Grant]:
    """Rows for several verbs of one kind of resource: "compute.routers: create get"."""
    resource, _, verbs = names.partition(": ")
    for verb in verbs.split():
        yield Grant(
            permission=f"{resource}.{verb}",
            component=component,
            feature=feature,
            phases=phases,
            limit=limit,
        )
