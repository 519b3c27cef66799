"""The record of what code has declared for an object, and what follows from it: decision 0191.

An update applies the keys that differ from the record. Drift is where the spec differs from it.
"""

import json
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.declared.keys import Values, find_key, fixed_keys, value_at
from clickhouse_byoc.contract.declared.specs import change_spec, read_values
from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.contract.scaling import Mode
from clickhouse_byoc.contract.stored_spec import stored_spec

DECLARED = f"{GROUP}/declared"
"""This annotation has the declared keys with their values, as JSON."""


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
    Without a record, it is unknown which edits are meant, so there are none."""
    recorded = recorded_values(document)
    if recorded is None:
        return {}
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
    fixed = fixed_keys(document["kind"])
    changes = changed_keys(document, follow_code(document, declared))
    return [each for each in changes if each.key in fixed]


def reapply(document: ReadOnlyDocument) -> Document:
    """Returns the object with the recorded value of each key that can change."""
    fixed = fixed_keys(document["kind"])
    changes = {each.key: each.new for each in find_drift(document) if each.key not in fixed}
    return with_changes(document, changes, recorded_values(document) or {})


def with_changes(document: ReadOnlyDocument, changes: Values, declared: Values) -> Document:
    if not changes:
        return dict(document)
    spec = change_spec(document["kind"], stored_spec(document), changes, declared)
    return {**document, "spec": spec}


def values_of(document: ReadOnlyDocument) -> Values:
    return read_values(document["kind"], stored_spec(document))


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
        if not is_automatic(name, live, declared)
    ]


def is_automatic(name: str, live: Values, declared: Values) -> bool:
    """Checks whether the autoscaler or a declared schedule may have chosen the live size."""
    band = live.get("scaling.horizontal")
    if name == "replicas" and band and live["scaling.mode"] == Mode.APPLY:
        return bool(band["minReplicas"] <= live[name] <= band["maxReplicas"])
    rules = declared.get("schedule", ()) if name in ("replicas", "memoryGib") else ()
    return any(rule.get(name) == live[name] for rule in rules)
