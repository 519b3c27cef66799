"""The resource types, condition keys and dependent actions of each AWS action."""

from __future__ import annotations

import functools
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from clickhouse_byoc.local.aws.iam.conditions import like

FILE = Path(__file__).with_name("authorization.json")

GLOBAL_KEYS = (
    "aws:CalledVia*", "aws:CurrentTime", "aws:EpochTime", "aws:FederatedProvider",
    "aws:MultiFactorAuth*", "aws:Principal*", "aws:Referer", "aws:RequestedRegion",
    "aws:ResourceAccount", "aws:ResourceOrg*", "aws:SecureTransport", "aws:Source*",
    "aws:TokenIssueTime", "aws:UserAgent", "aws:ViaAWSService", "aws:Vpc*", "aws:userid",
    "aws:username",
)  # fmt: skip
"""Keys that come with the requests of every service. Those of tags are not among them."""

UNLISTED_TYPES = {"eks:CreateCluster": ("cluster",)}
"""The reference lists no type for it. EKS's own examples name the cluster, and so do its errors:
https://docs.aws.amazon.com/eks/latest/userguide/security-iam-id-based-policy-examples.html"""


@dataclass(frozen=True, kw_only=True)
class ResourceType:
    name: str
    pattern: str
    """The pattern of this type's ARNs."""
    keys: frozenset[str]
    required: bool = False

    def means(self, resource: str) -> bool:
        """An ARN with a slash names an object, not a bucket."""
        if self.name == "bucket" and "/" in resource:
            return False
        wild = "*" in resource or "?" in resource
        return overlap(self.pattern, resource) if wild else like(self.pattern, resource)


@dataclass(frozen=True, kw_only=True)
class Action:
    name: str
    types: tuple[ResourceType, ...]
    """If there are none, a statement must use the resource *."""
    keys: frozenset[str]
    needs: frozenset[str]
    """Further actions that AWS requires of the caller, at least for some requests."""

    def types_of(self, resource: str) -> tuple[ResourceType, ...]:
        """Returns the resource types that an ARN, or a pattern of ARNs, can match."""
        return tuple(kind for kind in self.types if kind.means(resource))

    def keys_for(self, resource: str) -> frozenset[str]:
        own = (kind.keys for kind in self.types_of(resource))
        return self.keys.union(GLOBAL_KEYS, *own)

    def knows(self, key: str, resource: str) -> bool:
        return any(like(known.lower(), key.lower()) for known in self.keys_for(resource))


@functools.cache
def reference() -> Mapping[str, Action]:
    """Returns every action by its lower-case name, because policies may use any case."""
    document = json.loads(FILE.read_text())
    sets = [frozenset(keys.split()) for keys in document["keys"]]
    return {
        action.name.lower(): action
        for service, about in document["services"].items()
        for action in actions(service, about, sets)
    }


def actions(service: str, about: Mapping[str, Any], sets: list[frozenset[str]]) -> Iterator[Action]:
    without = [sets.index(frozenset())]
    for short, rows in about["actions"].items():
        name = f"{service}:{short}"
        listed = {**dict.fromkeys(UNLISTED_TYPES.get(name, ()), without), **rows}
        yield Action(
            name=name,
            types=tuple(
                resource_type(about["types"], kind, sets[row[0]], sets)
                for kind, row in listed.items()
                if kind
            ),
            keys=sets[listed[""][0]] if "" in listed else frozenset(),
            needs=frozenset(needed for row in listed.values() for needed in row[1:]),
        )


def resource_type(
    types: Mapping[str, Any], listed: str, keys: frozenset[str], sets: list[frozenset[str]]
) -> ResourceType:
    """If the action's row names no condition keys, those of the resource type apply."""
    name = listed.removesuffix("*")
    pattern, own = types[name]
    return ResourceType(
        name=name, pattern=pattern, keys=keys or sets[own], required=listed.endswith("*")
    )


def action(name: str) -> Action | None:
    return reference().get(name.lower())


def matching_actions(pattern: str) -> tuple[Action, ...]:
    """Returns the actions that match a name, which may have wildcards."""
    return tuple(found for name, found in reference().items() if like(pattern.lower(), name))


@functools.lru_cache(maxsize=1 << 16)
def overlap(one: str, other: str) -> bool:
    """Whether some text matches both patterns."""
    if not one or not other:
        return not (one or other).strip("*")
    if one[0] == "*":
        return overlap(one[1:], other) or overlap(one, other[1:])
    if other[0] == "*":
        return overlap(one, other[1:]) or overlap(one[1:], other)
    return (one[0] == other[0] or "?" in (one[0], other[0])) and overlap(one[1:], other[1:])
