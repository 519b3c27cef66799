"""Keys and members with certain roles, made through the API."""

from dataclasses import dataclass
from typing import Any

from tests.server.conftest import Api

ORGANIZATION = "control-plane:organization"
SERVICE = "control-plane:service"


@dataclass(frozen=True)
class Holder:
    id: str
    auth: tuple[str, str]


def result(answer: Any, status: int = 200) -> Any:
    assert answer.status_code == status, answer.text
    return answer.json().get("result")


def error(answer: Any) -> tuple[int, str]:
    return answer.status_code, answer.json()["error"].partition(":")[0]


def role_id(api: Api, name: str) -> str:
    [found] = [
        each["id"] for each in result(api.client.get(f"{api.organization}/roles"))
        if each["name"] == name
    ]  # fmt: skip
    return found


def new_key(api: Api, *roles: str, **fields: object) -> Holder:
    body = {"name": "test", "assignedRoleIds": [role_id(api, each) for each in roles]} | fields
    found = result(api.client.post(f"{api.organization}/keys", json=body))
    return Holder(found["key"]["id"], (found["keyId"], found["keySecret"]))


def policy(api: Api, *permissions: str, on: str | None = None, allow: bool = True) -> dict:
    """On the whole organization, unless a resource is given."""
    return {
        "allowDeny": "ALLOW" if allow else "DENY",
        "permissions": list(permissions),
        "resources": [on or f"organization/{api.founded.organization_id}"],
    }


def new_role(api: Api, name: str, *policies: dict, actors: tuple[str, ...] = ()) -> dict:
    body = {"name": name, "actors": list(actors), "policies": list(policies)}
    return result(api.client.post(f"{api.organization}/roles", json=body))


def activities(api: Api) -> list[dict]:
    return result(api.client.get(f"{api.organization}/activities"))
