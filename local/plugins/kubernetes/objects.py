"""All kinds of objects as one resource type."""

from __future__ import annotations

from collections.abc import Callable, Collection
from datetime import timedelta

from clickhouse_byoc.local.plugins.kubernetes.annotations import (
    DELETION_PROPAGATION,
    PROPAGATIONS,
    SKIP_AWAIT,
    WAIT_FOR,
    annotations_of,
    is_set,
    timeout_of,
)
from clickhouse_byoc.local.plugins.kubernetes.awaiting import (
    polls,
    wait_until_gone,
    wait_until_ready,
    why_unhealthy,
)
from clickhouse_byoc.local.plugins.kubernetes.client import Answer, ApiError, Unreachable
from clickhouse_byoc.local.plugins.kubernetes.cluster import Cluster
from clickhouse_byoc.local.plugins.kubernetes.comparing import (
    importable_inputs,
    normalize,
    prune_to_shape,
    with_data,
)
from clickhouse_byoc.local.plugins.kubernetes.discovery import UnknownKindError
from clickhouse_byoc.local.plugins.kubernetes.identity import (
    FIELD_MANAGER_KEY,
    ObjectName,
    field_manager,
    kind_of_type,
    with_dashes,
    with_kind,
    with_name,
)
from clickhouse_byoc.local.plugins.kubernetes.ignoring import is_ignored, without_ignored
from clickhouse_byoc.local.plugins.kubernetes.previewing import expected_outputs, unknown_outputs
from clickhouse_byoc.local.plugins.kubernetes.readiness import wait_for
from clickhouse_byoc.local.plugins.kubernetes.recorded_state import (
    INPUTS_KEY,
    inputs_of,
    live_of,
    outputs_of,
)
from clickhouse_byoc.local.plugins.kubernetes.replacing import delete_first, mark_replacements
from clickhouse_byoc.local.plugins.provider import (
    UNKNOWN,
    Call,
    Diff,
    Failure,
    InvalidInputsError,
    NotReadyError,
    PluginError,
    Props,
    Resource,
    State,
    contains_unknown,
)
from clickhouse_byoc.local.plugins.schema import changes

PREREQUISITES_TIMEOUT = timedelta(seconds=15)
"""How long a missing kind or namespace may take to appear, as with the official plugin."""

NOT_TO_BE_HAD = frozenset({403, 404})
"""After these responses to a dry run, the preview uses the inputs, like the official plugin. A
caller that may not write may not dry-run either, and a namespace may not exist yet."""

ALREADY_EXISTS = "AlreadyExists"

OWNERS = frozenset({"Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job", "CronJob"})

LEFT_DYING = frozenset({"Namespace", "Pod", "DaemonSet", "Deployment", "StatefulSet", "Job"})
"""Kinds whose deletion is not waited for either where `pulumi.com/skipAwait` is set."""


class ObjectExistsError(PluginError):
    """A creation never takes over an object that exists, also one that is being deleted."""

    def __init__(self, answer: str) -> None:
        super().__init__(
            f"{answer}. It is not this resource's: give a renamed resource an alias, or take the "
            "object in with `pulumi import`"
        )


