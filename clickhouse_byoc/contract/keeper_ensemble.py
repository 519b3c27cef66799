"""Recorded members of a warehouse's Keeper ensemble, including those being added or removed."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.limits import KEEPER_MEMBERS
from clickhouse_byoc.contract.schemas.fields import Field
from clickhouse_byoc.contract.schemas.parts import values_of

FIRST_MEMBER = 1


class Standing(StrEnum):
    FOUNDING = "Founding"
    """One of the initial members, which all start without data."""
    PREPARING = "Preparing"
    """Its pod has been created, but the other members do not know it yet."""
    JOINING = "Joining"
    """The other members have been configured to add it."""
    MEMBER = "Member"
    LEAVING = "Leaving"
    """The other members have been configured to remove it."""
    DISMISSED = "Dismissed"
    """The member has been removed. Its pod is deleted first, then its volume."""


LISTED_STANDINGS = frozenset({Standing.FOUNDING, Standing.JOINING, Standing.MEMBER})
MAY_BE_EMPTY = frozenset({Standing.FOUNDING, Standing.PREPARING})
COUNTED_STANDINGS = frozenset({Standing.FOUNDING, Standing.MEMBER})


@dataclass(frozen=True, kw_only=True)
class Member:
    number: int
    standing: Standing
    since: datetime | None = None
    tellings: int = 0
    """How often the configuration was sent to the other members again."""


@dataclass(frozen=True, kw_only=True)
class Ensemble:
    """Members in the order of their numbers, which match their pods and have no gaps."""

    members: tuple[Member, ...] = ()

    @property
    def listed(self) -> tuple[int, ...]:
        """Members listed in the configuration of each member."""
        return self.numbers_with(LISTED_STANDINGS)

    @property
    def newcomers(self) -> tuple[int, ...]:
        """Members that may start with an empty volume. Any other member with an empty volume has
        lost its data."""
        return self.numbers_with(MAY_BE_EMPTY)

    @property
    def counted(self) -> tuple[int, ...]:
        return self.numbers_with(COUNTED_STANDINGS)

    @property
    def pods(self) -> int:
        staying = (m.number for m in self.members if m.standing is not Standing.DISMISSED)
        return max(staying, default=FIRST_MEMBER - 1) - FIRST_MEMBER + 1

    @property
    def founded(self) -> bool:
        return bool(self.members) and not self.numbers_with({Standing.FOUNDING})

    @property
    def settled(self) -> bool:
        return all(member.standing is Standing.MEMBER for member in self.members)

    @property
    def tellings(self) -> int:
        return sum(member.tellings for member in self.members)

    @property
    def largest(self) -> int:
        return max(member.number for member in self.members)

    def numbers_with(self, among: Iterable[Standing]) -> tuple[int, ...]:
        wanted = frozenset(among)
        return tuple(m.number for m in self.members if m.standing in wanted)

    def with_one(self, changed: Member) -> Ensemble:
        others = (m for m in self.members if m.number != changed.number)
        return Ensemble(members=tuple(sorted((*others, changed), key=lambda m: m.number)))

    def without_member(self, number: int) -> Ensemble:
        return Ensemble(members=tuple(m for m in self.members if m.number != number))

    def all_as(self, standing: Standing, now: datetime) -> Ensemble:
        changed = (replace(m, standing=standing, since=now) for m in self.members)
        return Ensemble(members=tuple(changed))


def first_members(count: int, standing: Standing = Standing.FOUNDING) -> Ensemble:
    numbers = range(FIRST_MEMBER, FIRST_MEMBER + count)
    return Ensemble(members=tuple(Member(number=n, standing=standing) for n in numbers))


@dataclass(frozen=True, kw_only=True)
class MemberStatus:
    """A member as the status shows it. Its state may be one of a newer release."""

    member: Annotated[
        int, Field("Number of the member and its pod.", minimum=1, maximum=max(KEEPER_MEMBERS))
    ]
    state: Annotated[
        str, Field("Stage of adding or removing the member.", enum=values_of(Standing))
    ]
    ready: Annotated[bool, Field("Whether the pod is ready, which means that it has a leader.")] = (
        False
    )
    since: Annotated[datetime | None, Field("Time at which the state was last set.")] = None
    tellings: Annotated[
        int,
        Field(
            "How often the configuration was sent to the other members again.",
            minimum=0,
            omit_default=True,
        ),
    ] = 0


def ensemble_from(rows: Sequence[MemberStatus]) -> Ensemble:
    members = (
        Member(
            number=row.member, standing=Standing(row.state), since=row.since, tellings=row.tellings
        )
        for row in rows
    )
    return Ensemble(members=tuple(members))


def ensemble_rows(ensemble: Ensemble, ready: Iterable[int]) -> tuple[MemberStatus, ...]:
    able = frozenset(ready)
    return tuple(
        MemberStatus(
            member=each.number,
            state=each.standing,
            ready=each.number in able,
            since=each.since,
            tellings=each.tellings,
        )
        for each in ensemble.members
    )
