import pytest

from tests.server.conftest import Api
from tests.server.identity.holders import (
    ORGANIZATION,
    SERVICE,
    activities,
    error,
    new_key,
    new_role,
    policy,
    result,
    role_id,
)


def test_a_custom_role_grants_what_its_policies_say(api: Api) -> None:
    key = new_key(api)
    members = f"{api.organization}/members"
    assert error(api.client.get(members, auth=key.auth)) == (403, "FORBIDDEN")
    viewing = policy(api, f"{ORGANIZATION}:view")
    role = new_role(api, "Auditor", viewing, actors=(f"apiKey/{key.id}",))
    assert role["type"] == "custom" and role["actors"] == [f"apiKey/{key.id}"]
    assert role["policies"][0]["permissions"] == viewing["permissions"]
    assert api.client.get(members, auth=key.auth).status_code == 200

    place = f"{api.organization}/roles/{role['id']}"
    denying = policy(api, f"{ORGANIZATION}:view", allow=False)
    result(api.client.patch(place, json={"policies": [viewing, denying]}))
    assert error(api.client.get(members, auth=key.auth)) == (403, "FORBIDDEN")
    result(api.client.patch(place, json={"policies": [viewing]}))
    assert api.client.delete(place).status_code == 200
    assert error(api.client.get(members, auth=key.auth)) == (403, "FORBIDDEN")
    assert [each["type"] for each in activities(api)] == [
        "role_delete",
        "role_update",
        "role_update",
        "role_create",
        "key_create",
    ]


def test_system_roles_change_their_holders_only(api: Api) -> None:
    place = f"{api.organization}/roles/{role_id(api, 'Member')}"
    key = new_key(api)
    changed = result(api.client.patch(place, json={"actors": [f"apiKey/{key.id}"]}))
    assert changed["actors"] == [f"apiKey/{key.id}"]
    assert error(api.client.patch(place, json={"name": "Guest"})) == (400, "BAD_REQUEST")
    assert error(api.client.delete(place)) == (400, "BAD_REQUEST")


def body(api: Api, **fields: object) -> dict:
    return {"name": "a", "actors": [], "policies": [policy(api, f"{SERVICE}:view")]} | fields


BAD = {
    "taken name": (lambda api: {"name": "admin"}, 409),
    "unknown permission": (lambda api: {"policies": [policy(api, "everything")]}, 400),
    "SQL role as a permission": (
        lambda api: {"policies": [policy(api, "sql-console-admin")]},
        400,
    ),
    "unknown resource": (
        lambda api: {"policies": [policy(api, f"{SERVICE}:view", on="bucket/*")]},
        400,
    ),
    "another organization": (
        lambda api: {
            "policies": [
                policy(
                    api,
                    f"{SERVICE}:view",
                    on="organization/00000000-0000-4000-8000-000000000000",
                )
            ]
        },
        400,
    ),
    "unknown holder": (
        lambda api: {"actors": ["user/00000000-0000-4000-8000-000000000000"]},
        400,
    ),
    "holder without a kind": (lambda api: {"actors": ["ada"]}, 400),
}


@pytest.mark.parametrize(("fields", "status"), BAD.values(), ids=BAD.keys())
def test_a_bad_role_is_refused(api: Api, fields: object, status: int) -> None:
    answer = api.client.post(f"{api.organization}/roles", json=body(api, **fields(api)))
    assert answer.status_code == status, answer.text


def test_who_manages_the_organization_cannot_gain_from_it(api: Api) -> None:
    new_role(api, "Manager", policy(api, f"{ORGANIZATION}:manage"))
    manager = new_key(api, "Manager")
    forbidding = new_role(
        api,
        "No views",
        policy(api, f"{ORGANIZATION}:view", allow=False),
        actors=(f"apiKey/{new_key(api, 'Admin').id}",),
    )
    roles, own = f"{api.organization}/roles", f"apiKey/{manager.id}"
    admin = f"{roles}/{role_id(api, 'Admin')}"
    person = f"{api.organization}/members/{api.founded.person_id}"

    def attempt(method: str, place: str, fields: dict | None = None) -> int:
        return api.client.request(method, place, json=fields, auth=manager.auth).status_code

    assert attempt("POST", roles, body(api)) == 403
    assert attempt("PATCH", admin, {"actors": [own]}) == 403
    assert attempt("PATCH", person, {"assignedRoleIds": []}) == 403
    assert attempt("DELETE", person) == 403
    assert attempt("DELETE", f"{roles}/{forbidding['id']}") == 403
    less = policy(api, f"{ORGANIZATION}:view-activities")
    assert attempt("POST", roles, body(api, policies=[less], actors=[own])) == 200


def test_sql_roles_are_given_by_those_who_have_them(api: Api) -> None:
    reading = policy(api, f"{SERVICE}:view", on="instance/*") | {
        "tags": {"roleV2": "sql-console-readonly"}
    }
    role = new_role(api, "Analyst", reading)
    assert role["policies"][0]["tags"] == {"roleV2": "sql-console-readonly"}
    managing = policy(api, f"{ORGANIZATION}:manage", f"{SERVICE}:view")
    new_role(api, "Manager", managing)
    manager = new_key(api, "Manager")
    answer = api.client.post(
        f"{api.organization}/roles", json=body(api, policies=[reading]), auth=manager.auth
    )
    assert error(answer) == (403, "FORBIDDEN")
