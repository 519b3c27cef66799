"""The OpenAPI document describes this server. The fixtures compare each answer of every other test
with it."""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Any

import pytest
from openapi_spec_validator import OpenAPIV31SpecValidator

from clickhouse_byoc.server.api import unavailable
from clickhouse_byoc.server.api.answers.base import ADDITION
from clickhouse_byoc.server.api.describing import DESCRIPTIONS, JSON
from clickhouse_byoc.server.api.openapi.document import offered_operations
from clickhouse_byoc.server.app import SERVED
from tests.server.conformity.document import DOCUMENT, PUBLISHED, key_of
from tests.server.conftest import Api
from tests.server.openapi.answer_check import differences, document

ORGANIZATION = "/v1/organizations/{organizationId}"
SHARED_BODIES = re.compile("clickpipes|[sS]caling")
"""One class serves several operations, of which ClickHouse gives each only some fields."""


def operations() -> dict[str, dict[str, Any]]:
    return {
        key_of(method, path): operation
        for path, found in document()["paths"].items()
        for method, operation in found.items()
    }


def test_anyone_gets_a_valid_document(api: Api) -> None:
    served = api.client.get("/v1/openapi.json", auth=None).raise_for_status().json()
    OpenAPIV31SpecValidator(served).validate()
    assert served["paths"] == document()["paths"]
    assert served["servers"] == [{"url": api.plane.settings.public_url}]


@pytest.mark.filterwarnings("ignore:Duplicate Operation ID")
def test_it_has_every_route_that_does_something(api: Api) -> None:
    routed = {
        key_of(method, path)
        for path, found in api.client.app.openapi()["paths"].items()
        for method in found
    }
    not_offered = {
        key_of(method, f"/v1{route.path}")
        for route in unavailable.router.routes
        for method in route.methods
    }
    assert routed - not_offered <= operations().keys() <= routed
    assert "GET /v1/organizations/{}/services/{}/clickpipes" in operations()
    assert not [name for name in operations() if re.search("snapshot|postgres|udf", name)]


def test_every_route_is_described() -> None:
    """Add `@describe` below the route's decorator."""
    found = offered_operations(SERVED)
    assert [each.path for each in found if each.route.endpoint not in DESCRIPTIONS] == []


def test_names_are_unique_and_readable() -> None:
    """Generated clients use them. Two classes of one name get that of their module in front."""
    names = Counter(each["operationId"] for each in operations().values())
    assert [name for name, count in names.items() if count > 1] == []
    assert [name for name in document()["components"]["schemas"] if "__" in name] == []


def test_every_parameter_is_explained() -> None:
    """In openapi/vocabulary.py, or with `Query(description=...)`."""
    parameters = [each for found in operations().values() for each in found.get("parameters", ())]
    assert {each["name"] for each in parameters if "description" not in each} == set()


def test_operations_are_marked_unless_clickhouse_publishes_them() -> None:
    marked = {name for name, each in operations().items() if each.get(ADDITION)}
    assert marked == operations().keys() - PUBLISHED.keys()


def test_fields_are_marked_unless_clickhouse_publishes_them() -> None:
    wrong = {
        field
        for name, ours in operations().items()
        if name in PUBLISHED
        for part in ((result_of,) if SHARED_BODIES.search(name) else (result_of, body_of))
        for field in wrongly_marked(part(ours), part(PUBLISHED[name]), (ours["operationId"],))
    }
    assert not wrong, f"Use `Added[...]` for exactly the additions: {sorted(wrong)}"


def result_of(operation: Mapping[str, Any]) -> Mapping[str, Any]:
    schema = (
        operation["responses"].get("200", {}).get("content", {}).get(JSON, {}).get("schema", {})
    )
    return schema.get("properties", {}).get("result", {})


def body_of(operation: Mapping[str, Any]) -> Mapping[str, Any]:
    return operation.get("requestBody", {}).get("content", {}).get(JSON, {}).get("schema", {})


def wrongly_marked(ours: Any, published: Any, place: tuple[str, ...]) -> Iterator[str]:
    theirs = fields_of(published, DOCUMENT)
    for name, field in fields_of(ours, document()).items() if theirs else ():
        if field.get("description", "").startswith("Not supported."):
            continue
        if field.get(ADDITION, False) == (name in theirs):
            yield ".".join((*place, name))
        elif name in theirs and name not in place:
            yield from wrongly_marked(field, theirs[name], (*place, name))


def fields_of(schema: Mapping[str, Any], within: Mapping[str, Any]) -> dict[str, Any]:
    found = dict(schema.get("properties", {}))
    inner = [each for key in ("anyOf", "oneOf", "allOf") for each in schema.get(key, ())]
    if "items" in schema:
        inner.append(schema["items"])
    if "$ref" in schema:
        inner.append(within["components"]["schemas"][schema["$ref"].rpartition("/")[2]])
    for each in inner:
        found |= fields_of(each, within)
    return found


def test_an_operation_names_its_permissions() -> None:
    paths = document()["paths"]
    needed = ["control-plane:organization:create-service", "control-plane:service:manage"]
    assert {"apiKey": needed} in paths[f"{ORGANIZATION}/services"]["post"]["security"]
    assert paths["/auth/sign-out"]["post"]["security"] == [{"session": []}]


def test_exactly_the_operations_without_security_work_without_credentials(api: Api) -> None:
    for name, operation in operations().items():
        method, path = name.split()
        url = path.replace("{}", str(api.founded.organization_id))
        status = api.client.request(method, url, auth=None, follow_redirects=False).status_code
        if operation["security"]:
            assert status == 401, name
        else:
            assert status != 401 or "open-id" in path, name


def test_fields_that_are_only_refused_are_not_offered() -> None:
    schemas = document()["components"]["schemas"]
    assert schemas["Source-Input"]["properties"].keys() >= {"kafka", "objectStorage"}
    assert "kinesis" not in schemas["Source-Input"]["properties"]


TAGS = {"status": 200, "requestId": "00000000-0000-0000-0000-000000000000", "result": {"tags": {}}}
WRONG = {
    "an unknown field": (200, TAGS | {"result": {"tags": {}, "more": 1}}, "'more' was unexpected"),
    "a missing field": (200, TAGS | {"result": {}}, '"tags" is a required property'),
    "another type": (200, TAGS | {"result": {"tags": []}}, 'is not of type "object"'),
    "another status": (418, TAGS, "the status is not in the document"),
}


@pytest.mark.parametrize(("status", "body", "text"), WRONG.values(), ids=WRONG.keys())
def test_the_check_of_answers_finds_a_difference(status: int, body: Any, text: str) -> None:
    path = f"{ORGANIZATION}/byocInfrastructure/{{infrastructureId}}/tags"
    assert differences("get", path, 200, JSON, json.dumps(TAGS).encode()) == []
    [found] = differences("get", path, status, JSON, json.dumps(body).encode())
    assert text in found
