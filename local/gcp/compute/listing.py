"""Lists of Compute resources: filters and pages."""

from __future__ import annotations

import re
from typing import Any

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.operations import scope_of
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import invalid

TERM = re.compile(r"""\(?\s*([\w.-]+)\s*(!=|=|:|eq|ne)\s*("[^"]*"|'[^']*'|[^\s)]+)\s*\)?""")
JOINT = re.compile(r"\s+AND\s+|\)\s*\(")
MAX_RESULTS = 500


def list_collection(call: Call, collection: str, noun: str) -> Document:
    found = [
        entry.document for entry in call.store.entries_of(collection, f"compute/{call.match.path}/")
    ]
    page, following = paginate(call, [item for item in found if matches(item, call.query)])
    answer = {"id": call.match.path, "items": page, "kind": f"compute#{noun}List"}
    return answer | ({"nextPageToken": following} if following else {})


def aggregated_list(call: Call, collection: str, noun: str) -> Document:
    places: dict[str, Any] = {}
    for entry in call.store.entries_of(collection, f"compute/projects/{call.project}/"):
        if matches(entry.document, call.query):
            path = entry.name.partition("/")[2]
            place = scope_of(path).split("/", 2)[2]
            kind = path.split("/")[-2]
            places.setdefault(place, {}).setdefault(kind, []).append(entry.document)
    return {"id": call.match.path, "items": places, "kind": f"compute#{noun}AggregatedList"}


def paginate(call: Call, found: list[Document]) -> tuple[list[Document], str]:
    start = int(call.query.get("pageToken", 0))
    end = start + int(call.query.get("maxResults", MAX_RESULTS))
    return found[start:end], str(end) if end < len(found) else ""


def matches(document: Document, query: Any) -> bool:
    text = query.get("filter", "")
    return all(holds(document, term) for term in JOINT.split(text)) if text else True


def holds(document: Document, term: str) -> bool:
    found = TERM.fullmatch(term.strip())
    if found is None:
        raise invalid(
            f"Invalid value for field 'filter': '{term}'. Invalid list filter expression."
        )
    field, relation, wanted = found[1], found[2], found[3].strip("\"'")
    value: Any = document
    for name in field.split("."):
        value = value.get(name) if isinstance(value, dict) else None
    text = str(value).lower() if isinstance(value, bool) else str(value or "")
    if relation == "eq":
        return re.fullmatch(wanted, text) is not None
    if relation == ":":
        return value is not None if wanted == "*" else wanted in text
    return (text == wanted) is (relation == "=")
