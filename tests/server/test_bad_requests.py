"""Requests that no operation accepts get a clear answer in JSON, and change nothing."""

from collections.abc import Iterator
from typing import Any, get_args

import pytest
from pydantic import ValidationError

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.server.administration import create_key, create_organization
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.services.bodies import ServiceChange
from tests.server.conftest import PASSWORD, Api
from tests.server.identity.holders import activities, error, result


def test_unknown_paths_and_methods_are_answered_in_json(api: Api) -> None:
    for method, path in (
        ("GET", f"{api.organization}/nothing"),
        ("PUT", f"{api.organization}/services"),
        ("GET", f"{api.organization}/services/"),
        ("TRACE", api.organization),
        ("GET", "/v1"),
        ("GET", "/auth/sign-in"),
        ("GET", f"/service/{api.founded.organization_id}/run"),
    ):
        answer = api.client.request(method, path)
        assert answer.status_code == 404, path
        assert answer.json()["error"] == "NOT_FOUND: There is no such operation.", path


def test_malformed_fields_are_named(api: Api) -> None:
    for wrong in ("vpce-1", {"remove": "vpce-1"}, {"add": [{"cloudProvider": "other"}]}):
        answer = api.client.patch(api.organization, json={"name": "B", "privateEndpoints": wrong})
        assert answer.json()["error"].startswith("BAD_REQUEST: privateEndpoints")
    for name in ("from_date", "to_date"):
        for wrong in ("", "yesterday", "9999-12-31T23:59:59-23:00"):
            answer = api.client.get(f"{api.organization}/activities", params={name: wrong})
            assert answer.json()["error"].startswith(f"BAD_REQUEST: {name}")
    assert activities(api) == []
    endpoint = {"id": "vpce-1", "cloudProvider": "aws", "region": "eu-central-1"}
    result(api.client.patch(api.organization, json={"privateEndpoints": {"remove": [endpoint]}}))
    result(api.client.get(f"{api.organization}/activities?to_date=9999-12-31"))


def bodies(kind: type[Body] = Body) -> Iterator[type[Body]]:
    for each in kind.__subclasses__():
        yield each
        yield from bodies(each)


def is_text(annotation: Any) -> bool:
    return annotation is str or any(map(is_text, get_args(annotation)))


def accepts(body: type[Body], name: str, value: object) -> bool:
    try:
        body.model_validate({name: value})
    except ValidationError as refusal:
        places = {name, body.model_fields[name].alias}
        return all(not places.intersection(each["loc"][:1]) for each in refusal.errors())
    return True


@pytest.mark.parametrize("character", ["\n", "\r", "\t", "\0", "\x1b", "\x85", "\u2028"])
def test_no_text_of_any_body_has_control_characters(character: str) -> None:
    text = f"one{character}two"
    accepting = {
        f"{body.__name__}.{name}"
        for body in bodies()
        for name, field in body.model_fields.items()
        if is_text(field.annotation)
        and any(accepts(body, name, each) for each in (text, [text], {text: "a"}, {"a": text}))
    }
    of_pipes = {"Kafka.ca_certificate", "Postgres.ca_certificate", "ObjectStorage.delimiter"}
    of_sql = {"RunBody.sql", "RunBody.settings", "QueryToSave.sql"}
    assert accepting == {"RemovedAddress.description", *of_sql, *of_pipes}


def test_names_are_one_line_of_any_script(api: Api) -> None:
    keys = f"{api.organization}/keys"
    refused = api.client.post(keys, json={"name": "one\ntwo"})
    assert error(refused) == (400, "BAD_REQUEST")
    assert "name: 'one\\ntwo' is not valid: must be one line" in refused.json()["error"]
    name = "Zoë 数据 👩\u200d💻"
    assert result(api.client.post(keys, json={"name": name}))["key"]["name"] == name
    with pytest.raises(InvalidRequestError, match="name: must be one line"):
        create_key(api.plane.database, organization="Acme", name="one\ntwo")
    with pytest.raises(InvalidRequestError, match="person: must be one line"):
        create_organization(
            api.plane.database, name="B", email="b@b.example", person="a\nb", password=PASSWORD
        )


def test_a_stored_address_with_a_line_break_can_be_removed() -> None:
    entry = {"source": "192.0.2.7", "description": "one\ntwo"}
    ServiceChange.model_validate({"ipAccessList": {"remove": [entry]}})
    with pytest.raises(ValidationError, match="one line"):
        ServiceChange.model_validate({"ipAccessList": {"add": [entry]}})
