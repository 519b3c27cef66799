"""A type of resource that can be left behind, and how to list, identify and delete it."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.components.aws.inventory import ResourceType
from clickhouse_byoc.infra.aws.clients import ClientOf
from clickhouse_byoc.infra.aws.listing import entries, pairs
from clickhouse_byoc.infra.aws.orphans.item import Item
from clickhouse_byoc.permissions.aws.names import Scope

Raw = Mapping[str, Any]
List = Callable[[ClientOf, Scope], Iterable[Raw]]
Tags = Callable[[ClientOf, Sequence[Raw]], Sequence[Mapping[str, str]]]
Before = Callable[[ClientOf, Raw], Iterable[str]]


def inline(_: ClientOf, raws: Sequence[Raw]) -> list[dict[str, str]]:
    """Tags in the list response, under either of the names that AWS uses."""
    return [pairs(raw.get("Tags") or raw.get("TagSet") or ()) for raw in raws]


@dataclass(frozen=True, kw_only=True)
class LeftoverKind:
    name: str
    list: List
    id: str
    removal: tuple[str, ...]
    """AWS CLI commands without `aws` and the region; fields of the item are in braces."""
    rights: tuple[str, ...]
    """Actions needed to list the resources: rows of permissions/audit."""
    names: tuple[str, ...] = ()
    """Fields to compare with the deployment's name patterns."""
    tags: Tags = inline
    alive: Callable[[Raw], bool] = lambda raw: True
    before: Before | None = None
    """Commands that must run before the deletion, determined for each item."""

    def items(self, client: ClientOf, scope: Scope) -> Iterator[Item]:
        raws = [raw for raw in self.list(client, scope) if self.alive(raw)]
        for raw, tags in zip(raws, self.tags(client, raws), strict=True):
            named = tags.get("Name")
            names = [str(raw[field]) for field in self.names if raw.get(field)]
            yield Item(
                id=str(raw[self.id]),
                names=tuple([*names, named] if named else names),
                tags=tags,
                raw=raw,
            )

    def command(self, client: ClientOf, item: Item, scope: Scope) -> str:
        first = list(self.before(client, item.raw)) if self.before else []
        last = [command.format(**item.raw) for command in self.removal]
        return " && ".join(f"aws {each} --region {scope.region}" for each in [*first, *last])


def paginated_lister(resource: ResourceType, **query: Any) -> List:
    """Lists all items, paginated where boto3 supports it."""
    how = resource.listed
    return lambda client, _: entries(client(how.service), how.operation, how.key, **query)


def state_is_not(field: str, *gone: str) -> Callable[[Raw], bool]:
    return lambda raw: str(raw.get(field, "")).lower() not in gone


def of_type(
    resource: ResourceType,
    *,
    name: str,
    removal: tuple[str, ...],
    list: List | None = None,
    rights: tuple[str, ...] = (),
    names: tuple[str, ...] = (),
    tags: Tags = inline,
    alive: Callable[[Raw], bool] = lambda raw: True,
    before: Before | None = None,
) -> LeftoverKind:
    """A resource type from the inventory; `rights` are the actions needed to read its tags."""
    return LeftoverKind(
        name=name,
        list=list or paginated_lister(resource),
        id=resource.listed.id,
        removal=removal,
        rights=(resource.listed.right, *rights),
        names=names,
        tags=tags,
        alive=alive,
        before=before,
    )
