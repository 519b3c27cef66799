"""The outcome of an operation as JSON."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.cli.redaction import redact
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.deployments.failure import failures
from clickhouse_byoc.operations.deployments.operation import Outcome
from clickhouse_byoc.operations.deployments.progress import Changed, Failure


def document(outcome: Outcome) -> dict[str, Any]:
    progress = outcome.progress
    return {
        "operation": outcome.operation.name,
        "stack": outcome.stack,
        "result": outcome.result.value,
        "seconds": round(outcome.seconds, 1),
        "changes": counts(progress.counts),
        "layers": {
            layer.name: counts(layer.counts) | {"seconds": round(layer.seconds, 1)}
            for layer in progress.layers
        },
        "resources": [changed(each) for each in progress.changed],
        "keys": progress.key_changes,
        "failures": [] if outcome.ok else [failed(each) for each in failures(outcome)],
        "warnings": [redact(text) for text in progress.warnings],
        "outputs": outcome.outputs,
    }


def counts(found: dict[Change, int]) -> dict[str, int]:
    return {change.value: found.get(change, 0) for change in Change}


def changed(each: Changed) -> dict[str, Any]:
    return {
        "change": each.change.value,
        "layer": each.resource.layer,
        "type": each.resource.type,
        "name": each.resource.name,
        "urn": each.resource.urn,
        "properties": list(each.properties),
    }


def failed(each: Failure) -> dict[str, Any]:
    return {
        "layer": each.resource.layer if each.resource else None,
        "urn": each.resource.urn if each.resource else None,
        "message": redact(each.message),
    }
