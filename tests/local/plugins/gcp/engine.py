"""An engine in this process that deploys a program by the plugin's protocol: what the genuine one
does with a resource, without its processes."""

from __future__ import annotations

import contextvars
import json
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, NoReturn

from google.protobuf import struct_pb2
from pulumi.runtime.proto import provider_pb2, resource_pb2

from clickhouse_byoc.components.recorded import READ_STATE
from clickhouse_byoc.local.gcp.call import Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.environment import environment
from clickhouse_byoc.local.plugins.gcp.api import Api
from clickhouse_byoc.local.plugins.gcp.config import GcpConfig, read_config
from clickhouse_byoc.local.plugins.gcp.failures import RefusedError, message_of
from clickhouse_byoc.local.plugins.gcp.provider import GcpProvider
from clickhouse_byoc.local.plugins.gcp.table import TYPES
from clickhouse_byoc.local.plugins.server import ProviderServer
from tests.engine import MemoryMonitor, _run_isolated, plain

LABELS = {"clickhouse-byoc": "true"}


class FailedError(Exception):
    """What the plugin answers instead of a resource."""


class Context:
    def abort(self, code: Any, text: str) -> NoReturn:
        raise FailedError(text)

    def abort_with_status(self, status: Any) -> NoReturn:
        raise FailedError(status.details)


class Silence:
    def progress(self, urn: str, text: str) -> None:
        """Nobody looks."""

    warn = progress


class InProcessApi(Api):
    """Requests go to a local Google Cloud in this process, one after the other."""

    def __init__(self, config: GcpConfig, cloud: Cloud) -> None:
        super().__init__(config)
        self.cloud = cloud
        self.turn = threading.Lock()

    def exchange(
        self,
        http: str,
        url: str,
        query: dict[str, Any],
        content: bytes | None,
        content_type: str,
        token: str,
    ) -> dict[str, Any]:
        request = Request(
            http=http,
            path=url.removeprefix("http://local.invalid/"),
            query={name: str(value) for name, value in query.items() if value is not None},
            body=content or b"",
            headers={"Authorization": f"Bearer {token}", "Content-Type": content_type},
        )
        with self.turn:
            answer = self.cloud.answer(request)
        body: Any = answer.body or {}
        if answer.status >= 400:
            raise RefusedError(answer.status, message_of(Refusal(body)))
        return dict(body)


@dataclass(frozen=True)
class Refusal:
    body: Any

    @property
    def data(self) -> bytes:
        return json.dumps(self.body).encode()


@dataclass
class Held:
    type: str
    id: str
    inputs: struct_pb2.Struct
    outputs: struct_pb2.Struct


