"""Validates the arguments of a component with the models and checks of the stack file.

An Output cannot be validated while the program runs. A stand-in takes its place, and the checks are
repeated when its value is known.
"""

import inspect
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import date
from ipaddress import IPv4Network
from typing import Any

import pulumi
from pydantic import BaseModel
from pydantic.alias_generators import to_snake

from clickhouse_byoc.infra.config import AnyConfig, ConfigError, Problem, parse
from clickhouse_byoc.infra.config.document import SECRET_FIELDS
from clickhouse_byoc.infra.config.model_fields import Path, fields_in, value_at
from clickhouse_byoc.infra.config.section import Secret, Section
from clickhouse_byoc.infra.config.spelling import tidy
from clickhouse_byoc.infra.library.errors import ArgumentError, field_names, python_problem

StandIns = Mapping[str, str]
"""The fields that take an Output, with * for an index or a key. Each has a valid value, in which {}
is replaced by 17 digits, and {byte} by a number below 256."""
SHARED_STAND_INS = {"platform.images.*": "registry.example.com/image:{}"}
PUBLIC_NETWORK = "11.0.0.{byte}/32"
FIRST_STAND_IN = 9 * 10**16


@dataclass(frozen=True, kw_only=True)
class Arguments:
    source: str
    """Names the resource in messages."""
    document: Mapping[str, Any]
    """The arguments, under the keys that a stack file has for them."""
    outputs: Mapping[Path, pulumi.Output[Any]] = field(default_factory=dict)
    """The values for which the document has stand-ins."""
    secrets: tuple[str, ...] = ()
    """Values of secret Outputs."""

    def parse(self) -> AnyConfig:
        """Validates the arguments, with stand-ins in place of Outputs. Raises ArgumentError."""
        try:
            return parse(self.document, unknown=self.outputs.keys())
        except ConfigError as error:
            raise self.error(error.problems) from None

    def with_outputs(self, config: AnyConfig) -> AnyConfig:
        """Returns the configuration with the real Outputs in place of their stand-ins.

        That is safe because the layers only pass these fields on to resources.
        """
        for path, output in self.outputs.items():
            config = with_value(config, path, output)
        return config

    async def resolve(self) -> Arguments:
        """Waits for the Outputs. Those that a preview does not know keep their stand-ins."""
        document, unknown, secrets = self.document, {}, []
        for path, output in self.outputs.items():
            if not await output.is_known():
                unknown[path] = output
                continue
            value = await output.future()
            if value is None:
                wrong = "is an Output without a value"
                raise self.error((problem_at(path, wrong, "Pass another one, or remove it"),))
            if await output.is_secret():
                secrets.append(str(value))
            document = with_value(document, path, Secret(value) if path in SECRET_FIELDS else value)
        return replace(self, document=document, outputs=unknown, secrets=tuple(secrets))

    def error(self, problems: tuple[Problem, ...]) -> ArgumentError:
        return ArgumentError(self.source, tuple(map(self.describe, problems)))

    def describe(self, problem: Problem) -> Problem:
        """Rewords a problem with Python's names for the fields, and hides stand-ins and secrets."""
        masks = dict.fromkeys(self._stand_ins(), "<Output>")
        return python_problem(problem, masks | dict.fromkeys(self.secrets, "(value not shown)"))

    def is_about_unknown(self, problem: Problem) -> bool:
        return any(stand_in in str(problem) for stand_in in self._stand_ins())

    def _stand_ins(self) -> Iterator[str]:
        return (value_at(self.document, path) for path in self.outputs if path not in SECRET_FIELDS)


def read_arguments(
    source: str, values: Mapping[str, Any], model: type[Section], stand_ins: StandIns
) -> Arguments:
    """Raises ArgumentError for an Output in a field that takes none."""
    reader = Reader(model=model, stand_ins=stand_ins)
    document = reader.read(values, ())
    if reader.problems:
        raise ArgumentError(source, tuple(reader.problems))
    return Arguments(source=source, document=document, outputs=reader.outputs)


@dataclass(kw_only=True)
class Reader:
    """Turns Python's names and values into those of a stack file."""

    model: type[Section]
    stand_ins: StandIns
    outputs: dict[Path, pulumi.Output[Any]] = field(default_factory=dict)
    problems: list[Problem] = field(default_factory=list)

    def read(self, value: Any, path: Path) -> Any:
        if isinstance(value, pulumi.Output) or inspect.isawaitable(value):
            return self.stand_in(pulumi.Output.from_input(value), path)
        if isinstance(value, Mapping):
            keys = {name: self.key(name, path) for name in value}
            return {key: self.read(value[name], (*path, key)) for name, key in keys.items()}
        if isinstance(value, list | tuple):
            return [self.read(item, (*path, index)) for index, item in enumerate(value)]
        if isinstance(value, str) and path in SECRET_FIELDS:
            return Secret(value)
        return str(value) if isinstance(value, date | IPv4Network) else value

    def key(self, name: object, path: Path) -> str:
        """Returns the stack file's spelling of a key. Keys of plain mappings, such as tags, stay as
        they are."""
        key = str(name)
        if not fields_in(self.model, path):
            return key
        if key in field_names():
            right = f"Did you mean {field_names()[key]}?"
            unknown = problem_at(path, "is set for an unknown key", right, held="a value")
            self.problems.append(replace(unknown, field=f"{unknown.field}.{key}".lstrip(".")))
        return next((alias for alias, own in field_names().items() if own == key), key)

    def stand_in(self, output: pulumi.Output[Any], path: Path) -> Any:
        self.outputs[path] = output
        if path in SECRET_FIELDS:
            return Secret(None)
        for pattern, example in self.stand_ins.items():
            if matches(pattern, path):
                number = len(self.outputs)
                return example.format(FIRST_STAND_IN + number, byte=number % 256)
        right = "Use a plain value"
        if near := [each for each in self.stand_ins if each.startswith(f"{path[0]}.")]:
            right += f". These take an Output: {', '.join(map(to_snake, near))}"
        self.problems.append(problem_at(path, "must be known while the program runs", right))
        return None


def matches(pattern: str, path: Path) -> bool:
    parts = pattern.split(".")
    return len(parts) == len(path) and all(a in ("*", b) for a, b in zip(parts, path, strict=True))


def problem_at(path: Path, wrong: str, right: str, held: str = "<Output>") -> Problem:
    names = field_names()
    parts = (f"[{p}]" if isinstance(p, int) else f".{names.get(p, p)}" for p in path)
    return Problem(field="".join(parts).lstrip("."), held=held, wrong=wrong, right=right)


def with_value(holder: Any, path: Path, value: object) -> Any:
    """Returns a copy of a document or model with one value replaced, without validating it."""
    if not path:
        return value
    key, rest = path[0], path[1:]
    if isinstance(key, int):
        return type(holder)(
            (*holder[:key], with_value(holder[key], rest, value), *holder[key + 1 :])
        )
    if isinstance(holder, BaseModel):
        name = field_names().get(key, key)
        return holder.model_copy(update={name: with_value(getattr(holder, name), rest, value)})
    key = key if key in holder else tidy(key)
    return {**holder, key: with_value(holder[key], rest, value)}
