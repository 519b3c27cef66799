"""The state of a local Azure."""

from __future__ import annotations

import time
import uuid
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from clickhouse_byoc.local.azure import environment
from clickhouse_byoc.local.azure.documents import (
    Document,
    ResourcePath,
    is_within,
    parse,
    references,
    same,
)


@dataclass(kw_only=True)
class Settings:
    """`PATCH /local/settings` changes those that JSON can hold."""

    url: str = "https://management.azure.com"
    tenant: str = environment.TENANT
    aks_endpoint: str = "https://127.0.0.1:6443"
    aks_issuer: str = "https://kubernetes.default.svc"
    aks_ca_file: Path | None = None
    aks_public_key_file: Path | None = None
    """Verifies the tokens of pods."""
    enforcing: bool = True
    """If false, a missing right is only recorded."""
    assignment_delay_s: float = 0
    """The delay before a newly created role assignment takes effect."""
    quotas: dict[str, int] = field(default_factory=dict)
    """The keys are the names in `usages`, such as cores or standardDSv5Family."""
    restrictions: dict[str, list[str]] = field(default_factory=dict)
    """The zones in which a VM size is closed to the subscription; none means the whole region."""
    day: str = ""
    """APIs that are retired on this ISO date are refused. It never follows the calendar, because
    the provider of the tests is older than that of users."""
    closed_regions: list[str] = field(default_factory=list)
    """These regions accept only resource groups, as for a tenant that is new there."""
    unregistered: list[str] = field(default_factory=list)
    taken_names: list[str] = field(default_factory=list)
    """Global names that other customers hold."""
    groups: dict[str, list[str]] = field(
        default_factory=lambda: {environment.ADMINS: [environment.OWNER]}
    )
    applications: dict[str, str] = field(
        default_factory=lambda: {environment.OWNER_CLIENT: environment.OWNER}
    )
    """The object IDs of those that log in with the client secret, by client ID."""


@dataclass(kw_only=True)
class Entry:
    path: ResourcePath
    body: Document
    creation: str = field(default_factory=lambda: str(uuid.uuid4()))
    effective_at: float = field(default_factory=time.monotonic)
    hidden: dict[str, Any] = field(default_factory=dict)
    """What Resource Manager does not show, such as private keys."""

    @property
    def id(self) -> str:
        return self.path.text

    @property
    def properties(self) -> Document:
        found: Document = self.body.setdefault("properties", {})
        return found


@dataclass(frozen=True, kw_only=True)
class Use:
    """A right that was checked."""

    principal: str
    action: str
    is_data_action: bool
    scope: str
    allowed: bool


class Store:
    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.entries: dict[str, Entry] = {}
        self.deleted_vaults: dict[str, list[Entry]] = {}
        """Each vault with its keys, by name."""
        self.journal: dict[Use, None] = {}

    def find(self, id_: str) -> Entry | None:
        return self.entries.get(id_.lower().rstrip("/"))

    def get(self, id_: str) -> Entry:
        return self.entries[id_.lower()]

    def add(self, entry: Entry) -> Entry:
        self.entries[entry.id.lower()] = entry
        return entry

    def seed(self, id_: str, body: Document) -> Entry:
        """Adds a resource without any check."""
        path = parse(id_)
        named = {"id": path.text, "name": path.name, "type": path.type}
        return self.add(Entry(path=path, body=body | named))

    def remove(self, id_: str) -> list[Entry]:
        """Removes the resource and everything below it."""
        return [self.entries.pop(each.id.lower()) for each in self.below(id_)]

    def below(self, scope: str) -> list[Entry]:
        return [each for each in self.entries.values() if is_within(each.id, scope)]

    def of_type(self, type_: str, scope: str = "/") -> list[Entry]:
        wanted = type_.lower()
        typed = (each for each in self.entries.values() if each.path.type.lower() == wanted)
        return [each for each in typed if is_within(each.id, scope)]

    def named(self, type_: str, name: str) -> Entry | None:
        return next((each for each in self.of_type(type_) if same(each.path.name, name)), None)

    def users_of(self, id_: str) -> Iterator[Entry]:
        """Other resources that refer to it or to a child of it."""
        for each in self.entries.values():
            if not is_within(each.id, id_) and any(
                is_within(reference, id_) for reference in references(each.body)
            ):
                yield each
