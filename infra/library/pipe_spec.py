"""Turns the arguments of a `Pipe` into its spec, along the schema of the object.

The API server checks patterns, limits and rules, also in a preview.
"""

import inspect
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

import pulumi
from pydantic.alias_generators import to_snake

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.schemas.parts import Schema
from clickhouse_byoc.infra.config.problem import Problem

TYPES: Mapping[str, tuple[type | tuple[type, ...], str]] = {
    "object": (Mapping, "a dict"),
    "array": ((list, tuple), "a list"),
    "string": (str, "text"),
    "integer": (int, "a whole number"),
    "boolean": (bool, "True or False"),
}


@dataclass
class SpecReader:
    problems: list[Problem] = field(default_factory=list)

    def read(self, schema: Schema, value: Any, path: str) -> Any:
        if isinstance(value, pulumi.Output) or inspect.isawaitable(value):
            if "object" in (schema["type"], schema.get("items", {}).get("type")):
                right = "Use a plain value, with Outputs in its fields"
                self.refuse(path, "<Output>", "must be known while the program runs", right)
            return pulumi.Output.from_input(value)
        expected, words = TYPES[schema["type"]]
        if not isinstance(value, expected):
            self.refuse(path, f"a {type(value).__name__}", f"is not {words}", f"Use {words}")
        elif isinstance(value, Mapping) and (of_values := schema.get("additionalProperties")):
            return {key: self.read(of_values, each, f"{path}.{key}") for key, each in value.items()}
        elif isinstance(value, Mapping):
            return self.read_record(schema, value, path)
        elif isinstance(value, list | tuple):
            return [self.read(schema["items"], v, f"{path}[{i}]") for i, v in enumerate(value)]
        elif "enum" in schema and value not in schema["enum"]:
            right = f"Use one of {', '.join(schema['enum'])}"
            self.refuse(path, f'"{value}"', "is not a valid choice", right)
        return value

    def read_record(self, schema: Schema, values: Mapping[str, Any], path: str) -> Document:
        names = {to_snake(name): name for name in schema["properties"]}
        found, prefix = {}, f"{path}." if path else ""
        for key, value in values.items():
            if key not in names:
                right = f"Use one of {', '.join(names)}"
                self.refuse(prefix + key, "a value", "is set for an unknown key", right)
            elif value is not None:
                found[names[key]] = self.read(schema["properties"][names[key]], value, prefix + key)
        for name in schema.get("required", ()):
            if name not in found:
                self.refuse(prefix + to_snake(name), None, "", "Set a value")
        return found

    def refuse(self, path: str, held: str | None, wrong: str, right: str) -> None:
        self.problems.append(Problem(field=path, held=held, wrong=wrong, right=right))
