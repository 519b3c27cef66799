"""One resource type, served by the Terraform provider."""

from __future__ import annotations

import base64
from typing import Any

from clickhouse_byoc.local.plugins.provider import (
    AutoName,
    Call,
    Change,
    Diff,
    Failure,
    InvalidInputsError,
    Kind,
    NotReadyError,
    PluginError,
    Props,
    Resource,
    State,
)
from clickhouse_byoc.local.plugins.sdk import SdkType
from clickhouse_byoc.local.plugins.terraform.process import (
    ProviderProcess,
    errors,
    path_of,
    warnings,
)
from clickhouse_byoc.local.plugins.terraform.proposal import ignoring, proposed
from clickhouse_byoc.local.plugins.terraform.schema import ValueType
from clickhouse_byoc.local.plugins.terraform.values import (
    configuration,
    packed,
    properties,
    terraform_name,
    unpacked,
    with_empty_blocks,
)
from clickhouse_byoc.local.plugins.values import value_at

STATE, PRIVATE = "__terraformState", "__terraformPrivate"
"""Outputs that hold the provider's own records."""
NAMES = {"aws_eks_node_group": "nodeGroupName", "aws_s3_bucket": "bucket"}
"""The property that the official plugin would generate, where it is not `name`. If the program
sets it, a replacement deletes first."""


class BridgedResource(Resource):
    def __init__(self, process: ProviderProcess, name: str, type_: ValueType, sdk: SdkType) -> None:
        self.process, self.name, self.type, self.sdk = process, name, type_, sdk
        marked = [name for name, field in type_.fields.items() if field.sensitive]
        names = [name for name in sdk.outputs if terraform_name(name, marked)]
        self.own_secrets = [*names, STATE] if type_.has_secrets else []

    def check(self, call: Call, inputs: Props, old: Props | None) -> Props:
        if "name" in self.type.fields and self.type.fields["name"].required:
            name = (old or {}).get("name") or AutoName().name(call.name, call.seed)
            inputs = {"name": name, **inputs}
        config = packed(configuration(self.type, inputs))
        found = self.process.ask("ValidateResourceTypeConfig", type=self.name, config=config)
        if text := errors(found.diagnostics):
            raise InvalidInputsError(Failure(property="", reason=text))
        for text in warnings(found.diagnostics):
            call.warn(text)
        return inputs

    def diff(self, call: Call, before: State, inputs: Props) -> Diff:
        prior, _ = recorded(before)
        plan, _ = self._planned(call, before, inputs)
        planned = unpacked(plan.state.msgpack)
        paths = map(path_of, plan.replacing)
        replacing = {path[0] for path in paths if value_at(prior, path) != value_at(planned, path)}
        names = {terraform_name(name, prior): name for name in self.sdk.outputs}
        return Diff(
            changes=[
                Change(path=(names.get(own, own),), kind=Kind.UPDATE, replaces=own in replacing)
                for own in prior
                if not same(self.type.fields[own], prior[own], planned[own])
            ],
            delete_before_replace=NAMES.get(self.name, "name") in inputs,
        )

    def plan(self, call: Call, inputs: Props, before: State | None) -> Props:
        plan, _ = self._planned(call, before, inputs)
        return properties(self.sdk.outputs, unpacked(plan.state.msgpack))

    def create(self, call: Call, inputs: Props) -> State:
        return self._applied(call, None, inputs)

    def update(self, call: Call, before: State, inputs: Props) -> Props:
        return self._applied(call, before, inputs).outputs

    def read(self, call: Call, id_: str, before: State | None) -> State | None:
        if before and STATE in before.outputs:
            prior, private = recorded(before)
        else:
            imported = self.process.call("ImportResourceState", type=self.name, id=id_).resources[0]
            prior, private = unpacked(imported.state.msgpack), imported.private
        found = self.process.call(
            "ReadResource", type=self.name, state=packed(prior), private=private
        )
        return self._state(found, before.inputs if before else {})

    def inputs_of(self, call: Call, found: State, before: State | None) -> Props:
        """On import, returns every property that is set and that a program could set."""
        return found.inputs or without_empty(properties(self.sdk.inputs, recorded(found)[0]))

    def secret_properties(self, type_: str) -> list[str]:
        """Returns the properties that the provider marks as secret, and its record, which repeats
        them."""
        return list(self.own_secrets)

    def delete(self, call: Call, before: State) -> None:
        prior, private = recorded(before)
        nothing = {"planned": packed(None), "config": packed(None)}
        self.process.call(
            "ApplyResourceChange", type=self.name, prior=packed(prior), private=private, **nothing
        )

    def _planned(self, call: Call, before: State | None, inputs: Props) -> tuple[Any, Props]:
        """The plan, and the fields that a request to apply it repeats."""
        prior, private = recorded(before) if before else (None, b"")
        config = configuration(self.type, inputs)
        for path in call.ignore_changes if prior else ():
            config = ignoring(config, prior, path.split("."))
        fields = {"type": self.name, "prior": packed(prior), "config": packed(config)}
        proposal = packed(proposed(self.type, prior, config))
        plan = self.process.call("PlanResourceChange", proposed=proposal, private=private, **fields)
        return plan, fields

    def _applied(self, call: Call, before: State | None, inputs: Props) -> State:
        plan, fields = self._planned(call, before, inputs)
        done = self.process.ask(
            "ApplyResourceChange", planned=plan.state, private=plan.private, **fields
        )
        state, failure = self._state(done, inputs), errors(done.diagnostics)
        if state is None:
            raise PluginError(failure or f"{self.name} was not found after it had been applied")
        if failure:
            raise NotReadyError(state, failure)
        return state

    def _state(self, response: Any, inputs: Props) -> State | None:
        values = unpacked(response.state.msgpack)
        if values is None:
            return None
        outputs = properties(self.sdk.outputs, values)
        state = packed(with_empty_blocks(self.type, values))["msgpack"]
        for name, data in ((STATE, state), (PRIVATE, response.private)):
            outputs[name] = base64.b64encode(data).decode()
        # Newer types have no id, and the official plugins compute one.
        return State(id=values.get("id") or self.name, outputs=outputs, inputs=inputs)


def without_empty(value: Any) -> Any:
    if isinstance(value, dict):
        kept = {name: without_empty(item) for name, item in value.items()}
        return {n: v for n, v in kept.items() if v is False or v not in (None, "", 0, [], {})}
    return [without_empty(item) for item in value] if isinstance(value, list) else value


def recorded(state: State) -> tuple[Props, bytes]:
    values, private = (base64.b64decode(state.outputs[name]) for name in (STATE, PRIVATE))
    return unpacked(values), private


def same(type_: ValueType, old: Any, new: Any) -> bool:
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        if type_.kind == "set":
            return all(any(same(type_.item, one, other) for one in old) for other in new)
        return all(same(type_.item, *pair) for pair in zip(old, new, strict=True))
    if type_.kind == "object" and isinstance(old, dict) and isinstance(new, dict):
        return all(same(field, old[name], new[name]) for name, field in type_.fields.items())
    return bool(old == new) or (old is None and new in ([], {}))
