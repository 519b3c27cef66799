"""Keys, invitations and access requests belong to a person, also after that person has left."""

from collections.abc import Iterator
from uuid import uuid4

import pytest
from lightkube import Client
from sqlalchemy import update
from starlette.testclient import TestClient

from clickhouse_byoc.contract.names import SYSTEM_NAMESPACE
from clickhouse_byoc.errors import InvalidRequestError, UnreachableError
from clickhouse_byoc.operations.cluster import ACCESS_REQUEST, Cluster
from clickhouse_byoc.server import administration
from clickhouse_byoc.server.clusters.watched_cluster import WatchedCluster
from clickhouse_byoc.server.database.tables.organization import Invitation
from tests.server.access_requests import NEW, people_roles
from tests.server.conftest import Api, found
from tests.server.console.fake_browser import FakeBrowser
from tests.server.identity.holders import (
    ORGANIZATION,
    SERVICE,
    activities,
    new_role,
    policy,
    result,
    role_id,
)
from tests.server.identity.invitations import JOIN, invite, token_of
from tests.server.identity.people import change_roles, join, key_of, limits
from tests.waiting import wait_for

LEAVER = "leaver@acme.example"


@pytest.mark.parametrize("change", ["removed", "demoted", "still an administrator"])
def test_invitations_end_with_the_right_to_invite(api: Api, change: str) -> None:
    leaver, invitations = join(api, LEAVER), f"{api.organization}/invitations"
    for number, sender in enumerate((leaver, key_of(api, leaver), api.client)):
        result(sender.post(invitations, json={"email": f"{number}@home.example", "role": "admin"}))
    roles = ["Developer"] if change == "demoted" else ["Admin", "Member"]
    body = {"assignedRoleIds": [role_id(api, each) for each in roles]}
    result(
        api.client.request("DELETE" if change == "removed" else "PATCH", leaver.member, json=body)
    )
    left = [each["createdBy"] for each in result(api.client.get(invitations))]
    assert left == [LEAVER] * 2 * (change == "still an administrator") + ["ada@acme.example"]


def invites(api: Api, sender: TestClient, email: str = "new@home.example") -> int:
    body = {"email": email, "role": "admin"}
    return sender.post(f"{api.organization}/invitations", json=body).status_code


def test_the_keys_of_a_removed_member_stop_until_each_is_adopted(api: Api) -> None:
    leaver = join(api, LEAVER)
    first = key_of(api, leaver)
    second = key_of(api, first, "pipeline")
    result(second.get(second.key))
    removal = api.client.delete(leaver.member).json()
    assert limits(removal) == {"laptop": "stopped", "pipeline": "stopped"}
    assert "An administrator can adopt it" in second.get(second.key).json()["error"]
    assert invites(api, first) == first.post(f"{first.key}/adopt").status_code == 401
    join(api, LEAVER)
    assert invites(api, first) == invites(api, second) == 401
    adopted = result(api.client.post(f"{second.key}/adopt"))
    assert (adopted["createdBy"], adopted.get("creatorLimit")) == ("ada@acme.example", None)
    assert (invites(api, first), invites(api, second)) == (401, 200)
    [activity] = [each for each in activities(api) if each["type"] == "key_adopt"]
    assert activity["before"]["createdBy"] == LEAVER


def test_keys_have_what_both_their_roles_and_their_creator_allow(api: Api) -> None:
    person = join(api, LEAVER)
    key = key_of(api, key_of(api, person), "pipeline")
    body = {"name": "reader", "assignedRoleIds": [role_id(api, "Member")]}
    result(person.post(f"{api.organization}/keys", json=body))
    path = f"{api.organization}/permissions"
    everything = result(key.get(path))
    one = policy(api, f"{SERVICE}:manage", on=f"instance/{uuid4()}")
    role = new_role(api, "One", one, policy(api, f"{ORGANIZATION}:manage"))
    assert limits(change_roles(api, person, "Developer")) == dict.fromkeys(
        ("laptop", "pipeline"), "reduced"
    )
    assert invites(api, key) == key.post(f"{key.key}/adopt").status_code == 403
    change_roles(api, person, "One")
    assert result(key.get(path)) == result(person.get(path)) != everything
    assert invites(api, key) == 403
    result(api.client.patch(f"{api.organization}/roles/{role['id']}", json={"policies": [one]}))
    assert result(key.get(path))["organization"] == []
    assert limits(change_roles(api, person, "Admin")) == {}
    assert result(key.get(path)) == everything


