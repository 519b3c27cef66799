"""An action of the operator as a row: what needs it, where, and in which phases."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.permissions.phases import ALWAYS, Phase


class Feature(StrEnum):
    """The feature that needs an action. The subscription's owner can exclude all but CORE."""

    CORE = "core"
    NETWORK_WRITE = "network-write"
    KEY_WRITE = "key-write"
    DATA_REMOVAL = "data-removal"
    PEERING = "peering"


class Reach(StrEnum):
    """The scope at which a role is assigned. The owner names each resource outside of the two
    groups."""

    GROUP = "group"
    ACCESS_GROUP = "access-group"
    SUBNETS = "subnets"
    NETWORKS = "networks"
    """The networks of the subnets."""
    DNS_ZONE = "dns-zone"
    KEYS = "keys"
    VAULTS = "vaults"
    """The vaults of the keys."""
    PEER_NETWORKS = "peer-networks"
    WORKSPACES = "workspaces"
    """The Log Analytics workspaces."""


@dataclass(frozen=True, kw_only=True)
class Row:
    action: str
    component: str
    feature: Feature
    phases: frozenset[Phase]
    reach: Reach
    is_data_action: bool

    @property
    def title(self) -> str:
        return f"{self.action} (data action)" if self.is_data_action else self.action


def rows(
    names: str,
    component: str,
    phases: frozenset[Phase] = ALWAYS,
    *,
    feature: Feature = Feature.CORE,
    reach: Reach = Reach.GROUP,
    data: bool = False,
) -> Iterator[Row]:
    """Rows for several verbs of one type: "Network/natGateways: write join/action"."""
    type_, _, verbs = names.partition(": ")
    for verb in verbs.split():
        yield Row(
            action=f"Microsoft.{type_}/{verb}",
            component=component,
            feature=feature,
            phases=phases,
            reach=reach,
            is_data_action=data,
        )
