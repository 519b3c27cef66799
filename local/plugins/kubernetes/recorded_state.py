"""What the plugin records of an object, in the form that the official plugin reads and writes."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.local.plugins.kubernetes.identity import (
    FIELD_MANAGER_KEY,
    with_dashes,
    with_underscores,
)
from clickhouse_byoc.local.plugins.provider import Props, State

INPUTS_KEY = "__inputs"
INITIAL_VERSION_KEY = "__initialApiVersion"
OWN_KEYS = frozenset({INPUTS_KEY, INITIAL_VERSION_KEY, FIELD_MANAGER_KEY})


def outputs_of(object_: Props, inputs: Props, manager: Any, first: Props | None = None) -> Props:
    """`first` is the previous record, from which the object's initial API version is kept."""
    metadata = {k: v for k, v in object_["metadata"].items() if k != "managedFields"}
    version = (first or {}).get(INITIAL_VERSION_KEY) or object_.get("apiVersion", "")
    live: Props = with_underscores(object_ | {"metadata": metadata})
    return live | {
        INPUTS_KEY: with_underscores(inputs),
        INITIAL_VERSION_KEY: version,
        FIELD_MANAGER_KEY: manager,
    }


def live_of(before: State) -> Props:
    """The object as the server last answered it. A creation that was taken in after a killed engine
    has no outputs yet."""
    recorded = {name: value for name, value in before.outputs.items() if name not in OWN_KEYS}
    found: Props = with_dashes(recorded or before.inputs)
    return found


def inputs_of(before: State) -> Props:
    """Returns the recorded inputs. Earlier versions of this plugin did not repeat them among the
    outputs, so the engine's own record is the fallback."""
    found: Props = with_dashes(before.outputs.get(INPUTS_KEY) or before.inputs)
    return found
