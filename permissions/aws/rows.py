"""A permission as a row: action, resource, conditions, feature and phases."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.permissions.phases import ALWAYS, Phase


class Feature(StrEnum):
    """The feature that needs a permission. The account's owner can exclude all but CORE, and
    must request those in OPT_IN."""

    CORE = "core"
    NETWORK_WRITE = "network-write"
    IAM_WRITE = "iam-write"
    KEY_WRITE = "key-write"
    PEERING = "peering"
    HUB = "hub"
    PRIVATE_LINK = "private-link"
    BACKUP_REPLICA = "backup-replica"
    DATA_REMOVAL = "data-removal"


OPT_IN = frozenset(
    {
        Feature.PEERING,
        Feature.HUB,
        Feature.PRIVATE_LINK,
        Feature.BACKUP_REPLICA,
        Feature.DATA_REMOVAL,
    }
)
"""Features that are only granted if the account's owner requests them."""


@dataclass(frozen=True, kw_only=True, order=True)
class Condition:
    operator: str
    key: str
    values: tuple[str, ...]


@dataclass(frozen=True, kw_only=True)
class Grant:
    """Scope.fill fills the patterns in `resource` and in conditions."""

    action: str
    resource: str
    component: str
    conditions: tuple[Condition, ...] = ()
    feature: Feature = Feature.CORE
    phases: frozenset[Phase] = ALWAYS
    reason: str = ""
    """Required if `resource` is *: why the permission cannot be limited."""

    def __post_init__(self) -> None:
        if self.resource == "*" and not self.reason:
            raise ValueError(f"{self.action} on every resource needs a reason")
        if "*" in self.action:
            raise ValueError(f"{self.action} is not one action")


def grants(
    actions: str,
    *resources: str,
    component: str,
    conditions: tuple[Condition, ...] = (),
    feature: Feature = Feature.CORE,
    phases: frozenset[Phase] = ALWAYS,
    reason: str = "",
) -> Iterator[Grant]:
    """Rows for several actions of one service on several resources: "ec2: CreateVpc DeleteVpc"."""
    service, _, names = actions.partition(":")
    for name in names.split():
        for resource in resources:
            yield Grant(
                action=f"{service}:{name}",
                resource=resource,
                component=component,
                conditions=conditions,
                feature=feature,
                phases=phases,
                reason=reason,
            )
