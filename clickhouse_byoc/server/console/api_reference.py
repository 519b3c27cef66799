"""An OpenAPI document as people read it: operations, their fields, and an example for curl. All
functions are pure."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from pydantic.alias_generators import to_snake

from clickhouse_byoc.server.api.answers.base import ADDITION
from clickhouse_byoc.server.api.describing import JSON

Schema = Mapping[str, Any]
LIMITS = {
    "minimum": "at least {}",
    "maximum": "at most {}",
    "maxLength": "up to {} characters",
    "maxItems": "up to {} entries",
}
SAMPLES: Mapping[str, Any] = {
    "integer": 1,
    "number": 1,
    "boolean": True,
    "object": {},
    "uuid": str(UUID(int=0)),
}
SYNONYMS = {"Start": "create", "Create": "add", "Change": "update", "Delete": "remove"}
"""What people also search for, by the first word of a summary."""


@dataclass(frozen=True, kw_only=True)
class Field:
    name: str
    type: str
    is_required: bool
    is_added: bool
    description: str
    values: tuple[Any, ...]
    limits: str
    inner: tuple[Field, ...]


@dataclass(frozen=True, kw_only=True)
class Operation:
    method: str
    path: str
    spec: Schema
    document: Schema

    @property
    def id(self) -> str:
        return str(self.spec["operationId"])

    @property
    def is_added(self) -> bool:
        return ADDITION in self.spec

    @property
    def short_path(self) -> str:
        """Abbreviates the prefix that most paths share."""
        return re.sub(r"^/v1/organizations/\{\w+\}(?=/)", "…", self.path)

    def mentions(self, words: Sequence[str]) -> bool:
        texts = [self.method, self.path, self.id, *self.spec["tags"], self.spec["summary"]]
        synonym = SYNONYMS.get(self.spec["summary"].split()[0], "")
        text = " ".join([*texts, synonym, self.spec.get("description", "")]).lower()
        return all(word in text for word in words)

    def has_fields(self, names: Sequence[str]) -> bool:
        fields = flatten((*self.parameters(), *self.body(), *self.answer()))
        return {each.name.lower() for each in fields}.issuperset(names)

    def parameters(self) -> tuple[Field, ...]:
        return tuple(
            self._field(
                each["name"] + (" (header)" if each["in"] == "header" else ""),
                each["schema"] | {"description": each.get("description", "")},
                is_required=each.get("required", False),
            )
            for each in self.spec.get("parameters", ())
        )

    def body(self) -> tuple[Field, ...]:
        fields = self._fields(self._body_schema() or {})
        return tuple(sorted(fields, key=lambda each: not each.is_required))

    def answer(self) -> tuple[Field, ...]:
        return self._fields(json_schema(self.spec["responses"].get("200", {})) or {})

    def statuses(self) -> dict[str, Schema]:
        return {status: self._resolve(each) for status, each in self.spec["responses"].items()}

    def example_body(self) -> Any | None:
        schema = self._body_schema()
        return None if schema is None else self._sample("body", schema)

    def curl(self, origin: str, known: Mapping[str, str]) -> str:
        """Parameters that are not `known` become variables of the shell."""

        def value(name: str) -> str:
            return known.get(name) or f"${to_snake(name).upper()}"

        url = origin + re.sub(r"\{(\w+)\}", lambda found: value(found[1]), self.path)
        query = "&".join(
            f"{each['name']}={value(each['name'])}"
            for each in self.spec.get("parameters", ())
            if each["in"] == "query" and each.get("required")
        )
        schemes = [name for each in self.spec["security"] for name in each]
        lines = ["curl" if self.method == "GET" else f"curl --request {self.method}"]
        if "apiKey" in schemes:
            lines[0] += ' --user "$KEY_ID:$KEY_SECRET"'
        elif schemes:
            lines[0] += ' --cookie "$COOKIE" --header "X-Form-Token: $FORM_TOKEN"'
        lines.append(f'"{url}?{query}"' if query else f'"{url}"')
        if (body := self.example_body()) is not None:
            text = json.dumps(body, indent=2).replace("\n", "\n  ")
            lines += [f"--header 'Content-Type: {JSON}'", f"--data {shlex.quote(text)}"]
        return " \\\n  ".join(lines)

    def _body_schema(self) -> Schema | None:
        return json_schema(self.spec.get("requestBody", {}))

    def _resolve(self, schema: Schema) -> Schema:
        """Resolves references and removes the alternative null."""
        rest = {name: each for name, each in schema.items() if name not in ("$ref", "anyOf")}
        if "$ref" in schema:
            kind, name = schema["$ref"].split("/")[-2:]
            return {**self._resolve(self.document["components"][kind][name]), **rest}
        options = [self._resolve(each) for each in schema.get("anyOf", ())]
        options = [each for each in options if each.get("type") != "null"]
        if len(options) > 1:
            return {"type": [each.get("type", "any") for each in options], **rest}
        return {**options[0], **rest} if options else rest

    def _fields(self, schema: Schema, above: tuple[Any, ...] = ()) -> tuple[Field, ...]:
        """`above` stops the recursion for a type that contains itself."""
        found = self._resolve(schema)
        found = self._resolve(found.get("items", found))
        properties = found.get("properties", {})
        return tuple(
            self._field(
                name, each, (*above, properties), is_required=name in found.get("required", ())
            )
            for name, each in (() if properties in above else properties.items())
        )

    def _field(
        self, name: str, schema: Schema, above: tuple[Any, ...] = (), *, is_required: bool
    ) -> Field:
        found = self._resolve(schema)
        entry = self._resolve(found.get("items", found))
        limits = [text.format(whole(found[key])) for key, text in LIMITS.items() if key in found]
        if found.get("default") not in (None, "", []):
            limits.append(f"default {json.dumps(found['default'])}")
        values = entry.get("enum", [entry["const"]] if "const" in entry else ())
        return Field(
            name=name,
            type=f"list of {type_name(entry)}" if "items" in found else type_name(found),
            is_required=is_required,
            is_added=ADDITION in found,
            description=found.get("description", ""),
            values=tuple(each for each in values if each not in ("", None)),
            limits=", ".join(limits),
            inner=self._fields(found, above),
        )

    def _sample(self, name: str, schema: Schema) -> Any:
        """The example of the document. Otherwise the required fields, or else the first one."""
        found = self._resolve(schema)
        if given := found.get("examples") or found.get("enum"):
            return given[0]
        if properties := found.get("properties"):
            names = found.get("required") or list(properties)[:1]
            return {each: self._sample(each, properties[each]) for each in names}
        if "items" in found:
            return [self._sample(name.removesuffix("s"), found["items"])]
        usual = SAMPLES.get(type_name(found), to_snake(name).upper())
        return found.get("const", whole(found.get("minimum", usual)))


def operations_of(document: Schema) -> list[Operation]:
    """Returns the operations by topic, and then in the server's order."""
    topics = [each["name"] for each in document["tags"]]
    found = (
        Operation(method=method.upper(), path=path, spec=spec, document=document)
        for path, operations in document["paths"].items()
        for method, spec in operations.items()
    )
    return sorted(found, key=lambda each: topics.index(each.spec["tags"][0]))