@dataclass
class Engine:
    """`done` has what the last run did to each resource that it did not leave alone."""

    cloud: Cloud
    state: dict[str, Held] = field(default_factory=dict)
    done: dict[str, str] = field(default_factory=dict)
    seeds: int = 0

    def __post_init__(self) -> None:
        self.provider = GcpProvider()
        self.configure({"defaultLabels": LABELS})
        self.server = ProviderServer(self.provider, Silence())  # type: ignore[arg-type]

    def configure(self, config: dict[str, Any]) -> None:
        """For all resources: a program has one provider for Google Cloud."""
        variables = environment("http://local.invalid", "byoc-local", "europe-west4")
        known = {name: value for name, value in config.items() if name in self.provider.config}
        settings = read_config(self.provider.decoded_config(known), variables)
        self.provider.api = api = InProcessApi(settings, self.cloud)
        self.provider.resources = {token: type_(api) for token, type_ in TYPES.items()}

    def key(self, type_: str, name: str) -> str:
        """The resource's name, unless one of another type has it."""
        held = self.state.get(name)
        return name if held is None or held.type == type_ else f"{name} {type_}"

    def up(self, program: Callable[[], object], config: dict[str, str]) -> None:
        self.done = {}
        monitor = Monitor(
            stack="test", project="test", preview=False, outputs={}, lookups={}, engine=self
        )
        contextvars.Context().run(_run_isolated, program, monitor, config, [])

    def ask(self, method: str, request: Any, name: str) -> Any:
        try:
            return getattr(self.server, method)(request, Context())
        except FailedError as error:
            raise FailedError(f"{method} of {name}: {error}") from None

    def register(self, type_: str, name: str, given: struct_pb2.Struct) -> Held:
        about = {"urn": f"urn:pulumi:test::test::{type_}::{name}", "type": type_, "name": name}
        old = self.state.get(name)
        olds = old.inputs if old else None
        inputs = self.check(name, olds, given, about)
        if old is None:
            return self.create(name, inputs, about)
        both = {"id": old.id, "olds": old.outputs, "old_inputs": old.inputs, "news": inputs}
        diff = self.diff(name, old, inputs)
        if diff.replaces:
            self.done[name] = "replace"
            inputs = self.check(name, None, given, about)
            if diff.deleteBeforeReplace:
                self.delete(name)
                return self.create(name, inputs, about)
            made = self.create(name, inputs, about)
            self.state[name] = old
            self.delete(name)
            self.state[name] = made
        elif diff.diffs:
            self.done[name] = "update"
            new = self.ask("Update", provider_pb2.UpdateRequest(**both, **about), name)
            self.state[name] = Held(type_, old.id, inputs, new.properties)
        return self.state[name]

    def diff(self, name: str, old: Held, inputs: struct_pb2.Struct) -> Any:
        request = provider_pb2.DiffRequest(
            id=old.id,
            urn=f"urn:pulumi:test::test::{old.type}::{name}",
            type=old.type,
            name=name,
            olds=old.outputs,
            old_inputs=old.inputs,
            news=inputs,
        )
        return self.ask("Diff", request, name)

    def check(
        self, name: str, olds: struct_pb2.Struct | None, given: struct_pb2.Struct, about: Any
    ) -> struct_pb2.Struct:
        self.seeds += 1
        seed = str(self.seeds).encode()
        request = provider_pb2.CheckRequest(olds=olds, news=given, randomSeed=seed, **about)
        checked = self.ask("Check", request, name)
        if checked.failures:
            raise FailedError(f"{name}: {checked.failures}")
        return checked.inputs

    def create(self, name: str, inputs: struct_pb2.Struct, about: dict[str, str]) -> Held:
        self.done.setdefault(name, "create")
        request = provider_pb2.CreateRequest(properties=inputs, **about)
        made = self.ask("Create", request, name)
        self.state[name] = Held(about["type"], made.id, inputs, made.properties)
        return self.state[name]

    def read(self, name: str, id_: str = "") -> Held:
        """As a refresh does; as an import, where an id is given."""
        held = self.state[name]
        about = {"urn": f"urn:pulumi:test::test::{held.type}::{name}", "type": held.type}
        known = {} if id_ else {"properties": held.outputs, "inputs": held.inputs}
        request = provider_pb2.ReadRequest(id=id_ or held.id, name=name, **known, **about)
        found = self.ask("Read", request, name)
        return Held(held.type, found.id, found.inputs, found.properties)

    def refresh(self) -> None:
        """Take what is there for what was known; what is gone is forgotten."""
        found = {name: self.read(name) for name in self.state}
        self.state = {name: held for name, held in found.items() if held.id}

    def delete(self, name: str) -> None:
        held = self.state.pop(name)
        about = {"urn": f"urn:pulumi:test::test::{held.type}::{name}", "type": held.type}
        request = provider_pb2.DeleteRequest(
            id=held.id, properties=held.outputs, old_inputs=held.inputs, name=name, **about
        )
        self.ask("Delete", request, name)

    def destroy(self) -> None:
        for name in reversed(list(self.state)):
            self.delete(name)


@dataclass(kw_only=True)
class Monitor(MemoryMonitor):
    engine: Engine

    def RegisterResource(self, request: Any) -> Any:  # noqa: N802
        if request.type == "pulumi:providers:gcp":
            self.engine.configure(plain(request.object)[0])
        if not request.type.startswith("gcp:"):
            return super().RegisterResource(request)
        name = self.engine.key(request.type, request.name)
        held = self.engine.register(request.type, name, request.object)
        self.engine.state[name] = self.engine.state.pop(name)  # deleted before what it needs
        return resource_pb2.RegisterResourceResponse(
            urn=self.urn(request), id=held.id, object=held.outputs
        )

    def Invoke(self, request: Any) -> Any:  # noqa: N802
        if request.tok == READ_STATE:  # the engine's own function
            return super().Invoke(request)
        answer = self.engine.ask("Invoke", request, request.tok)
        return resource_pb2.ResourceInvokeResponse.FromString(answer.SerializeToString())


def values(held: Held) -> dict[str, Any]:
    """The properties, and which of them are secret."""
    (inputs, _), (outputs, secret) = plain(held.inputs), plain(held.outputs)
    return {"inputs": inputs, "outputs": outputs, "secret": dict.fromkeys(secret, True)}