def test_nobody_adopts_a_key_that_has_more_than_they_do(api: Api) -> None:
    key, person = key_of(api, api.client), join(api, LEAVER)
    rights = (f"{ORGANIZATION}:manage", f"{ORGANIZATION}:create-api-keys")
    new_role(api, "People", policy(api, *rights))
    change_roles(api, person, "People")
    assert "which you do not have" in person.post(f"{key.key}/adopt").json()["error"]


def test_an_invitation_ends_when_it_offers_more_than_its_creator_has(api: Api) -> None:
    person, path = join(api, LEAVER), f"{api.organization}/invitations"
    key = key_of(api, person)
    for role in ("admin", "developer"):
        result(key.post(path, json={"email": f"{role}@home.example", "role": role}))
    new_role(api, "People", policy(api, f"{ORGANIZATION}:manage"))
    change_roles(api, person, "People", "Developer")
    assert [each["role"] for each in result(api.client.get(path))] == ["developer"]


def test_an_invitation_that_an_earlier_release_let_a_key_send_is_refused(api: Api) -> None:
    change_roles(api, join(api, LEAVER), "Member")
    token = token_of(invite(api, "back@home.example", "Admin"))
    with api.plane.database.write() as session:
        session.execute(update(Invitation).values(created_by=LEAVER))
    assert api.client.post("/auth/join", json=JOIN | {"token": token}).status_code == 404


def test_a_key_of_the_command_limits_the_keys_that_it_creates(api: Api) -> None:
    made = administration.create_key(api.plane.database, organization="Acme", name="rescue")
    root = TestClient(api.client.app)
    root.auth = (made.key_id, made.key_secret)
    path = f"{api.organization}/keys/{result(root.get('/v1/whoami'))['keyId']}"
    child = key_of(api, key_of(api, root))
    assert "Only a member" in child.post(f"{path}/adopt").json()["error"]
    for change, status in (
        ({"state": "disabled"}, 401),
        ({"state": "enabled", "roles": ["developer"]}, 403),
        ({"roles": ["admin"]}, 200),
    ):
        result(api.client.patch(path, json=change))
        assert invites(api, child) == status
    result(api.client.post(f"{path}/adopt"))
    result(api.client.delete(path))
    assert result(child.get(child.key))["createdBy"] == "ada@acme.example"
    assert len(result(api.client.get(f"{api.organization}/invitations"))) == 1


def test_the_console_shows_the_keys_that_stop_and_adopts_one(api: Api) -> None:
    leaver = join(api, LEAVER)
    key = key_of(api, leaver, "pipeline")
    browser = FakeBrowser(api)
    browser.sign_in()
    page = browser.open("/members")
    assert "that their creator loses: pipeline." in page.text
    assert "have lost rights" not in page.text
    [(form, remove)] = [
        (form, button)
        for form in page.forms
        for button in form.buttons
        if "adopts them: pipeline." in button.attributes.get("data-confirm", "")
    ]
    assert f"pipeline is stopped, created by {LEAVER}" in browser.submit(form, remove).text
    assert "Its creator is gone." in browser.open("/keys").text
    assert "Its creator is gone." not in browser.press("Adopt").text
    assert "have lost rights" not in browser.open("/members").text
    result(key.get(key.key))


def test_a_command_does_not_guess_between_two_organizations(api: Api) -> None:
    other = found(api.plane, "Analytics").organization_id
    result(api.client.patch(api.organization, json={"name": "Analytics"}))
    with pytest.raises(InvalidRequestError, match="2 organizations have the name") as refused:
        administration.create_key(api.plane.database, organization="Analytics", name="new")
    assert f"{other} (of ada@analytics.example)" in refused.value.remedy
    result(api.client.patch(api.organization, json={"name": str(other)}))
    key = administration.create_key(api.plane.database, organization=str(other), name="new")
    caller = result(api.client.get("/v1/whoami", auth=(key.key_id, key.key_secret)))
    assert caller["organizationId"] == str(other)


