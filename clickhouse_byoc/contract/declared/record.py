"""The record of what code has declared for an object, and what follows from it: decision 0191.

An update applies the keys that differ from the record. Drift is where the spec differs from it.
"""

import json
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.declared.keys import (
    Values,
    find_key,
    fixed_keys,
    request_keys,
    value_at,
)
from clickhouse_byoc.contract.declared.lines import NOT_APPLIED
from clickhouse_byoc.contract.declared.specs import change_spec, read_values
from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.contract.scaling import Mode
from clickhouse_byoc.contract.schemas.records import read
from clickhouse_byoc.contract.stored_spec import stored_spec
from clickhouse_byoc.contract.users import UserSpec, digest
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of

DECLARED = f"{GROUP}/declared"
"""This annotation has the declared keys with their values, as JSON."""
USER_PREFIX = "users."


@dataclass(frozen=True, kw_only=True)
class KeyChange:
    key: str
    old: Any
    new: Any

    def __str__(self) -> str:
        return f"{self.key}: {value_text(self.old)} -> {value_text(self.new)}"

    def as_drift(self) -> str:
        return f"{self.key} is {value_text(self.old)}, not {value_text(self.new)}"


def value_text(value: Any) -> str:
    return "not set" if value is None else json.dumps(value, sort_keys=True)


def record_text(declared: Values) -> str:
    return json.dumps(declared, sort_keys=True)


def recorded_values(document: ReadOnlyDocument) -> Values | None:
    """Returns None if no code has declared the object, or only that of an earlier release."""
    text = value_at(document, ["metadata", "annotations", DECLARED])
    return None if text is None else dict(json.loads(text))


def edited_keys(document: ReadOnlyDocument, declared: Values) -> Values:
    """Returns the keys whose value in the code has changed, with None for those that it has lost.
    Without a record, it is unknown which edits are meant, so only new users count."""
    recorded = recorded_values(document)
    if recorded is None:
        new = (name for name in declared if name.startswith(USER_PREFIX))
        return {name: declared[name] for name in new if name not in stored_values(document)}
    names = (name for name in recorded | declared if find_key(document["kind"], name))
    return {name: declared.get(name) for name in names if declared.get(name) != recorded.get(name)}


def follow_code(document: ReadOnlyDocument, declared: Values) -> Document:
    """Returns the object after an update with these declared keys."""
    changed = with_changes(document, edited_keys(document, declared), declared)
    metadata = document["metadata"]
    annotations = {**metadata.get("annotations", {}), DECLARED: record_text(declared)}
    return changed | {"metadata": {**metadata, "annotations": annotations}}


def find_fixed_edits(document: ReadOnlyDocument, declared: Values) -> list[KeyChange]:
    """Returns the edits of keys that cannot change."""
    fixed = fixed_keys(document["kind"], values_of(document))
    changes = changed_keys(document, follow_code(document, declared))
    return [each for each in changes if each.key in fixed]


def reapply(document: ReadOnlyDocument) -> Document:
    """Returns the object with the recorded value of each key that can change."""
    fixed = fixed_keys(document["kind"], values_of(document))
    changes = {each.key: each.new for each in find_drift(document) if each.key not in fixed}
    changed = with_changes(document, changes, recorded_values(document) or {})
    if any(name.startswith(USER_PREFIX) for name in changes):
        spec = stored_spec(changed)
        changed["spec"] = spec | {"usersRevision": digest(spec.get("usersRevision"))}
    return changed


def with_changes(document: ReadOnlyDocument, changes: Values, declared: Values) -> Document:
    if not changes:
        return dict(document)
    spec = change_spec(document["kind"], stored_spec(document), changes, declared)
    return {**document, "spec": spec}


def stored_values(document: ReadOnlyDocument) -> Values:
    return read_values(document["kind"], stored_spec(document))


def values_of(document: ReadOnlyDocument) -> Values:
    """Returns the live values. A user that has been applied has the access that it has now."""
    values, revision = stored_values(document), stored_spec(document).get("usersRevision", "")
    for seen in warehouse_status_of(document).users if document["kind"] == "Warehouse" else ():
        entry = values.get(name := USER_PREFIX + seen.name)
        if entry and seen.applied == read(UserSpec, entry).request(revision):
            live = entry | {"access": seen.access, "databases": list(seen.databases)}
            values[name] = (
                {key: each for key, each in live.items() if each} if seen.access else None
            )
    return {name: value for name, value in values.items() if value is not None}


def describe_unapplied(document: ReadOnlyDocument) -> list[str]:
    """Returns a line for each user that the controller cannot apply."""
    users = warehouse_status_of(document).users if document["kind"] == "Warehouse" else ()
    return [f"{USER_PREFIX}{e.name}{NOT_APPLIED}{e.problem}" for e in users if e.problem]


def changed_keys(before: ReadOnlyDocument, after: ReadOnlyDocument) -> list[KeyChange]:
    old, new = values_of(before), values_of(after)
    names = (name for name in old | new if old.get(name) != new.get(name))
    return [KeyChange(key=name, old=old.get(name), new=new.get(name)) for name in names]


def find_drift(document: ReadOnlyDocument) -> list[KeyChange]:
    """Returns the keys that differ from the record, as changes from the live value."""
    declared, live = recorded_values(document) or {}, values_of(document)
    return [
        KeyChange(key=name, old=live.get(name), new=value)
        for name, value in declared.items()
        if find_key(document["kind"], name) and live.get(name) != value
        if not is_automatic(name, live, declared) and name not in request_keys(document["kind"])
    ]


def is_automatic(name: str, live: Values, declared: Values) -> bool:
    """Checks whether the autoscaler or a declared schedule may have chosen the live size."""
    band = live.get("scaling.horizontal")
    if name == "replicas" and band and live["scaling.mode"] == Mode.APPLY:
        return bool(band["minReplicas"] <= live[name] <= band["maxReplicas"])
    rules = declared.get("schedule", ()) if name in ("replicas", "memoryGib") else ()
    return any(rule.get(name) == live[name] for rule in rules)
