"""Signed-in members and their keys, each with a client of its own."""

from starlette.testclient import TestClient

from tests.server.conftest import Api
from tests.server.identity.holders import result, role_id
from tests.server.identity.invitations import JOIN, invite, token_of


def join(api: Api, email: str) -> TestClient:
    """Returns the signed-in client of a new administrator, with the path `member`."""
    person = TestClient(api.client.app)
    body = JOIN | {"token": token_of(invite(api, email, "Admin"))}
    session = result(person.post("/auth/join", json=body))
    person.headers["X-Form-Token"] = session["formToken"]
    person.member = f"{api.organization}/members/{session['userId']}"
    return person


def key_of(api: Api, creator: TestClient, name: str = "laptop") -> TestClient:
    """Returns the client of a new key, with the path `key`."""
    made = result(creator.post(f"{api.organization}/keys", json={"name": name, "roles": ["admin"]}))
    client = TestClient(api.client.app)
    client.auth = (made["keyId"], made["keySecret"])
    client.key = f"{api.organization}/keys/{made['key']['id']}"
    return client


def change_roles(api: Api, person: TestClient, *roles: str) -> dict:
    body = {"assignedRoleIds": [role_id(api, each) for each in roles]}
    return api.client.patch(person.member, json=body).raise_for_status().json()


def limits(answer: dict) -> dict[str, str]:
    return {each["name"]: each["creatorLimit"] for each in answer["limitedKeys"]}
