from datetime import timedelta

import pytest

from clickhouse_byoc.server.body_limit import MAX_BODY_BYTES
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.organization import Key
from tests.server.conftest import Api, found


def change_key(api: Api, **fields: object) -> None:
    with api.plane.database.write() as session:
        key = session.query(Key).where(Key.organization_id == api.founded.organization_id).one()
        for name, value in fields.items():
            setattr(key, name, value)


def test_a_key_sees_only_its_own_organization(api: Api) -> None:
    other = found(api.plane, "Other")
    assert [each["name"] for each in api.client.get("/v1/organizations").json()["result"]] == [
        "Acme"
    ]
    theirs = api.client.get(f"/v1/organizations/{other.organization_id}")
    unknown = api.client.get("/v1/organizations/00000000-0000-4000-8000-000000000000")
    assert theirs.status_code == unknown.status_code == 403
    assert theirs.json()["error"] == unknown.json()["error"]


@pytest.mark.parametrize(
    ("fields", "status", "text"),
    [
        ({"enabled": False}, 401, "UNAUTHORIZED: Key is not active"),
        ({"expire_at": now() - timedelta(seconds=1)}, 401, "UNAUTHORIZED: Key is not active"),
        (
            {"addresses": []},
            403,
            "FORBIDDEN: The key's IP access list does not allow the address testclient.",
        ),
    ],
    ids=["disabled", "expired", "no address"],
)
def test_a_key_is_refused_that_is(api: Api, fields: dict, status: int, text: str) -> None:
    change_key(api, **fields)
    answer = api.client.get("/v1/whoami")
    assert (answer.status_code, answer.json()["error"]) == (status, text)


def test_a_wrong_secret_is_refused(api: Api) -> None:
    answer = api.client.get("/v1/whoami", auth=(api.founded.key_id, "wrong"))
    assert answer.json()["error"] == "UNAUTHORIZED: The key id or its secret is wrong."


def test_a_request_without_a_key_is_refused(api: Api) -> None:
    api.client.auth = None
    assert api.client.get("/v1/whoami").status_code == 401


def test_the_use_of_a_key_is_recorded_to_the_minute(api: Api) -> None:
    api.client.get("/v1/whoami")
    with api.plane.database.read() as session:
        used_at = session.query(Key).one().used_at
    assert used_at is not None and used_at.second == used_at.microsecond == 0


def test_a_bad_id_in_the_path_is_named(api: Api) -> None:
    answer = api.client.get("/v1/organizations/acme")
    assert answer.status_code == 400
    assert answer.json()["error"].startswith("BAD_REQUEST: organizationId: 'acme' is not valid:")


def test_a_body_that_would_fill_the_memory_is_refused(api: Api) -> None:
    chunk = b" " * (MAX_BODY_BYTES // 2)
    answer = api.client.post("/auth/sign-in", content=iter((chunk, chunk, b"{}")))
    assert answer.json()["error"].startswith("BAD_REQUEST: The body has more than")
