"""Decides what to do with resources that a killed engine was creating.

The engine keeps them as pending operations but assumes that they do not exist. The next `up` would
create duplicates or fail because the name is taken.
"""

from __future__ import annotations

import copy
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.infra.state_layers import Resource, resource_of

CREATING = "creating"
MAX_CLOCK_SKEW = timedelta(minutes=5)
PROVIDERS = "pulumi:providers:"


class LookupStatus(StrEnum):
    THERE = "there"
    FAILED = "failed"
    """It exists but is unusable and must be replaced."""
    MAKING = "making"
    """It exists but is not ready yet."""
    ABSENT = "absent"
    AGAIN = "again"
    """Creating it again has no effect."""
    FOREIGN = "foreign"
    """A resource that belongs to someone else has its name."""
    SEVERAL = "several"
    """There are several candidates."""
    UNKNOWN = "unknown"
    """The search failed, so it is not treated as absent."""


@dataclass(frozen=True, kw_only=True)
class LookupResult:
    """The result of searching for one resource. `id` is in the provider's import format."""

    fate: LookupStatus
    id: str = ""
    why: str = ""


@dataclass(frozen=True, kw_only=True)
class Pending:
    """A create that was running when the engine stopped."""

    urn: str
    type: str
    inputs: ReadOnlyDocument
    provider: ReadOnlyDocument = field(default_factory=dict)
    """Settings of its provider."""
    recorded: frozenset[str] = frozenset()
    """Ids of the same type that are already in the state."""
    not_before: datetime | None = None
    """Ignore resources older than this. None after a killed engine."""

    @property
    def resource(self) -> Resource:
        return resource_of(self.urn)


@dataclass(frozen=True, kw_only=True)
class RecoveryPlan:
    """What to do with each resource, by URN."""

    taken_in: Mapping[str, LookupResult]
    forgotten: Mapping[str, LookupResult]
    waiting: Mapping[str, LookupResult]
    refused: Mapping[str, LookupResult]


def is_older(made_at: datetime | None, not_before: datetime | None) -> bool:
    """Returns False if either time is unknown."""
    return bool(made_at and not_before and made_at < not_before - MAX_CLOCK_SKEW)


def pending_creates(deployment: ReadOnlyDocument) -> list[Pending]:
    resources: Sequence[ReadOnlyDocument] = deployment.get("resources") or ()
    providers = {
        f"{each['urn']}::{each.get('id', '')}": each.get("inputs") or {}
        for each in resources
        if str(each["type"]).startswith(PROVIDERS)
    }
    return [
        Pending(
            urn=made["urn"],
            type=made["type"],
            inputs=made.get("inputs") or {},
            provider=providers.get(str(made.get("provider", "")), {}),
            recorded=frozenset(
                str(each["id"])
                for each in resources
                if each["type"] == made["type"] and each.get("id")
            ),
        )
        for made in pending_create_operations(deployment)
    ]


def pending_create_operations(deployment: ReadOnlyDocument) -> Iterator[ReadOnlyDocument]:
    """Removes duplicates, which a second killed engine leaves behind."""
    seen: set[str] = set()
    for operation in deployment.get("pending_operations") or ():
        made: ReadOnlyDocument = operation["resource"]
        if operation["type"] == CREATING and made["urn"] not in seen:
            seen.add(made["urn"])
            yield made


def plan_recovery(sights: Mapping[str, LookupResult], *, leaving: bool) -> RecoveryPlan:
    """`leaving`: the deployment is being deleted, so resources that belong to someone else do not
    block it."""
    gone = {LookupStatus.ABSENT, LookupStatus.AGAIN} | (
        {LookupStatus.FOREIGN} if leaving else set()
    )
    there = {LookupStatus.THERE, LookupStatus.FAILED} | (
        {LookupStatus.MAKING} if leaving else set()
    )
    wait = {LookupStatus.MAKING} - there

    def with_status(fates: Iterable[LookupStatus]) -> dict[str, LookupResult]:
        return {urn: sight for urn, sight in sights.items() if sight.fate in fates}

    return RecoveryPlan(
        taken_in=with_status(there),
        forgotten=with_status(gone),
        waiting=with_status(wait),
        refused=with_status(set(LookupStatus) - gone - there - wait),
    )


def lines(settling: RecoveryPlan) -> list[str]:
    return [
        *(lookup_text("adopt  ", urn, sight) for urn, sight in settling.taken_in.items()),
        *(lookup_text("drop   ", urn, sight) for urn, sight in settling.forgotten.items()),
    ]


def lookup_text(what: str, urn: str, sight: LookupResult) -> str:
    resource = resource_of(urn)
    why = WORDS[sight.fate].format(id=sight.id)
    if sight.why:
        why = f"{why} ({sight.why})"
    return f"  {what}  {resource.layer:<10} {resource}: {why}"


WORDS: Mapping[LookupStatus, str] = {
    LookupStatus.THERE: "exists as {id}",
    LookupStatus.FAILED: "exists as {id} but failed; `up` replaces it",
    LookupStatus.MAKING: "is being created as {id}",
    LookupStatus.ABSENT: "was not created",
    LookupStatus.AGAIN: "can safely be created again",
    LookupStatus.FOREIGN: "its name is taken by a resource that is not part of this deployment",
    LookupStatus.SEVERAL: "there are several candidates",
    LookupStatus.UNKNOWN: "could not be checked",
}


def recovered_state(deployment: ReadOnlyDocument, settling: RecoveryPlan) -> dict[str, Any]:
    """The state with the adopted resources and without pending operations. The engine refreshes the
    adopted ones before their next update."""
    state = copy.deepcopy(dict(deployment))
    made = [
        each for each in pending_create_operations(deployment) if each["urn"] in settling.taken_in
    ]
    resources = mark_replaced(state.get("resources") or [], {each["urn"] for each in made})
    for each in made:
        sight = settling.taken_in[each["urn"]]
        known: dict[str, Any] = {
            **copy.deepcopy(dict(each)),
            "id": sight.id,
            "outputs": {},
            "refreshBeforeUpdate": True,
        }
        if sight.fate is LookupStatus.FAILED:
            known |= {"taint": True, "protect": False}  # the engine replaces nothing protected
        resources.append(known)
    return {**state, "resources": resources, "pending_operations": []}


def mark_replaced(resources: Iterable[ReadOnlyDocument], made: set[str]) -> list[dict[str, Any]]:
    """Marks the resources that the adopted ones replace for deletion, unless already deleted."""
    kept = []
    for each in resources:
        if each["urn"] not in made or each.get("delete"):
            kept.append(dict(each))
        elif not each.get("pendingReplacement"):
            kept.append({**each, "delete": True})
    return kept
