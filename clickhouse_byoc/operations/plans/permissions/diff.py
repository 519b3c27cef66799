"""The permissions that a change adds and removes, by holder."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field

from clickhouse_byoc.infra.state_layers import Resource
from clickhouse_byoc.operations.plans.parents import without_deleted_children
from clickhouse_byoc.operations.plans.permissions.grant import Grant
from clickhouse_byoc.operations.plans.permissions.grants import grants_of
from clickhouse_byoc.operations.plans.permissions.rights import Right, rights_beyond
from clickhouse_byoc.operations.plans.steps import Step


@dataclass(frozen=True, kw_only=True)
class PermissionChange:
    """`added` excludes what the holder's changed documents already allowed."""

    holder: str
    resources: tuple[Resource, ...] = ()
    """The resources whose documents changed."""
    added: tuple[Right, ...] = ()
    removed: tuple[Right, ...] = ()
    denied: tuple[Right, ...] = ()
    no_longer_denied: tuple[Right, ...] = ()
    unreadable: tuple[str, ...] = ()

    @property
    def widens(self) -> bool:
        return bool(self.added or self.no_longer_denied)

    @property
    def is_empty(self) -> bool:
        return not (self.widens or self.removed or self.denied or self.unreadable)


@dataclass(kw_only=True)
class HolderRights:
    """All documents of one holder, so that moving a statement between them is not a change."""

    old: set[Right] = field(default_factory=set)
    new: set[Right] = field(default_factory=set)
    unreadable: list[str] = field(default_factory=list)
    resources: dict[str, Resource] = field(default_factory=dict)


def permission_changes(steps: Iterable[Step]) -> list[PermissionChange]:
    holders: dict[str, HolderRights] = defaultdict(HolderRights)
    for step in without_deleted_children(steps):
        before = {each.holder: each for each in grants_of(step, step.old)}
        after = {each.holder: each for each in grants_of(step, step.new)}
        for holder in sorted({*before, *after}):
            add(holders[holder], step, before.get(holder), after.get(holder))
    changes = [compare_rights(holder, held) for holder, held in sorted(holders.items())]
    return [change for change in changes if not change.is_empty]


def add(held: HolderRights, step: Step, before: Grant | None, after: Grant | None) -> None:
    held.resources[step.resource.urn] = step.resource
    held.old |= before.rights if before else frozenset()
    held.new |= after.rights if after else frozenset()
    if after:
        held.unreadable += after.unreadable


def compare_rights(holder: str, held: HolderRights) -> PermissionChange:
    return difference(
        holder,
        held.old,
        held.new,
        resources=tuple(held.resources.values()),
        unreadable=tuple(held.unreadable),
    )


def difference(
    holder: str,
    old: Iterable[Right],
    new: Iterable[Right],
    *,
    resources: tuple[Resource, ...] = (),
    unreadable: tuple[str, ...] = (),
) -> PermissionChange:
    was, will = split(old), split(new)
    return PermissionChange(
        holder=holder,
        resources=resources,
        added=rights_beyond(will[True], was[True]),
        removed=rights_beyond(was[True], will[True]),
        denied=rights_beyond(will[False], was[False]),
        no_longer_denied=rights_beyond(was[False], will[False]),
        unreadable=unreadable,
    )


def split(rights: Iterable[Right]) -> dict[bool, list[Right]]:
    found: dict[bool, list[Right]] = {True: [], False: []}
    for right in rights:
        found[right.allows].append(right)
    return found
