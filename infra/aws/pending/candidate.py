"""A resource in the account that an interrupted engine may have created."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from enum import StrEnum
from typing import Any

from clickhouse_byoc.components.aws.inventory import INVENTORY, Mark
from clickhouse_byoc.permissions.aws.names import partition_of
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

Props = Mapping[str, Any]


class CreationState(StrEnum):
    READY = "ready"
    MAKING = "making"
    FAILED = "failed"


@dataclass(frozen=True, kw_only=True)
class Candidate:
    id: str
    """The ID that the provider expects for an import."""
    also: tuple[str, ...] = ()
    """Other forms of the ID, as recorded by the engine."""
    tags: Mapping[str, str] = field(default_factory=dict)
    life: CreationState = CreationState.READY
    stranger: str = ""
    """Why it belongs to somebody else, if its tags do not show that."""
    made_at: datetime | None = None
    """The value is None if AWS does not report it."""
    in_use: str = ""
    """The evidence that the resource is in use. One whose ID was never recorded cannot be in
    use."""


@dataclass(frozen=True, kw_only=True)
class Place:
    """The account and region to search, with the credentials of the provider that was creating the
    resource."""

    client: Callable[[str], Any]
    account: str
    region: str
    deployment: str
    by_role: bool = False
    """Whether the role can see only part of the account."""

    def arn(self, service: str, region: str = "") -> str:
        """The first part of an ARN in this account."""
        return f"arn:{partition_of(self.region)}:{service}:{region}:{self.account}:"


def own_tags(place: Place, inputs: Props) -> dict[str, str]:
    """Properties that identify a resource among others of its type in the deployment."""
    return {DEPLOYMENT_TAG: place.deployment, "Name": name_of(inputs)}


def name_of(inputs: Props) -> str:
    return str((inputs.get("tags") or {}).get("Name", ""))


Look = Callable[[Place, Props], Iterable[Candidate]]


@dataclass(frozen=True, kw_only=True)
class PendingKind:
    type: str
    look: Look
    rights: tuple[str, ...]
    """Actions needed to look for it: rows of the operator's permissions."""

    @property
    def mark(self) -> Mark:
        return INVENTORY[self.type].mark


def state_mapper(
    making: Sequence[str] = (), failed: Sequence[str] = ()
) -> Callable[[str], CreationState]:
    """Maps AWS states; any other state means ready."""

    def life(state: str) -> CreationState:
        if state.lower() in making:
            return CreationState.MAKING
        return CreationState.FAILED if state.lower() in failed else CreationState.READY

    return life


def moment(told: datetime | float | None) -> datetime | None:
    """Parses the time formats of AWS services; CloudWatch uses milliseconds."""
    if isinstance(told, int | float):
        return datetime.fromtimestamp(told / 1000, UTC)
    return told