def test_what_cannot_be_enforced_or_shown_is_refused(api: Api) -> None:
    limited = policy(api, on="instance/*") | {"tags": {"grants": ["marketing"]}}
    role = {"name": "Marketing", "actors": [], "policies": [limited]}
    misplaced = policy(api, "control-plane:organization:manage", on="instance/*", allow=False)
    long_name = JOIN | {"name": "x" * 257, "token": token_of(invite(api, LEAVER))}
    one = f"{api.organization}/byocInfrastructure/{api.add_infrastructure()}"
    for answer, field in (
        (api.client.post(f"{api.organization}/roles", json=role), "policies.0.tags.grants"),
        (
            api.client.post(f"{api.organization}/roles", json=role | {"policies": [misplaced]}),
            "policies",
        ),
        (api.client.post("/auth/join", json=long_name), "name"),
        (api.client.patch(one, json={"displayName": "x" * 257}), "displayName"),
    ):
        assert answer.json()["error"].startswith(f"BAD_REQUEST: {field}: ")


class Requests:
    def __init__(self, api: Api, cluster: Cluster) -> None:
        self.api, self.cluster, self.place = api, cluster, api.add_infrastructure()
        self.path = f"{api.organization}/accessRequests"
        self.policy = f"{api.organization}/byocInfrastructure/{self.place}/customerAuthorizedAccess"

    def send(self, requester: TestClient):
        return requester.post(self.path, json=NEW | {"infrastructureId": str(self.place)})

    def approve(self, request: dict, approver: TestClient) -> int:
        return approver.post(f"{self.path}/{request['id']}/approve", json={}).status_code

    def ended(self) -> dict[str, bool]:
        found = self.cluster.list(ACCESS_REQUEST, SYSTEM_NAMESPACE)
        return {each["spec"]["requester"]: "end" in each["spec"] for each in found}


@pytest.fixture
def requests(cluster_api: Api, kube_client: Client) -> Iterator[Requests]:
    with people_roles(kube_client):
        yield Requests(cluster_api, Cluster(kube_client))


@pytest.mark.cluster
def test_nobody_approves_their_own_request_with_any_key(requests: Requests) -> None:
    api = requests.api
    person = join(api, LEAVER)
    key, deleted = key_of(api, person), key_of(api, person)
    second = key_of(api, key)
    own, of_key, of_deleted = (result(requests.send(each)) for each in (person, key, deleted))
    result(api.client.delete(deleted.key))
    for request, approver in ((own, key), (own, second), (of_key, person), (of_deleted, second)):
        assert requests.approve(request, approver) == 403
    assert second.patch(requests.policy, json={"mode": "always"}).status_code == 403
    assert requests.approve(own, api.client) == 200
    assert requests.ended()[of_deleted["requester"]]


@pytest.mark.cluster
def test_nobody_approves_their_own_request_in_advance(requests: Requests) -> None:
    person = join(requests.api, LEAVER)
    key = key_of(requests.api, person)
    result(key.patch(requests.policy, json={"mode": "always"}))
    result(person.delete(key.key))
    assert "keys count as their creator" in requests.send(person).json()["error"]
    result(requests.api.client.patch(requests.policy, json={"mode": "always"}))
    result(requests.send(person))


@pytest.mark.cluster
def test_access_ends_with_the_permission_to_ask_for_it(requests: Requests) -> None:
    api = requests.api
    person = join(api, LEAVER)
    sent = [result(requests.send(each)) for each in (person, key_of(api, person))]
    assert [requests.approve(each, api.client) for each in sent] == [200, 200]
    for role, has_ended in (("Developer", False), ("Member", True)):
        change_roles(api, person, role)
        assert {requests.ended()[each["requester"]] for each in sent} == {has_ended}


@pytest.mark.cluster
@pytest.mark.parametrize("responds", [True, False])
def test_the_access_of_a_removed_member_ends(requests: Requests, responds: bool) -> None:
    api = requests.api
    leaver = join(api, LEAVER)
    senders = (leaver, key_of(api, leaver), api.client)
    own, of_key, other = (result(requests.send(each)) for each in senders)
    assert requests.approve(own, api.client) == 200
    expected = {own["requester"]: True, of_key["requester"]: True, other["requester"]: False}

    def lost(_: WatchedCluster) -> Cluster:
        raise UnreachableError("The cluster does not respond.")

    with pytest.MonkeyPatch.context() as patches:
        if not responds:
            patches.setattr(WatchedCluster, "cluster", lost)
        result(api.client.delete(leaver.member))
        assert (requests.ended() == expected) == responds
        assert ("x-incomplete" in api.client.get(requests.path).headers) != responds
    wait_for(lambda: requests.ended() == expected, within_s=30, what="the end of the access")
