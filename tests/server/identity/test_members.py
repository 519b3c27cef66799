import pytest
from starlette.testclient import TestClient

from clickhouse_byoc.server.identity.bootstrap import bootstrap_organization
from clickhouse_byoc.server.settings import Mail
from tests.server.conftest import PASSWORD, Api, no_cluster, open_plane
from tests.server.identity.holders import activities, error, new_role, result, role_id
from tests.server.identity.invitations import JOIN, invite, token_of
from tests.server.identity.mail_server import MailServer
from tests.server.shared_routes import app_of


def test_an_invited_person_joins_with_the_roles_of_the_invitation(api: Api) -> None:
    invitation = invite(api, "Grace@Example.com", "Developer")
    assert invitation["email"] == "grace@example.com"
    assert "link" not in result(api.client.get(f"{api.organization}/invitations"))[0]
    token = token_of(invitation)
    assert result(api.client.get("/auth/invitation", params={"token": token})) == {
        "email": "grace@example.com",
        "organization": "Acme",
        "hasAccount": False,
    }
    browser = TestClient(api.client.app)
    joined = result(browser.post("/auth/join", json=JOIN | {"token": token}))
    known = result(browser.get("/v1/whoami"))
    assert (known["userId"], known["name"]) == (joined["userId"], "Grace")
    members = result(api.client.get(f"{api.organization}/members"))
    assert [(each["email"], each["role"]) for each in members] == [
        ("ada@acme.example", "admin"),
        ("grace@example.com", "developer"),
    ]
    assert result(api.client.get(f"{api.organization}/invitations")) == []
    assert error(browser.post("/auth/join", json=JOIN | {"token": token})) == (404, "NOT_FOUND")
    assert token not in str(activities(api))


def test_a_person_with_an_account_joins_with_its_password(api: Api) -> None:
    with api.plane.database.write() as session:
        bootstrap_organization(
            session, name="Other", email="grace@example.com", person="Grace", password=PASSWORD
        )
    token = token_of(invite(api, "grace@example.com"))
    browser = TestClient(api.client.app)
    assert error(browser.post("/auth/join", json=JOIN | {"token": token}))[0] == 401
    result(browser.post("/auth/join", json={"token": token, "password": PASSWORD}))
    organizations = result(browser.get("/v1/whoami"))["organizations"]
    assert [each["organizationName"] for each in organizations] == ["Acme", "Other"]


@pytest.mark.parametrize(
    ("email", "status"),
    [
        ("ada@acme.example", 409),
        ("twice@example.com", 409),
        ("nobody", 400),
        ("a@b.example\nBcc: c@d.example", 400),
    ],
    ids=["member", "invited", "no address", "two lines"],
)
def test_an_invitation_is_refused_for(api: Api, email: str, status: int) -> None:
    invite(api, "twice@example.com")
    answer = api.client.post(f"{api.organization}/invitations", json={"email": email})
    assert answer.status_code == status


def test_a_withdrawn_invitation_is_of_no_use(api: Api) -> None:
    invitation = invite(api, "grace@example.com")
    place = f"{api.organization}/invitations/{invitation['id']}"
    assert result(api.client.get(place))["email"] == "grace@example.com"
    assert api.client.delete(place).status_code == 200
    assert error(api.client.get(place)) == (404, "NOT_FOUND")
    answer = api.client.post("/auth/join", json=JOIN | {"token": token_of(invitation)})
    assert error(answer) == (404, "NOT_FOUND")


def test_a_deleted_role_is_left_out_of_an_invitation(api: Api) -> None:
    role = new_role(api, "Auditor")
    invitation = invite(api, "grace@example.com", "Auditor", "Member")
    assert api.client.delete(f"{api.organization}/roles/{role['id']}").status_code == 200
    shown = result(api.client.get(f"{api.organization}/invitations/{invitation['id']}"))
    assert [each["roleName"] for each in shown["assignedRoles"]] == ["Member"]


def test_the_last_administrator_stays(api: Api) -> None:
    place = f"{api.organization}/members/{api.founded.person_id}"
    admin = f"{api.organization}/roles/{role_id(api, 'Admin')}"
    assert error(api.client.delete(place)) == (409, "CONFLICT")
    assert error(api.client.patch(place, json={"role": "developer"})) == (409, "CONFLICT")
    assert error(api.client.patch(admin, json={"actors": []})) == (409, "CONFLICT")
    assert result(api.client.get(place))["role"] == "admin"

    token = token_of(invite(api, "grace@example.com", "Admin"))
    other = TestClient(api.client.app)
    grace = result(other.post("/auth/join", json=JOIN | {"token": token}))
    other.headers["X-Form-Token"] = grace["formToken"]
    assert result(api.client.patch(place, json={"assignedRoleIds": []}))["assignedRoles"] == []
    assert error(api.client.delete(place)) == (403, "FORBIDDEN")
    assert other.delete(place).status_code == 200
    assert error(other.get(place)) == (404, "NOT_FOUND")
    grace_place = f"{api.organization}/members/{grace['userId']}"
    assert error(other.delete(grace_place)) == (409, "CONFLICT")


def test_an_invitation_is_delivered_by_mail(api: Api) -> None:
    with MailServer() as server:
        mail = Mail(host="127.0.0.1", port=server.port, encryption="none", sender="a@b.example")
        plane = open_plane(api.plane.settings.data_folder, no_cluster, mail=mail)
        with TestClient(app_of(plane), raise_server_exceptions=False) as client:
            place = f"{api.organization}/invitations"
            auth = api.founded.key_id, api.founded.key_secret
            answer = client.post(place, json={"email": "grace@example.com"}, auth=auth)
            assert "link" not in result(answer)
            [message] = server.messages
            assert "To: grace@example.com" in message
            assert "/join?token=" in message
            server.refuses = True
            answer = client.post(place, json={"email": "second@example.com"}, auth=auth)
            assert error(answer) == (424, "FAILED_DEPENDENCY")
            emails = [each["email"] for each in result(client.get(place, auth=auth))]
            assert emails == ["grace@example.com"]
