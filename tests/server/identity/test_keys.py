from datetime import UTC, datetime
from uuid import UUID

import pytest

from clickhouse_byoc.server.database.tables.organization import Key
from clickhouse_byoc.server.identity.secrets import digest
from tests.server.conftest import Api, found
from tests.server.identity.holders import (
    ORGANIZATION,
    SERVICE,
    activities,
    error,
    new_key,
    new_role,
    policy,
    result,
)

HASHES = {
    "keyIdHash": digest("my-own-key-id"),
    "keyIdSuffix": "y-id",
    "keySecretHash": digest("my own secret"),
}


def test_a_new_key_works_and_its_secret_is_shown_once(api: Api) -> None:
    key = new_key(api, "Member")
    known = result(api.client.get("/v1/whoami", auth=key.auth))
    assert known["keyId"] == key.id
    shown = result(api.client.get(f"{api.organization}/keys/{key.id}"))
    assert shown["keySuffix"] == key.auth[0][-4:]
    assert [each["roleName"] for each in shown["assignedRoles"]] == ["Member"]
    assert key.auth[1] not in str(shown) + str(activities(api))


def test_a_key_can_be_made_from_hashes_alone(api: Api) -> None:
    body = {"name": "own", "hashData": HASHES, "roles": ["developer"]}
    created = result(api.client.post(f"{api.organization}/keys", json=body))
    assert set(created) == {"key"}
    assert created["key"]["roles"] == ["developer"]
    own = ("my-own-key-id", "my own secret")
    assert result(api.client.get("/v1/whoami", auth=own))["name"] == "own"
    assert error(api.client.post(f"{api.organization}/keys", json=body)) == (409, "CONFLICT")


BAD = {
    "no name": {},
    "empty name": {"name": ""},
    "unknown state": {"name": "a", "state": "paused"},
    "no address": {"name": "a", "ipAccessList": [{"source": "office"}]},
    "date without time zone": {"name": "a", "expireAt": "2030-01-01T00:00:00"},
    "expired": {"name": "a", "expireAt": "2020-01-01T00:00:00Z"},
    "after the last year": {"name": "a", "expireAt": "9999-12-31T23:59:59-23:00"},
    "unknown role": {"name": "a", "assignedRoleIds": ["00000000-0000-4000-8000-000000000000"]},
    "bad hash": {"name": "a", "hashData": HASHES | {"keySecretHash": "c2hvcnQ="}},
}


@pytest.mark.parametrize("body", BAD.values(), ids=BAD.keys())
def test_a_bad_key_is_refused(api: Api, body: dict) -> None:
    assert error(api.client.post(f"{api.organization}/keys", json=body)) == (400, "BAD_REQUEST")


def test_changes_take_effect_at_once_and_only_those_sent(api: Api) -> None:
    key = new_key(api, "Member", expireAt="2090-01-01T00:00:00Z")
    place = f"{api.organization}/keys/{key.id}"
    changed = result(api.client.patch(place, json={"name": "renamed"}))
    assert (changed["name"], changed["expireAt"]) == ("renamed", "2090-01-01T00:00:00.000Z")
    assert "expireAt" not in result(api.client.patch(place, json={"expireAt": None}))
    result(api.client.patch(place, json={"ipAccessList": []}))
    assert error(api.client.get("/v1/whoami", auth=key.auth)) == (403, "FORBIDDEN")
    result(api.client.patch(place, json={"ipAccessList": [{"source": "10.0.0.0/8"}]}))
    result(api.client.patch(place, json={"state": "disabled"}))
    assert error(api.client.get("/v1/whoami", auth=key.auth)) == (401, "UNAUTHORIZED")
    kinds = [each.get("keyUpdateType") for each in activities(api)]
    assert kinds == [
        "state-changed",
        "ip-access-list-changed",
        "ip-access-list-changed",
        "date-changed",
        "name-changed",
        None,
    ]


def test_a_key_cannot_delete_itself_but_another_one(api: Api) -> None:
    key = new_key(api, "Admin")
    place = f"{api.organization}/keys/{key.id}"
    assert error(api.client.delete(place, auth=key.auth)) == (400, "BAD_REQUEST")
    assert api.client.delete(place).json()["status"] == 200
    assert error(api.client.get("/v1/whoami", auth=key.auth)) == (401, "UNAUTHORIZED")
    assert error(api.client.delete(place)) == (404, "NOT_FOUND")


def test_keys_of_others_are_unknown(api: Api) -> None:
    other = found(api.plane, "Other")
    theirs = result(
        api.client.get(
            f"/v1/organizations/{other.organization_id}/keys", auth=(other.key_id, other.key_secret)
        )
    )[0]["id"]
    for method in ("GET", "PATCH", "DELETE"):
        answer = api.client.request(method, f"{api.organization}/keys/{theirs}", json={})
        assert answer.json()["error"] == f"NOT_FOUND: There is no key {theirs}."


def test_keys_come_in_pages_oldest_first(api: Api) -> None:
    for number in range(4):
        new_key(api, name=f"key {number}")
    names, cursor = [], ""
    while cursor is not None:
        page = api.client.get(f"{api.organization}/keys", params={"limit": 2, "cursor": cursor})
        names += [each["name"] for each in page.json()["result"]]
        assert page.json()["totalCount"] == 5
        cursor = page.json()["nextCursor"]
    assert names == ["first key", "key 0", "key 1", "key 2", "key 3"]
    bad = api.client.get(f"{api.organization}/keys", params={"cursor": "page 2"})
    assert error(bad) == (400, "BAD_REQUEST")


def test_an_expired_key_is_refused(api: Api) -> None:
    key = new_key(api, "Admin", expireAt="2090-01-01T00:00:00Z")
    place, past = f"{api.organization}/keys/{key.id}", datetime(2020, 1, 1, tzinfo=UTC)
    repeated = {"name": "old", "expireAt": past.isoformat()}
    assert "is in the past" in api.client.patch(place, json=repeated).json()["error"]
    assert result(api.client.get(place))["name"] == "test"
    with api.plane.database.write() as session:
        session.get_one(Key, UUID(key.id)).expire_at = past
    assert error(api.client.get("/v1/whoami", auth=key.auth)) == (401, "UNAUTHORIZED")
    assert result(api.client.patch(place, json=repeated))["name"] == "old"


def test_nobody_gives_a_key_more_than_they_have(api: Api) -> None:
    creator = policy(api, f"{ORGANIZATION}:create-api-keys", f"{SERVICE}:view")
    new_role(api, "Key creator", creator)
    viewer = new_role(api, "Viewer", policy(api, f"{SERVICE}:view", on="instance/*"))
    manager = new_role(api, "Manager", policy(api, f"{SERVICE}:manage", on="instance/*"))
    limited, admin = new_key(api, "Key creator"), new_key(api, "Admin")
    place = f"{api.organization}/keys"

    def create(role: dict) -> object:
        body = {"name": "a", "assignedRoleIds": [role["id"]]}
        return api.client.post(place, json=body, auth=limited.auth)

    own = result(create(viewer))["key"]["id"]
    assert error(create(manager)) == (403, "FORBIDDEN")
    more = {"assignedRoleIds": [manager["id"]]}
    assert error(api.client.patch(f"{place}/{own}", json=more, auth=limited.auth))[0] == 403
    assert error(api.client.patch(f"{place}/{admin.id}", json={}, auth=limited.auth))[0] == 403
    assert error(api.client.delete(f"{place}/{admin.id}", auth=limited.auth))[0] == 403
    assert api.client.delete(f"{place}/{own}", auth=limited.auth).status_code == 200