class ClusterObject(Resource):
    repeats_inputs = False
    copies_of_inputs = (INPUTS_KEY,)

    def __init__(self, cluster: Callable[[], Cluster]) -> None:
        self._cluster = cluster
        """The connection is opened lazily, because a check or a diff needs none."""

    def secret_properties(self, type_: str) -> Collection[str]:
        kind = kind_of_type(type_)
        return ("data", "stringData") if (kind.api_version, kind.kind) == ("v1", "Secret") else ()

    def check(self, call: Call, inputs: Props, old: Props | None) -> Props:
        inputs = normalize(with_kind(call.type, inputs), kind_of_type(call.type))
        inputs = with_name(inputs, old, call.name, call.seed)
        timeout_of(inputs)
        expression = annotations_of(inputs).get(WAIT_FOR)
        if isinstance(expression, str) and wait_for(expression) is None:
            reason = f"must be condition=<type>[=<status>], not {expression!r}"
            raise InvalidInputsError(
                Failure(property=f'metadata.annotations["{WAIT_FOR}"]', reason=reason)
            )
        return inputs

    def diff(self, call: Call, before: State, inputs: Props) -> Diff:
        """Compares the program with the object as the server last returned it."""
        cluster, kind = self._cluster(), kind_of_type(call.type)
        recorded, live = normalize(inputs_of(before), kind), live_of(before)
        name = ObjectName.of_id(before.id)
        old, new = prune_to_shape(recorded, live, kind), inputs
        old["metadata"] = {**(old.get("metadata") or {}), "name": name.name}
        if name.namespace is not None:
            old = with_namespace(old, name.namespace)
            new = with_namespace(new, cluster.default_namespace)
        seen = [c for c in changes({}, old, new) if not is_ignored(c.path, call.ignore_changes)]
        found = mark_replacements(kind, seen, cluster.settings.mutable_kinds)
        return Diff(changes=tuple(found), delete_before_replace=delete_first(old, new))

    def plan(self, call: Call, inputs: Props, before: State | None) -> Props:
        """Returns the result of a dry run, or the known outputs if the API server cannot do one."""
        if contains_unknown(inputs):
            return unknown_outputs(inputs, before)
        cluster = self._cluster()
        try:
            answer = self._dry_run(call, cluster, inputs, before)
        except UnknownKindError:
            return unknown_outputs(inputs, before)
        except ApiError as error:
            if error.code in NOT_TO_BE_HAD or error.reason == ALREADY_EXISTS:
                return unknown_outputs(inputs, before)
            raise
        self._warn(call, cluster, answer.warnings)
        return expected_outputs(inputs, answer.body, before)

    def _dry_run(self, call: Call, cluster: Cluster, inputs: Props, before: State | None) -> Answer:
        if before is None:
            return cluster.create(inputs, dry_run=True)
        return self._apply_object(call, cluster, inputs, before, dry_run=True)

    def create(self, call: Call, inputs: Props) -> State:
        cluster = self._cluster()
        manager = field_manager(call.urn, {})
        object_ = self._create_object(call, cluster, inputs)
        outputs = outputs_of(object_, inputs, manager)
        return State(id=str(ObjectName.of_object(object_)), outputs=outputs, inputs=inputs)

    def _create_object(self, call: Call, cluster: Cluster, inputs: Props) -> Props:
        """Wait for a kind or a namespace that other resources make meanwhile."""
        for elapsed in polls(call):
            try:
                answer = cluster.create(inputs)
            except UnknownKindError:
                if elapsed >= PREREQUISITES_TIMEOUT:
                    raise
                call.progress(f"waiting for the kind {kind_of_type(call.type)}")
            except ApiError as error:
                if error.reason == ALREADY_EXISTS:
                    raise ObjectExistsError(str(error)) from error
                if error.code != 404 or elapsed >= PREREQUISITES_TIMEOUT:
                    raise
                call.progress(f"waiting: {error}")
            else:
                self._warn(call, cluster, answer.warnings)
                return answer.body
        raise AssertionError("looks never end")

    def settle(self, call: Call, state: State) -> Props:
        cluster, kind = self._cluster(), kind_of_type(call.type)
        ready = wait_until_ready(call, cluster, kind, state.outputs)
        if kind.kind == "CustomResourceDefinition":
            cluster.discovery.forget(ready["spec"]["group"])
        manager = state.outputs[FIELD_MANAGER_KEY]
        return outputs_of(ready, state.outputs[INPUTS_KEY], manager, state.outputs)

    def read(self, call: Call, id_: str, before: State | None) -> State | None:
        cluster = self._cluster()
        if cluster.given_up:
            return None
        try:
            live = cluster.find(kind_of_type(call.type), ObjectName.of_id(id_))
        except Unreachable:
            if cluster.settings.delete_unreachable:
                cluster.given_up = True
                return None
            raise
        if live is None:
            return None
        recorded = before.outputs if before else {}
        if before is None or not before.inputs:
            inputs = importable_inputs(live)
        else:
            inputs = prune_to_shape(
                with_data(with_dashes(before.inputs)), live, kind_of_type(call.type)
            )
        outputs = outputs_of(live, inputs, field_manager(call.urn, recorded), recorded)
        state = State(id=str(ObjectName.of_object(live)), outputs=outputs, inputs=inputs)
        if before is not None and (why := why_unhealthy(cluster, kind_of_type(call.type), live)):
            raise NotReadyError(state, why)
        return state

    def update(self, call: Call, before: State, inputs: Props) -> Props:
        cluster = self._cluster()
        answer = self._apply_object(call, cluster, inputs, before)
        self._warn(call, cluster, answer.warnings)
        manager = field_manager(call.urn, before.outputs)
        return outputs_of(answer.body, inputs, manager, before.outputs)

    def _apply_object(
        self, call: Call, cluster: Cluster, inputs: Props, before: State, *, dry_run: bool = False
    ) -> Answer:
        """Applies the inputs to the existing object; fields that the program ignores are left as
        they are."""
        manager = field_manager(call.urn, before.outputs)
        live = cluster.get(kind_of_type(call.type), ObjectName.of_id(before.id))
        if call.ignore_changes:
            inputs = without_ignored(inputs, call.ignore_changes, live, manager)
        return cluster.apply(inputs, live, manager, dry_run=dry_run)

    def delete(self, call: Call, before: State) -> None:
        cluster, kind = self._cluster(), kind_of_type(call.type)
        name = ObjectName.of_id(before.id)
        recorded = inputs_of(before)
        given = str(annotations_of(recorded).get(DELETION_PROPAGATION, "")).lower()
        custom = "." in kind.group and not kind.group.endswith(".k8s.io")
        default = "Foreground" if custom or kind.kind in OWNERS else "Background"
        options = {"propagationPolicy": PROPAGATIONS.get(given, default)}
        try:
            answer = cluster.client.delete(cluster.path(kind, name), options)
        except UnknownKindError:
            return
        except ApiError as error:
            if error.code == 404:
                return
            raise
        except Unreachable:
            if cluster.settings.delete_unreachable:
                return
            raise
        waits = not (is_set(recorded, SKIP_AWAIT) and kind.kind in LEFT_DYING)
        if waits and "deletionTimestamp" in answer.get("metadata", {}):
            wait_until_gone(call, cluster, kind, name, answer["metadata"]["uid"])
        if kind.kind == "CustomResourceDefinition":
            cluster.discovery.forget(before.outputs["spec"]["group"])

    def _warn(self, call: Call, cluster: Cluster, warnings: Collection[str]) -> None:
        if cluster.settings.show_warnings:
            for text in warnings:
                call.warn(text)


def with_namespace(inputs: Props, namespace: str) -> Props:
    metadata = inputs.get("metadata", {})
    if metadata is UNKNOWN or "namespace" in metadata:
        return inputs
    return inputs | {"metadata": metadata | {"namespace": namespace}}
