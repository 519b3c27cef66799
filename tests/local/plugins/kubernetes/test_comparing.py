"""What the server makes of an object, and whether that is a change of the program's fields.

The expectations follow provider/pkg/provider/provider.go of pulumi-kubernetes (`pruneLiveState` and
`normalizeInputs`).
"""

from __future__ import annotations

import base64
from typing import Any

import pytest

from clickhouse_byoc.local.plugins.kubernetes.comparing import (
    importable_inputs,
    prune_to_shape,
    with_data,
)
from clickhouse_byoc.local.plugins.kubernetes.discovery import ObjectKind

BUILT_IN = ObjectKind(api_version="apps/v1", kind="Deployment")
CUSTOM = ObjectKind(api_version="example.test/v1", kind="Thing")
DEFINITION = ObjectKind(api_version="apiextensions.k8s.io/v1", kind="CustomResourceDefinition")
INPUTS: dict[str, Any] = {
    "metadata": {"name": "one", "labels": {"a": "b"}},
    "spec": {
        "replicas": 2,
        "containers": [{"name": "main", "limits": {"cpu": "1000m"}}],
        "args": ["--a", "--b"],
    },
}
STORED: dict[str, Any] = {
    "metadata": {"name": "one", "uid": "7", "labels": {"a": "b", "injected": "yes"}},
    "spec": {
        "replicas": 2,
        "containers": [
            {"name": "main", "limits": {"cpu": "1"}, "pull": "Always"},
            {"name": "injected"},
        ],
        "args": ["--a", "--b"],
        "strategy": "Rolling",
    },
    "status": {"ready": 2},
}


def spec(base: dict[str, Any], **changes: Any) -> dict[str, Any]:
    return base | {"spec": base["spec"] | changes}


def test_fields_of_others_and_defaults_are_left_out() -> None:
    assert prune_to_shape(INPUTS, STORED, BUILT_IN) == INPUTS


def test_changed_and_missing_fields_are_seen_as_they_are() -> None:
    changed = spec(STORED, replicas=5)
    del changed["spec"]["args"]
    found = prune_to_shape(INPUTS, changed, BUILT_IN)
    assert found["spec"]["replicas"] == 5
    assert "args" not in found["spec"]


ZEROS = {"priority": 0, "paused": False, "empty": {}, "none": []}


@pytest.mark.parametrize("kind", [CUSTOM, DEFINITION], ids=str)
def test_a_zero_that_the_server_drops_is_a_change_of_custom_kinds_alone(kind: ObjectKind) -> None:
    """Seen with the genuine plugin: `additionalPrinterColumns: [0]: + priority: 0`, always."""
    assert prune_to_shape(spec(INPUTS, **ZEROS), STORED, BUILT_IN) == spec(INPUTS, **ZEROS)
    assert not ZEROS.keys() & prune_to_shape(spec(INPUTS, **ZEROS), STORED, kind)["spec"].keys()


def test_a_quantity_in_another_form_is_a_change_of_custom_kinds_alone() -> None:
    assert prune_to_shape(INPUTS, STORED, CUSTOM)["spec"]["containers"][0]["limits"] == {"cpu": "1"}
    twice = spec(STORED, containers=[{"name": "main", "limits": {"cpu": "2"}}])
    assert prune_to_shape(INPUTS, twice, BUILT_IN)["spec"]["containers"][0]["limits"] == {
        "cpu": "2"
    }


def test_texts_of_a_secret_are_compared_as_data() -> None:
    secret = {"kind": "Secret", "data": {"b": "Yg=="}, "stringData": {"a": "one"}}
    assert with_data(secret) == {
        "kind": "Secret",
        "data": {"a": base64.b64encode(b"one").decode(), "b": "Yg=="},
    }
    assert with_data({"kind": "ConfigMap", "stringData": {}}) == {
        "kind": "ConfigMap",
        "stringData": {},
    }


def test_an_import_takes_what_a_program_can_set() -> None:
    found = importable_inputs(STORED)
    assert "status" not in found
    assert set(found["metadata"]) == {"name", "labels"}
