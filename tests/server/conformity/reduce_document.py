"""Writes published_api.json from the document that ClickHouse publishes for its Cloud API:

python -m tests.server.conformity.reduce_document openapi.json
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

REDUCED = Path(__file__).with_name("published_api.json")
SOURCE = (
    "Reduced from the OpenAPI document of ClickHouse Cloud, version 1.0, by ClickHouse, Inc.: "
    "https://clickhouse.com/docs/en/cloud/manage/openapi. Structure only."
)
OUT_OF_SCOPE = {"ClickStack", "Postgres", "UDF"}
"""Tags. Their operations are only listed."""
OTHER_PATHS = re.compile(r"/postgres/.*prometheus$|/clickpipes(CdcScaling|ReversePrivate)")
TEXTS = {"description", "summary", "title", "example", "examples", "tags", "deprecated"}
REFERENCE = "#/components/schemas/"
Json = dict[str, Any]


def reduced(published: Json) -> Json:
    kept: Json = {}
    left_out = []
    for path, operations in published["paths"].items():
        for method, operation in operations.items():
            if OUT_OF_SCOPE.intersection(operation["tags"]) or OTHER_PATHS.search(path):
                left_out.append(f"{method.upper()} {path}")
            else:
                kept.setdefault(path, {})[method] = reduced_operation(operation)
    schemas = published["components"]["schemas"]
    return {
        "openapi": published["openapi"],
        "info": {"title": SOURCE, "version": published["info"]["version"]},
        "paths": kept,
        "components": {
            "schemas": {
                name: structure(schemas[name]) for name in sorted(referenced(kept, schemas))
            }
        },
        "x-out-of-scope": left_out,
    }


def reduced_operation(operation: Json) -> Json:
    """Errors are left out: they have one form, and more statuses than the document lists."""
    found = {
        "operationId": operation["operationId"],
        "parameters": structure(operation.get("parameters", [])),
        "security": operation.get("security", []),
        "responses": {
            status: structure(answer)
            for status, answer in operation["responses"].items()
            if status.startswith("2")
        },
    }
    if body := operation.get("requestBody"):
        found["requestBody"] = structure(body)
    return found


def structure(value: Any, *, names: bool = False) -> Any:
    """`names`: the keys are names of fields, not words of JSON schema."""
    if isinstance(value, list):
        return [structure(each) for each in value]
    if not isinstance(value, dict):
        return value
    kept = {
        key: structure(each, names=key == "properties" and not names)
        for key, each in value.items()
        if names or not (key in TEXTS or key.startswith("x-"))
    }
    if "properties" in kept and not names:
        kept.setdefault("type", "object")
    return kept


def referenced(value: Any, schemas: Json) -> set[str]:
    found: set[str] = set()
    waiting = list(references(value))
    while waiting:
        name = waiting.pop()
        if name not in found:
            found.add(name)
            waiting += references(schemas[name])
    return found


def references(value: Any) -> Iterator[str]:
    if isinstance(value, dict):
        for key, each in value.items():
            if key == "$ref":
                yield each.removeprefix(REFERENCE)
            else:
                yield from references(each)
    elif isinstance(value, list):
        for each in value:
            yield from references(each)


def text(document: Json) -> str:
    """One line for each path and schema."""
    parts = {
        "paths": document["paths"],
        "schemas": document["components"]["schemas"],
    }
    lines = {
        name: ",\n".join(f"  {json.dumps(key)}: {compact(each)}" for key, each in part.items())
        for name, part in parts.items()
    }
    left_out = ",\n".join(f"  {json.dumps(each)}" for each in document["x-out-of-scope"])
    return f"""{{
 "openapi": "{document["openapi"]}",
 "info": {compact(document["info"])},
 "paths": {{
{lines["paths"]}
 }},
 "components": {{"schemas": {{
{lines["schemas"]}
 }}}},
 "x-out-of-scope": [
{left_out}
 ]
}}
"""


def compact(value: Any) -> str:
    return json.dumps(value, separators=(",", ":"))


if __name__ == "__main__":
    REDUCED.write_text(text(reduced(json.loads(Path(sys.argv[1]).read_text()))))
