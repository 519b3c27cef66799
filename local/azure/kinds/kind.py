"""A row of the table of resource types."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field

from clickhouse_byoc.local.azure.documents import Document
from clickhouse_byoc.local.azure.rights import Right
from clickhouse_byoc.local.azure.store import Entry, Store

ALWAYS_200 = (200, 200, 200)


@dataclass(frozen=True, kw_only=True)
class Change:
    """A write that is not stored yet. A rule completes `new`, or raises AzureError."""

    store: Store
    caller: str
    new: Entry
    old: Entry | None

    @property
    def properties(self) -> Document:
        return self.new.properties

    @property
    def parent(self) -> Entry:
        return self.store.get(self.new.path.parent)

    @property
    def siblings(self) -> list[Entry]:
        found = self.store.of_type(self.new.path.type, self.new.path.parent)
        return [each for each in found if each is not self.old]

    def keep(self, **computed: object) -> None:
        """Sets properties that get their value at creation."""
        before = self.old.properties if self.old else {}
        self.properties.update({key: before.get(key, value) for key, value in computed.items()})


@dataclass(frozen=True, kw_only=True)
class Kind:
    type: str
    name: str = r"[a-zA-Z0-9]([\w.-]{0,78}\w)?"
    has_location: bool = False
    is_async: bool = False
    statuses: tuple[int, int, int] = (201, 200, 200)
    """The HTTP statuses of a creation, an update and a deletion. The provider accepts no others."""
    name_taken: str = ""
    """The error code, if names are unique in all of Azure."""
    in_use: str = ""
    """The error code if a reference to the resource prevents its deletion."""
    holds_references: bool = True
    """Whether its own references prevent deletions."""
    linked_action: str = ""
    """The action, below this type, that a caller needs to refer to such a resource."""
    links: Mapping[str, str] | None = field(default_factory=dict)
    """Overrides the linked action by the referenced type. None means that there are no
    references."""
    linked_rights: Callable[[Document], Iterable[Right]] = lambda body: ()
    """Returns the rights needed for references whose actions depend on their place in the body."""
    defaults: Document = field(default_factory=dict)
    fixed: tuple[str, ...] = ()
    """Paths in the body that cannot change."""
    inline: Mapping[str, str] = field(default_factory=dict)
    """Properties that list children, and the collection of each."""
    back_references: Mapping[str, str] = field(default_factory=dict)
    """Properties that list the resources that refer to it, and their type."""
    children: tuple[str, ...] = ()
    """The child resources that exist from the start."""
    write: Callable[[Change], None] = lambda change: None
    delete: Callable[[Store, Entry], None] = lambda store, entry: None
    view: Callable[[Store, Entry], Document] = lambda store, entry: {}
    """Properties that depend on other resources."""
    actions: Mapping[str, Callable[[Store, Entry, Document], Document]] = field(
        default_factory=dict
    )
    """The key is the last part of the path, in lower case."""
