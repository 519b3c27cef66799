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
CLOCKS_DIFFER_BY = timedelta(minutes=5)
PROVIDERS = "pulumi:providers:"


class Fate(StrEnum):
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
class Sight:
    """The result of searching for one resource. `id` is in the provider's import format."""

    fate: Fate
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
class Settling:
    """What to do with each resource, by URN."""

    taken_in: Mapping[str, Sight]
    forgotten: Mapping[str, Sight]
    waiting: Mapping[str, Sight]
    refused: Mapping[str, Sight]


def is_older(made_at: datetime | None, not_before: datetime | None) -> bool:
    """False if either time is unknown."""
    return bool(made_at and not_before and made_at < not_before - CLOCKS_DIFFER_BY)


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
        for made in creating(deployment)
    ]


def creating(deployment: ReadOnlyDocument) -> Iterator[ReadOnlyDocument]:
    """Removes duplicates, which a second killed engine leaves behind."""
    seen: set[str] = set()
    for operation in deployment.get("pending_operations") or ():
        made: ReadOnlyDocument = operation["resource"]
        if operation["type"] == CREATING and made["urn"] not in seen:
            seen.add(made["urn"])
            yield made


def settling(sights: Mapping[str, Sight], *, leaving: bool) -> Settling:
    """`leaving`: the deployment is being deleted, so resources that belong to someone else do not
    block it."""
    gone = {Fate.ABSENT, Fate.AGAIN} | ({Fate.FOREIGN} if leaving else set())
    there = {Fate.THERE, Fate.FAILED} | ({Fate.MAKING} if leaving else set())
    wait = {Fate.MAKING} - there

    def of(fates: Iterable[Fate]) -> dict[str, Sight]:
        return {urn: sight for urn, sight in sights.items() if sight.fate in fates}

    return Settling(
        taken_in=of(there),
        forgotten=of(gone),
        waiting=of(wait),
        refused=of(set(Fate) - gone - there - wait),
    )


def lines(settling: Settling) -> list[str]:
    return [
        *(sight_text("adopt  ", urn, sight) for urn, sight in settling.taken_in.items()),
        *(sight_text("drop   ", urn, sight) for urn, sight in settling.forgotten.items()),
    ]


def sight_text(what: str, urn: str, sight: Sight) -> str:
    resource = resource_of(urn)
    why = WORDS[sight.fate].format(id=sight.id)
    if sight.why:
        why = f"{why} ({sight.why})"
    return f"  {what}  {resource.layer:<10} {resource}: {why}"


WORDS: Mapping[Fate, str] = {
    Fate.THERE: "exists as {id}",
    Fate.FAILED: "exists as {id} but failed; `up` replaces it",
    Fate.MAKING: "is being created as {id}",
    Fate.ABSENT: "was not created",
    Fate.AGAIN: "can safely be created again",
    Fate.FOREIGN: "its name is taken by a resource that is not part of this deployment",
    Fate.SEVERAL: "there are several candidates",
    Fate.UNKNOWN: "could not be checked",
}


def settled(deployment: ReadOnlyDocument, settling: Settling) -> dict[str, Any]:
    """The state with the adopted resources and without pending operations. The engine refreshes the
    adopted ones before their next update."""
    state = copy.deepcopy(dict(deployment))
    made = [each for each in creating(deployment) if each["urn"] in settling.taken_in]
    resources = beside(state.get("resources") or [], {each["urn"] for each in made})
    for each in made:
        sight = settling.taken_in[each["urn"]]
        known: dict[str, Any] = {
            **copy.deepcopy(dict(each)),
            "id": sight.id,
            "outputs": {},
            "refreshBeforeUpdate": True,
        }
        if sight.fate is Fate.FAILED:
            known["taint"] = True
        resources.append(known)
    return {**state, "resources": resources, "pending_operations": []}


def beside(resources: Iterable[ReadOnlyDocument], made: set[str]) -> list[dict[str, Any]]:
    """Marks the resources that the adopted ones replace for deletion, unless already deleted."""
    kept = []
    for each in resources:
        if each["urn"] not in made or each.get("delete"):
            kept.append(dict(each))
        elif not each.get("pendingReplacement"):
            kept.append({**each, "delete": True})
    return kept
