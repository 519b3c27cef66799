"""The keys by which code declares a warehouse, a service or a pipe, and their fields in its spec.

The stack file, the library, the plan, drift and the export all use these tables.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from clickhouse_byoc.contract.pipes.model import SPEC as PIPE_SPEC
from clickhouse_byoc.contract.routing import Routing
from clickhouse_byoc.contract.schemas.defaults import with_defaults
from clickhouse_byoc.contract.schemas.parts import Schema
from clickhouse_byoc.contract.server_config import Group, value_text

Values = dict[str, Any]
"""The values of keys by their dotted names, such as `idle.enabled`, as code writes them."""


def unchanged(value: Any) -> Any:
    return value


@dataclass(frozen=True)
class Key:
    name: str
    field: str = ""
    """The dotted path in the spec, if it is not the name."""
    read: Callable[[Any], Any] = unchanged
    """Converts the value of the field to that of the key."""
    write: Callable[[Any], Any] = unchanged
    absent: Any = None
    """The value of the key while the spec lacks the field."""
    has_entries: bool = False
    """Each entry of this mapping is a key of its own."""
    is_fixed: bool = False
    is_request: bool = False
    """Each new value asks for an action, so an earlier value is never brought back."""

    @property
    def path(self) -> list[str]:
        return (self.field or self.name).split(".")


SERVER_CONFIG = (
    *(Key(f"serverConfig.{each}", write=value_text, has_entries=True) for each in Group),
    Key("serverConfig.filesSecret"),
)
WAREHOUSE = (
    Key("displayName"),
    Key("version"),
    Key("channel"),
    Key("maintenanceWindow"),
    Key("storageProfile", is_fixed=True),
    Key("acceptExperimental"),
    Key("disk", is_fixed=True),
    Key("tde", "encryption", lambda _: True, lambda _: {}, absent=False, is_fixed=True),
    Key("seeding"),
    Key("garbage"),
    Key("dataRetention"),
    Key("systemTables"),
    Key("carrySystemLogs"),
    Key("keeper.replicas"),
    Key("keeper.memoryGib"),
    Key("keeper.volumeGib", is_fixed=True),
    Key("volumeGib", "replicaVolume.sizeGib"),
    Key("volumeThroughput", "replicaVolume.throughput"),
    Key("packedParts"),
    Key("backup.enabled"),
    Key("backup.periodHours"),
    Key("backup.startTime"),
    Key("backup.keepDays", "backup.retentionHours", lambda h: h // 24, lambda days: days * 24),
    Key("backup.bucket"),
    Key("users", has_entries=True),
    *SERVER_CONFIG,
)
SERVICE = (
    Key("warehouse", is_fixed=True),
    Key("displayName"),
    Key("role", is_fixed=True),
    Key("access", is_fixed=True),
    Key("replicas"),
    Key("memoryGib", "memory.minGib"),
    Key("maxMemoryGib", "memory.maxGib"),
    Key("scaling.mode"),
    Key("scaling.policy"),
    Key("scaling.horizontal"),
    Key("idle.enabled"),
    Key("idle.timeoutMinutes"),
    Key("schedule", absent=[]),
    Key(
        "allowedCidrs",
        "allowlist",
        lambda entries: sorted(each["cidr"] for each in entries),
        lambda cidrs: [{"cidr": each} for each in dict.fromkeys(cidrs)],
        absent=[],
    ),
    Key("tls", read=lambda tls: {"hosts": [], **tls}),
    Key("mysql", absent=False),
    Key("routing", absent=Routing.SPREAD.value),
    Key("zoneSafeInserts"),
    Key("ownMerges", absent=False),
    Key("settings", has_entries=True),
    Key(
        "tags",
        read=lambda tags: {each["key"]: each.get("value", "") for each in tags},
        write=lambda tags: [{"key": key, "value": value} for key, value in tags.items()],
        absent={},
    ),
    *SERVER_CONFIG,
)
FIXED_IN_PIPES = (
    *("service", "destination.database", "destination.table", "source.postgres.database"),
    *(f"source.bucket.{each}" for each in ("url", "format", "isContinuous")),
    *(f"source.kafka.{each}" for each in ("topics", "format", "consumerGroup", "offset")),
)
FIXED_IN_BUCKET_PIPES = ("destination.columns", "fieldMappings")

IS_ACTION = "a command sets it to ask for one action"
OF_DEPLOYMENT = "the deployment chooses it"
WITHOUT_KEY: Mapping[str, Mapping[str, str]] = {
    "Warehouse": {
        **dict.fromkeys(
            ("urgentVersion", "forcedVersion", "restoreFrom", "serverConfig.revision"), IS_ACTION
        ),
        "usersRevision": IS_ACTION,
        **dict.fromkeys(
            ("image", "keeper.image", "dataBucket", "serviceAccount", "credentialsSecret"),
            OF_DEPLOYMENT,
        ),
        "replicaVolume.storageClass": OF_DEPLOYMENT,
        "replicaVolume.grows": "a volume grows unless volumeGib is set",
        "shareOnceVerified": "it holds unless seeding or garbage is set",
    },
    "Service": {
        **dict.fromkeys(("desired", "restartToken", "serverConfig.revision"), IS_ACTION),
        "image": OF_DEPLOYMENT,
        "memory.gib": "it is the present size, between memoryGib and maxMemoryGib",
        "privateEndpoints": "it only records endpoints that the stack file accepts",
    },
    "Pipe": {"apiFields": "the API only returns them, and they have no effect"},
}
"""The fields that code cannot declare, each with the reason."""


def pipe_keys(schema: Schema, prefix: str = "") -> Iterator[Key]:
    """Yields a key for each field. Code has the names of the object."""
    for own, field in schema["properties"].items():
        name, items = prefix + own, field.get("items", {})
        if "properties" in field:
            yield from pipe_keys(field, f"{name}.")
        elif name not in WITHOUT_KEY["Pipe"]:
            yield Key(
                name,
                read=partial(complete_items, items) if "properties" in items else unchanged,
                has_entries="additionalProperties" in field,
                is_fixed=name in FIXED_IN_PIPES,
                is_request=own in ("restartToken", "resyncToken"),
            )


def complete_items(schema: Schema, items: Sequence[Mapping[str, Any]]) -> Any:
    return [with_defaults(schema, each) for each in items] or None


KEYS: Mapping[str, Sequence[Key]] = {
    "Warehouse": WAREHOUSE,
    "Service": SERVICE,
    "Pipe": tuple(pipe_keys(PIPE_SPEC)),
}


def find_key(kind: str, name: str) -> tuple[Key, list[str]] | None:
    """Returns the key with the path of its field, or None for a key of a later release."""
    for key in KEYS[kind]:
        if key.has_entries and name.startswith(f"{key.name}."):
            return key, [*key.path, name.removeprefix(f"{key.name}.")]
        if name == key.name:
            return key, key.path
    return None


def fixed_keys(kind: str, present: Values) -> list[str]:
    """`present` has the values of the object."""
    further = FIXED_IN_BUCKET_PIPES if "source.bucket.url" in present else ()
    return [key.name for key in KEYS[kind] if key.is_fixed or key.name in further]


def request_keys(kind: str) -> list[str]:
    return [key.name for key in KEYS[kind] if key.is_request]


def values_in(kind: str, section: Mapping[str, Any]) -> Values:
    """Returns the keys that a section of a stack file sets."""
    found: Values = {}
    for key in KEYS[kind]:
        if (value := value_at(section, key.name.split("."))) is not None:
            entries = {f"{key.name}.{n}": v for n, v in value.items()} if key.has_entries else None
            found |= {key.name: value} if entries is None else entries
    return found


def section_of(kind: str, values: Values) -> dict[str, Any]:
    """Nests the values as a stack file does."""
    section: dict[str, Any] = {}
    for name, value in values.items():
        if found := find_key(kind, name):
            key, path = found
            put(section, key.name.split(".") + (path[-1:] if key.has_entries else []), value)
    return section


def value_at(document: Any, path: Sequence[str]) -> Any:
    for name in path:
        document = (document or {}).get(name)
    return document


def put(document: dict[str, Any], path: Sequence[str], value: Any) -> None:
    """Sets a nested field. None removes it, with the sections that it leaves empty."""
    name, *rest = path
    if rest:
        put(document.setdefault(name, {}), rest, value)
        value = document[name] or None
    document[name] = value
    if value is None:
        del document[name]
