"""The outputs that a preview shows."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.local.plugins.provider import UNKNOWN, Props, State

MADE_ON_CREATION = ("uid", "creationTimestamp")
CHANGED_BY_WRITING = ("resourceVersion", "generation")
ALLOCATED_FIELDS = {
    ("v1", "Service"): ("clusterIP", "clusterIPs", "healthCheckNodePort"),
    ("v1", "PersistentVolumeClaim"): ("volumeName",),
    ("v1", "Pod"): ("nodeName",),
}
"""Fields of the spec that a dry run fills in differently from the real run."""


def unknown_outputs(inputs: Props, before: State | None) -> Props:
    """Predicts the outputs without the API server, by merging the inputs over the previous
    object."""
    if before is None:
        return _outputs_after_create(inputs, inputs)
    merged: Props = _deep_merge(before.outputs, inputs)
    return _outputs_after_write(merged)


def expected_outputs(inputs: Props, answer: Props, before: State | None) -> Props:
    """Returns the outputs from the API server's dry run. Like the official plugin, this reports its
    placeholder for a cluster IP and its empty status as known, although the update gets other
    values."""
    metadata = {k: v for k, v in answer["metadata"].items() if k != "managedFields"}
    metadata["name"] = inputs["metadata"]["name"]
    answer = answer | {"metadata": metadata}
    if before is not None:
        return _outputs_after_write(answer)
    placeholders = {key: answer[key] for key in ("spec", "status") if key in answer}
    return _outputs_after_create(inputs, answer) | placeholders


def _outputs_after_create(inputs: Props, outputs: Props) -> Props:
    metadata = outputs.get("metadata")
    if isinstance(metadata, dict):
        unknown = dict.fromkeys((*MADE_ON_CREATION, *CHANGED_BY_WRITING), UNKNOWN)
        outputs = outputs | {"metadata": metadata | unknown}
    spec, wanted = outputs.get("spec"), inputs.get("spec")
    if isinstance(spec, dict) and isinstance(wanted, dict):
        allocated = ALLOCATED_FIELDS.get(
            (str(inputs.get("apiVersion")), str(inputs.get("kind"))), ()
        )
        unknown = {name: UNKNOWN for name in allocated if name not in wanted}
        outputs = outputs | {"spec": spec | unknown}
    return outputs | {"status": UNKNOWN}


def _outputs_after_write(outputs: Props) -> Props:
    metadata = outputs.get("metadata")
    if isinstance(metadata, dict):
        unknown = dict.fromkeys(CHANGED_BY_WRITING, UNKNOWN)
        outputs = outputs | {"metadata": metadata | unknown}
    return outputs


def _deep_merge(old: Any, new: Any) -> Any:
    if isinstance(old, dict) and isinstance(new, dict):
        return old | {key: _deep_merge(old.get(key), value) for key, value in new.items()}
    return new