def search_operations(document: Schema, search: str) -> list[Operation]:
    """Names of fields count only if no operation mentions the words: most answers have many."""
    operations, words = operations_of(document), search.lower().split()
    found = [each for each in operations if each.mentions(words)]
    return found or [each for each in operations if each.has_fields(words)]


def operation_at(document: Schema, method: str, path: str) -> Operation | None:
    """Returns the operation that answers a request, preferring literal segments to parameters."""
    found = (
        each
        for each in operations_of(document)
        if each.method == method and re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", each.path), path)
    )
    return min(found, key=lambda each: each.path.count("{"), default=None)


def json_schema(message: Schema) -> Schema | None:
    found: Schema | None = message.get("content", {}).get(JSON, {}).get("schema")
    return found


def type_name(schema: Schema) -> str:
    kind = schema.get("type", "any")
    kinds = [each for each in ([kind] if isinstance(kind, str) else kind) if each != "null"]
    is_formatted = schema.get("format") in ("uuid", "date", "date-time")
    return str(schema["format"]) if is_formatted else " or ".join(kinds)


def whole(value: Any) -> Any:
    return int(value) if isinstance(value, float) and value.is_integer() else value


def flatten(fields: tuple[Field, ...]) -> Iterator[Field]:
    for each in fields:
        yield each
        yield from flatten(each.inner)
