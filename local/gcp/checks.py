"""A request's body against the types of the discovery document."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.local.gcp.discovery import Document, Method, Service
from clickhouse_byoc.local.gcp.errors import ApiError, invalid

READ_ONLY = {
    "storage": frozenset(
        f"Bucket.{name}"
        for name in (
            *("etag", "generation", "hardDeleteTime", "id", "kind", "locationType"),
            *("metageneration", "owner", "projectNumber", "satisfiesPZI", "satisfiesPZS"),
            *("selfLink", "softDeleteTime", "timeCreated", "updated"),
        )
    )
}
"""Fields that the document does not mark."""

NOT_REQUIRED = frozenset(
    {
        *("UpdateNodePoolRequest.imageType", "UpdateNodePoolRequest.nodeVersion"),
        *("Expr.expression", "KeyRing.name", "NetworksAddPeeringRequest.name"),
    }
)
"""The document marks these as required, but Google accepts requests without them."""

IGNORED_FIELDS = frozenset(
    {
        *("NetworkRoutingConfig.deleteBgpAlwaysCompareMed", "RouterNat.initialNatIps"),
        "WorkloadIdentityPool.enableMeshCaCompatibility",
    }
)
"""The document lacks them, but the genuine provider or gcloud sends them, and Google takes them."""

IN_PATH = frozenset({"clusterId", "name", "nodePoolId", "projectId", "zone"})
"""Fields of GKE's requests that the current API takes from the path."""


def check_body(service: Service, method: Method, body: Document) -> Document:
    """The body without what only Google sets. Fields that are null count as absent, except in a
    patch, where they clear a value."""
    if method.request is None:
        return {}
    check = Check(service, method)
    found: Document = check.message(method.request, body, ())
    return found


class Check:
    def __init__(self, service: Service, method: Method) -> None:
        self.service = service
        self.method = method
        self.patch = method.http == "PATCH"

    def message(self, schema: str, value: Any, where: tuple[str, ...]) -> Any:
        known = self.service.schemas[schema]
        if "properties" not in known:
            return self.value(known | {"id": schema}, value, where)
        return self.fields(schema, known["properties"], value, where)

    def fields(
        self, schema: str, known: Mapping[str, Document], value: Any, where: tuple[str, ...]
    ) -> Document:
        if not isinstance(value, dict):
            raise self.wrong(where, value, "an object")
        found: Document = {}
        for name, item in value.items():
            if f"{schema}.{name}" in IGNORED_FIELDS:
                continue
            field = known.get(name)
            if field is None:
                raise unknown_field(name, where)
            if item is None:
                if self.patch:
                    found[name] = None
            elif not self.read_only(schema, name, field):
                found[name] = self.value(field, item, (*where, name))
        if not self.patch:
            for name, field in known.items():
                if name not in found and self.is_required(schema, name, field):
                    raise missing_field(self.service.name, (*where, name))
        return found

    def read_only(self, schema: str, name: str, field: Document) -> bool:
        if f"{schema}.{name}" in READ_ONLY.get(self.service.name, ()):
            return True
        if field.get("readOnly"):
            return True
        text = field.get("description", "")
        return self.service.name == "compute" and text.startswith(("[Output Only]", "Output only"))

    def is_required(self, schema: str, name: str, field: Document) -> bool:
        if f"{schema}.{name}" in NOT_REQUIRED or field.get("readOnly"):
            return False
        if self.service.name == "container" and name in IN_PATH:
            return False
        if "annotations" in field:
            return self.method.id in field["annotations"].get("required", ())
        if self.service.name == "compute":
            return False
        return bool(field.get("description", "").startswith("Required."))

    def value(self, known: Document, value: Any, where: tuple[str, ...]) -> Any:
        if "$ref" in known:
            return self.message(known["$ref"], value, where)
        kind = known.get("type", "any")
        if kind == "array":
            if not isinstance(value, list):
                raise self.wrong(where, value, "a list")
            return [self.value(known["items"], item, where) for item in value]
        if kind == "object":
            return self.object(known, value, where)
        if kind == "boolean":
            if not isinstance(value, bool):
                raise self.wrong(where, value, "TYPE_BOOL")
            return value
        if kind in ("integer", "number"):
            return self.number(kind, value, where)
        return self.text(known, value, where) if kind == "string" else value

    def object(self, known: Document, value: Any, where: tuple[str, ...]) -> Any:
        if "properties" in known:
            return self.fields("", known["properties"], value, where)
        if not isinstance(value, dict):
            raise self.wrong(where, value, "a map")
        inner = known.get("additionalProperties", {"type": "any"})
        return {
            key: None if item is None else self.value(inner, item, (*where, key))
            for key, item in value.items()
            if item is not None or self.patch
        }

    def number(self, kind: str, value: Any, where: tuple[str, ...]) -> int | float:
        try:
            if isinstance(value, bool):
                raise ValueError
            number = float(value)
        except TypeError, ValueError:
            raise self.wrong(where, value, "TYPE_INT32") from None
        if kind == "number":
            return number
        if not number.is_integer():
            raise self.wrong(where, value, "TYPE_INT32")
        return int(number)

    def text(self, known: Document, value: Any, where: tuple[str, ...]) -> str:
        if known.get("format") in ("int64", "uint64"):
            return str(self.number("integer", value, where))
        if "enum" in known:
            return self.enum(known["enum"], value, where)
        if not isinstance(value, str):
            raise self.wrong(where, value, "TYPE_STRING")
        if known.get("format") == "byte":  # gcloud sends the URL-safe alphabet of base64
            return value.replace("-", "+").replace("_", "/")
        pattern = known.get("pattern")
        if pattern and not re.fullmatch(pattern, value):
            raise invalid(
                f"Invalid value for field 'resource.{'.'.join(where)}': '{value}'. "
                f"Must be a match of regex '{pattern}'"
            )
        return value

    def enum(self, accepted: list[str], value: Any, where: tuple[str, ...]) -> str:
        if isinstance(value, int) and not isinstance(value, bool) and value < len(accepted):
            return accepted[value]
        if value not in ("", *accepted):
            raise self.wrong(where, value, f"one of {', '.join(accepted)}")
        return str(value)

    def wrong(self, where: tuple[str, ...], value: Any, expected: str) -> ApiError:
        place = ".".join(where) or "body"
        return invalid(f"Invalid value at '{place}' ({expected}), {value!r}", "invalid")


def unknown_field(name: str, where: tuple[str, ...]) -> ApiError:
    place = f" at '{'.'.join(where)}'" if where else ""
    text = f'Invalid JSON payload received. Unknown name "{name}"{place}: Cannot find field.'
    violation = {"field": ".".join(where), "description": text}
    detail = {"@type": "type.googleapis.com/google.rpc.BadRequest", "fieldViolations": [violation]}
    return ApiError(400, text, reason="badRequest", details=[detail])


def missing_field(service: str, where: tuple[str, ...]) -> ApiError:
    place = ".".join(where)
    if service == "compute":
        return invalid(f"Required field 'resource.{place}' not specified", "required")
    return invalid(f"Request must have a value for the required field '{place}'.", "required")
