"""Users' own server configuration: as a Warehouse or Service has it, and as a replica gets it."""

import hashlib
import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from xml.etree import ElementTree

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.schemas.fields import Conversion, Field
from clickhouse_byoc.contract.schemas.parts import OBJECT_PATTERN, Schema, record, text

FILES_FOLDER = "/etc/clickhouse-files"
"""Where servers find the files of the Secret."""
MAX_ENTRIES = 200
MAX_VALUE_LENGTH = 4096
MAX_FILES_BYTES = 900 * 1024
"""A Secret holds 1 MiB, and that of a replica also has the settings."""


class Group(StrEnum):
    """The fields of `serverConfig` that map names to values."""

    SETTINGS = "settings"
    SECRET_SETTINGS = "secretSettings"  # noqa: S105 - the name of a field
    MERGE_TREE = "mergeTree"
    MACROS = "macros"


@dataclass(frozen=True, kw_only=True, order=True)
class Entry:
    group: Group
    name: str
    value: str
    """The value itself or, for a secret setting, its key in the Secret."""


@dataclass(frozen=True, kw_only=True)
class ServerConfig:
    entries: tuple[Entry, ...] = ()
    files_secret: str = ""
    revision: str = ""

    def values(self, group: Group) -> dict[str, str]:
        return {each.name: each.value for each in self.entries if each.group is group}

    @property
    def is_empty(self) -> bool:
        return not self.entries and not self.files_secret


@dataclass(frozen=True, kw_only=True)
class ReplicaConfig:
    """The configuration of a warehouse and one of its services, with the content of their
    Secrets. All fields are empty if there is none."""

    digest: str = ""
    xml: str = field(default="", repr=False)
    files: tuple[tuple[str, bytes], ...] = field(default=(), repr=False)
    secret_values: tuple[str, ...] = field(default=(), repr=False)
    problem: str = ""
    """Why no replica can be created with this configuration."""

    def setting(self, name: str) -> str | None:
        """The text of a top-level element, or None if the user has not set it."""
        return ElementTree.fromstring(self.xml).findtext(name) if self.xml else None  # noqa: S314 - we wrote it


def server_config_from(section: ReadOnlyDocument | None) -> ServerConfig:
    section = section or {}
    entries = (
        Entry(group=group, name=name, value=value_text(value))
        for group in Group
        for name, value in (section.get(group) or {}).items()
    )
    return ServerConfig(
        entries=tuple(sorted(entries)),
        files_secret=section.get("filesSecret") or "",
        revision=section.get("revision") or "",
    )


def value_text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def server_config_section(config: ServerConfig) -> Mapping[str, object]:
    """Omits empty fields."""
    groups = {group.value: config.values(group) for group in Group}
    fields = {**groups, "filesSecret": config.files_secret, "revision": config.revision}
    return {name: value for name, value in fields.items() if value}


def server_config_id(warehouse: ServerConfig, service: ServerConfig) -> str:
    """The status of a service records this ID, so releases must agree on it. It is empty if there
    is no configuration."""
    sections = [server_config_section(warehouse), server_config_section(service)]
    if not any(sections):
        return ""
    return hashlib.sha256(json.dumps(sections, sort_keys=True).encode()).hexdigest()[:16]


DESCRIPTIONS = {
    Group.SETTINGS: "Server settings by their path in config.xml, such as kafka.security_protocol.",
    Group.SECRET_SETTINGS: "Server settings whose values are in filesSecret, each with its key"
    " there.",
    Group.MERGE_TREE: "Defaults for the settings of MergeTree tables.",
    Group.MACROS: "Macros for table definitions.",
}
FILES_SECRET = f"Secret in the same namespace whose keys become files in {FILES_FOLDER}."


def mapping(description: str) -> Schema:
    return {
        "type": "object",
        "description": description,
        "maxProperties": MAX_ENTRIES,
        "additionalProperties": {"x-kubernetes-int-or-string": True},
    }


SCHEMA = record(
    "Your own server configuration. That of a service is added to that of its warehouse. After a"
    " change, new replicas replace the existing ones.",
    {
        **{group.value: mapping(description) for group, description in DESCRIPTIONS.items()},
        "filesSecret": text(FILES_SECRET, minLength=1, maxLength=253, pattern=OBJECT_PATTERN),
        "revision": text(
            "Any new value makes the controller read the Secret at once, instead of within two"
            " minutes.",
            maxLength=64,
        ),
    },
)
SERVER_CONFIG = Field(**SCHEMA, convert=Conversion(dict, server_config_from))
"""Warehouse and Service both have this field."""
