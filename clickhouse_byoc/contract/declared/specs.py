"""Reads the values of keys from a spec, and writes them into one."""

from copy import deepcopy
from typing import Any

from clickhouse_byoc.contract import service_spec, warehouse_spec
from clickhouse_byoc.contract.declared.keys import (
    KEYS,
    Values,
    find_key,
    put,
    request_keys,
    value_at,
)
from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.limits import MIN_MEMORY_GIB
from clickhouse_byoc.contract.new_warehouse import new_warehouse_spec
from clickhouse_byoc.contract.pipes import model as pipe
from clickhouse_byoc.contract.routing import initial_routing
from clickhouse_byoc.contract.scaling import INITIAL_POLICY, Mode
from clickhouse_byoc.contract.schemas.defaults import with_defaults
from clickhouse_byoc.contract.service_spec import Access
from clickhouse_byoc.contract.stored_spec import stored_fields
from clickhouse_byoc.contract.warehouse_spec import Disk

SCHEMAS = {"Warehouse": warehouse_spec.SPEC, "Service": service_spec.SPEC, "Pipe": pipe.SPEC}
SHARING = ("seeding", "garbage")
"""Without these keys, `byoc verify` decides."""


def read_values(kind: str, spec: ReadOnlyDocument) -> Values:
    """Returns the keys that have a value in the spec or by the defaults of the API server."""
    spec, found = with_defaults(SCHEMAS[kind], spec), Values()
    for key in KEYS[kind]:
        stored = value_at(spec, key.path)
        if key.has_entries:
            found |= {f"{key.name}.{name}": value for name, value in (stored or {}).items()}
        else:
            found[key.name] = key.absent if stored is None else key.read(stored)
    if value_at(spec, ["replicaVolume", "grows"]):
        found["volumeGib"] = None
    if found.get("scaling.mode") != Mode.APPLY and (gib := value_at(spec, ["memory", "gib"])):
        found["memoryGib"] = gib
    return {name: value for name, value in found.items() if value is not None}


def as_stored(kind: str, values: Values) -> Values:
    """Returns the values as `read_values` would find them, such as with a list in its order."""
    stored = read_values(kind, put_values(kind, {}, values))
    return {name: stored[name] for name in values if name in stored}


def put_values(kind: str, spec: ReadOnlyDocument, values: Values) -> Document:
    changed = deepcopy(dict(spec))
    for name, value in values.items():
        if found := find_key(kind, name):
            key, path = found
            is_absent = value is None or (value == key.absent and not value)
            put(changed, path, None if is_absent else key.write(value))
    return changed


def new_spec(kind: str, values: Values) -> Document:
    """Returns the spec with which an object is created."""
    asked = put_values(kind, {}, values)
    if kind == "Warehouse":
        return new_warehouse_spec(asked)
    if kind == "Pipe":
        return asked
    low = values.get("memoryGib", MIN_MEMORY_GIB)
    routing = initial_routing(read_only=values.get("access") == Access.READ_ONLY)
    defaults = {
        "memoryGib": low,
        "maxMemoryGib": low,
        "scaling.policy": INITIAL_POLICY.value,
        "routing": routing.value,
    }
    spec = put_values(kind, {}, defaults | values)
    if band := values.get("scaling.horizontal"):
        replicas = values.get("replicas", band["minReplicas"])
        spec["replicas"] = clamp(replicas, band["minReplicas"], band["maxReplicas"])
    return spec


def change_spec(kind: str, spec: ReadOnlyDocument, changes: Values, declared: Values) -> Document:
    """Returns the spec with changed keys, and with the fields that have to follow them. None stands
    for a key that was removed from the code, which gets the value of a new object."""
    present = read_values(kind, spec)
    kept = stored_fields(present, (*SHARING, *request_keys(kind)))
    defaults = read_values(kind, new_spec(kind, declared)) | kept
    wanted = {name: defaults.get(name) if new is None else new for name, new in changes.items()}
    wanted = {name: new for name, new in wanted.items() if new != present.get(name)}
    changed = put_values(kind, with_defaults(SCHEMAS[kind], spec), wanted)
    if kind == "Service":
        fit_size(changed, spec, wanted, has_maximum="maxMemoryGib" in declared)
        keep_descriptions(changed, spec)
        return with_defaults(SCHEMAS[kind], changed)
    if "volumeGib" in wanted:
        grows = changes["volumeGib"] is None and changed["disk"] == Disk.OBJECT_STORAGE
        put(changed, ["replicaVolume", "grows"], grows)
    if any(changes.get(name) is not None for name in SHARING):
        put(changed, ["shareOnceVerified"], None)
    return with_defaults(SCHEMAS[kind], changed)


def fit_size(
    spec: Document, before: ReadOnlyDocument, wanted: Values, *, has_maximum: bool
) -> None:
    """Keeps the size that the autoscaler or a person has chosen, as far as the bounds allow."""
    memory, was = spec["memory"], before["memory"]
    if "memoryGib" in wanted:
        if not has_maximum and "maxMemoryGib" not in wanted:
            highest = was["maxGib"] if was["minGib"] < was["maxGib"] else 0
            memory["maxGib"] = max(memory["minGib"], highest)
        if spec["scaling"]["mode"] != Mode.APPLY:
            memory.pop("gib", None)
    if "gib" in memory and memory != was:
        memory["gib"] = clamp(memory["gib"], memory["minGib"], memory["maxGib"])
    band = spec["scaling"].get("horizontal")
    if band and wanted.keys() & {"replicas", "scaling.horizontal"}:
        spec["replicas"] = clamp(spec["replicas"], band["minReplicas"], band["maxReplicas"])


def keep_descriptions(spec: Document, before: ReadOnlyDocument) -> None:
    entries: dict[str, Any] = {each["cidr"]: each for each in before.get("allowlist", ())}
    if "allowlist" in spec:
        spec["allowlist"] = [entries.get(each["cidr"], each) for each in spec["allowlist"]]


def clamp(value: int, smallest: int, largest: int) -> int:
    return min(max(value, smallest), largest)
