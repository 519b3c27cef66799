"""The plugin: one process of the Terraform provider, with its settings and types."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterable, Mapping
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import Any

from clickhouse_byoc.local.plugins.provider import (
    Failure,
    Props,
    Provider,
    Resource,
    UnsupportedTypeError,
)
from clickhouse_byoc.local.plugins.sdk import function_result, sdk_type
from clickhouse_byoc.local.plugins.terraform.process import ProviderProcess
from clickhouse_byoc.local.plugins.terraform.protocol import CLASSES
from clickhouse_byoc.local.plugins.terraform.resource import BridgedResource
from clickhouse_byoc.local.plugins.terraform.schema import ValueType, block_type
from clickhouse_byoc.local.plugins.terraform.type_names import type_name
from clickhouse_byoc.local.plugins.terraform.values import (
    configuration,
    packed,
    properties,
    unpacked,
)

TERRAFORM_VERSION = "1.11.0"


class BridgedProvider(Provider):
    prefix: str
    """The prefix of the Terraform provider's types."""
    defaults: Props
    """Settings that the official plugin gives the provider."""

    def __init__(self, binary: Path, env: Mapping[str, str]) -> None:
        self.binary, self.env = binary, env
        self.types: dict[str, Resource] = {}
        self.lock = threading.RLock()
        self.started: ProviderProcess | None = None

    @property
    def process(self) -> ProviderProcess:
        """Started on first use: the engine also loads plugins that it never configures."""
        with self.lock:
            if self.started is None:
                self.started = ProviderProcess(self.binary, self.env)
            return self.started

    @cached_property
    def schemas(self) -> Any:
        return self.process.call("GetSchema")

    def check_config(self, config: Props) -> Iterable[Failure]:
        return ()

    def decoded_config(self, config: Props) -> Props:
        return {name: decoded(value) for name, value in config.items()}

    def configure(self, config: Props) -> None:
        type_ = block_type(self.schemas.provider.block)
        settings = packed(configuration(type_, self.defaults | config))
        self.process.call("PrepareProviderConfig", config=settings)
        self.process.call("Configure", terraform_version=TERRAFORM_VERSION, config=settings)

    def resource(self, type_: str) -> Resource:
        with self.lock:
            if type_ not in self.types:
                found = self._find("resource type", type_, self.schemas.resources)
                self.types[type_] = BridgedResource(self.process, *found, sdk_type(type_))
            return self.types[type_]

    def invoke(self, token: str, args: Props) -> Props:
        name, type_ = self._find("function", token, self.schemas.data_sources)
        config = packed(configuration(type_, args))
        found = self.process.call("ReadDataSource", type=name, config=config)
        return properties(function_result(token), unpacked(found.state.msgpack))

    def _find(self, what: str, token: str, listed: Iterable[Any]) -> tuple[str, ValueType]:
        schemas = {each.name: each.schema for each in listed}
        name = type_name(token, self.prefix, schemas)
        if name is None:
            raise UnsupportedTypeError(self._unsupported_message(what, token, ()))
        return name, block_type(CLASSES["Schema"].FromString(schemas[name]).block)


class BridgedAws(BridgedProvider):
    name, sdk, prefix = "aws", "pulumi-aws", "aws"
    defaults = {  # noqa: RUF012
        "skipMetadataApiCheck": True,
        "skipRegionValidation": True,
        "s3UsePathStyle": True,  # not the official plugin's: the local AWS has one host name
    }


class BridgedGcp(BridgedProvider):
    name, sdk, prefix = "gcp", "pulumi-gcp", "google"
    defaults = {}  # noqa: RUF012


def decoded(value: Any) -> Any:
    """Settings that are objects or lists arrive as JSON."""
    if isinstance(value, str) and value.startswith(("{", "[")):
        with suppress(ValueError):
            return json.loads(value)
    return value
