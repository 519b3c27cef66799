"""Stands in for a Helm release: applies the objects of a chart, without hooks or a history."""

from __future__ import annotations

import os
from collections.abc import Callable
from http import HTTPStatus
from typing import ClassVar

from clickhouse_byoc.local.plugins.kubernetes.annotations import annotations_of
from clickhouse_byoc.local.plugins.kubernetes.awaiting import wait_until_ready
from clickhouse_byoc.local.plugins.kubernetes.client import ApiError
from clickhouse_byoc.local.plugins.kubernetes.cluster import Cluster, kind_of
from clickhouse_byoc.local.plugins.kubernetes.helm_chart import CHART, render
from clickhouse_byoc.local.plugins.kubernetes.identity import ObjectName
from clickhouse_byoc.local.plugins.provider import (
    Call,
    Failure,
    InvalidInputsError,
    Property,
    Props,
    Resource,
    Schema,
    State,
)

TYPE = "kubernetes:helm.sh/v3:Release"
OBJECTS = "__objects"
"""The output that lists the installed objects."""
APPLY = {"fieldManager": "helm", "fieldValidation": "Strict", "force": "true"}


class HelmRelease(Resource):
    delete_before_replace = True
    schema: ClassVar[Schema] = {
        **dict.fromkeys(CHART, Property(required=True)),
        "name": Property(required=True, replaces=True),
        "namespace": Property(required=True, replaces=True),
        "compat": Property(),
        "createNamespace": Property(),
        "values": Property(),
        OBJECTS: Property(read_only=True, volatile=True),
    }

    def __init__(self, cluster: Callable[[], Cluster]) -> None:
        self._cluster = cluster

    def check(self, call: Call, inputs: Props, old: Props | None) -> Props:
        inputs = super().check(call, inputs, old)
        for name, known in CHART.items():
            if inputs[name] != known:
                reason = f"is {inputs[name]!r}, but the local cloud only has {known!r}"
                raise InvalidInputsError(Failure(property=name, reason=reason))
        return inputs

    def create(self, call: Call, inputs: Props) -> State:
        objects, namespace = render(inputs, os.environ, call.progress), inputs["namespace"]
        if inputs.get("createNamespace"):
            self._apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}})
        installed = [reference(self._apply(each)) for each in objects]
        return State(id=f"{namespace}/{inputs['name']}", outputs=inputs | {OBJECTS: installed})

    def settle(self, call: Call, state: State) -> Props:
        cluster = self._cluster()
        for each in state.outputs[OBJECTS]:
            kind = kind_of(each)
            wait_until_ready(call, cluster, kind, cluster.get(kind, ObjectName.of_object(each)))
        return state.outputs

    def read(self, call: Call, id_: str, before: State | None) -> State | None:
        """Helm reads its own record of a release, not the objects."""
        return before

    def update(self, call: Call, before: State, inputs: Props) -> Props:
        outputs = self.create(call, inputs).outputs
        wanted = {self._path(each) for each in outputs[OBJECTS]}
        self._remove([each for each in before.outputs[OBJECTS] if self._path(each) not in wanted])
        return outputs

    def delete(self, call: Call, before: State) -> None:
        """As with Helm, the namespace is not deleted."""
        self._remove(before.outputs[OBJECTS])

    def _apply(self, object_: Props) -> Props:
        return self._cluster().client.apply(self._path(object_), object_, APPLY).body

    def _remove(self, objects: list[Props]) -> None:
        for each in reversed([each for each in objects if not each["keep"]]):
            try:
                self._cluster().client.delete(self._path(each), {"propagationPolicy": "Background"})
            except ApiError as error:
                if error.code != HTTPStatus.NOT_FOUND:
                    raise

    def _path(self, object_: Props) -> str:
        return self._cluster().path(kind_of(object_), ObjectName.of_object(object_))


def reference(object_: Props) -> Props:
    metadata = object_["metadata"]
    return {
        "apiVersion": object_["apiVersion"],
        "kind": object_["kind"],
        "metadata": {key: metadata[key] for key in ("name", "namespace") if key in metadata},
        "keep": annotations_of(object_).get("helm.sh/resource-policy") == "keep",
    }
