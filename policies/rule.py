"""A policy rule: a row of facts, and a pure check of resource properties."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cache, cached_property
from typing import Any

from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.policies.cel import Cel

Props = Mapping[str, Any]
Parameters = Mapping[str, Any]
Places = Mapping[tuple[str, str], list[int]]
"""Positions of resources in their stack, by type and URN or by type and id."""


class Severity(StrEnum):
    LOW = "low"
    MEDIUM = "medium"
    HIGH = "high"
    CRITICAL = "critical"


@dataclass(frozen=True, kw_only=True)
class Resource:
    """One resource of a stack, as rules over a whole stack see it."""

    type: str
    name: str
    urn: str
    props: Props
    id: str = ""
    """The cloud's ID; empty if it is not known yet."""
    protect: bool = False
    links: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    """Maps each property to the URNs of the resources whose outputs it uses."""

    @cached_property
    def is_ours(self) -> bool:
        """Whether the product declared it: it is an object of our API, or lies below one of our
        components. A team may make a whole `Deployment` the parent of its own resources."""
        parents = "".join(self.urn.split("::")[2:3]).split("$")[:-1]
        return self.type.startswith(f"kubernetes:{GROUP}/") or any(
            each.startswith("byoc:") and not each.endswith(":Deployment") for each in parents
        )


Referrers = dict[tuple[str, str], list[Resource]]
"""The key is the URN and ID of the resource that they name."""


@dataclass(frozen=True, kw_only=True)
class Stack:
    """Resources are found by index; each index is built once, when it is first needed."""

    resources: tuple[Resource, ...]
    declared: Stack | None = None
    """The same resources with their inputs, if `resources` have their outputs. A preview knows
    fewer of those, and none in a cluster that does not exist yet."""

    def all(self, *types: str) -> list[Resource]:
        return self._in_order(place for type_ in types for place in self._by_type.get(type_, ()))

    def targets_of(self, resource: Resource, key: str, type_: str) -> list[Resource]:
        """The resources of a type that a property names, also where ids are not known yet."""
        linked = self._places(self._by_urn, type_, resource.links.get(key, ()))
        if linked:
            return self._in_order(linked)
        value = resource.props.get(key)
        values = {value} if isinstance(value, str) else set(value or ())
        return self._in_order(self._places(self._by_id, type_, values))

    def referrers_of(self, target: Resource, key: str, *types: str) -> list[Resource]:
        """The resources of these types whose property names the target."""
        return list(self._referrers(key, target.type, types).get((target.urn, target.id), ()))

    def _find_referrers(self, key: str, target_type: str, types: tuple[str, ...]) -> Referrers:
        found: Referrers = {}
        for resource in self.all(*types):
            referred = self.targets_of(resource, key, target_type)
            for target in {(target.urn, target.id) for target in referred}:
                found.setdefault(target, []).append(resource)
        return found

    def _in_order(self, places: Iterable[int]) -> list[Resource]:
        return [self.resources[place] for place in sorted(set(places))]

    @staticmethod
    def _places(index: Places, type_: str, names: Iterable[str]) -> list[int]:
        return [place for name in names for place in index.get((type_, name), ())]

    @cached_property
    def _by_type(self) -> Mapping[str, list[int]]:
        return places_by(self.resources, lambda resource: resource.type)

    @cached_property
    def _by_urn(self) -> Places:
        return places_by(self.resources, lambda resource: (resource.type, resource.urn))

    @cached_property
    def _by_id(self) -> Places:
        return places_by(self.resources, lambda resource: (resource.type, resource.id))

    @cached_property
    def _referrers(self) -> Callable[[str, str, tuple[str, ...]], Referrers]:
        return cache(self._find_referrers)


def places_by[Item, Key](items: Iterable[Item], key: Callable[[Item], Key]) -> dict[Key, list[int]]:
    """Positions of the items that share a key."""
    places: dict[Key, list[int]] = {}
    for place, item in enumerate(items):
        places.setdefault(key(item), []).append(place)
    return places


Check = Callable[[Props], Iterator[str]]
ParameterCheck = Callable[[Props, Parameters], Iterator[str]]
Translation = Callable[[Props], Props]
Finding = tuple[Resource, str]
StackCheck = Callable[[Stack], Iterator[Finding]]
ParameterStackCheck = Callable[[Stack, Parameters], Iterator[Finding]]


@dataclass(frozen=True, kw_only=True)
class Row:
    """What both kinds of rules have in common."""

    name: str
    severity: Severity
    summary: str
    remedy: str
    """What to type or set."""
    resource_types: tuple[str, ...]
    frameworks: tuple[str, ...] = ()
    parameters: Parameters = field(default_factory=dict)
    """Defaults. If there are any, the check gets the parameters as its second argument."""
    extends: str = ""
    """Another rule, whose configured parameters the check also gets."""
    scope: Callable[[Resource], bool] = lambda _: True
    """Selects the resources of these types to which the rule applies."""
    rule_set: int = 1
    """The set that added the rule. A new rule that can fail an unchanged stack needs a new one."""


@dataclass(frozen=True, kw_only=True)
class Rule(Row):
    """Checks each resource of its types by itself."""

    check: Check | ParameterCheck
    cel: Cel | None = None
    """The same rule for the API server, if CEL can express it."""
    translations: Mapping[str, Translation] = field(default_factory=dict)
    """Translations by type, for resources whose properties are not named as the check expects."""

    def run(self, props: Props, parameters: Parameters, type_: str = "") -> Iterator[str]:
        if type_ in self.translations:
            props = self.translations[type_](props)
        settled = {**self.parameters, **parameters}
        return self.check(*([props, settled] if self.parameters else [props]))

    def findings(self, resource: Resource, parameters: Parameters) -> Iterator[Finding]:
        if self.scope(resource):
            for message in self.run(resource.props, parameters, resource.type):
                yield resource, message


@dataclass(frozen=True, kw_only=True)
class StackRule(Row):
    """Checks resources together with the rest of the stack, and reports those of its types."""

    check: StackCheck | ParameterStackCheck

    def run(self, stack: Stack, parameters: Parameters) -> Iterator[Finding]:
        settled = {**self.parameters, **parameters}
        return self.check(*([stack, settled] if self.parameters else [stack]))

    def findings(self, stack: Stack, parameters: Parameters) -> Iterator[Finding]:
        return (finding for finding in self.run(stack, parameters) if self.scope(finding[0]))
