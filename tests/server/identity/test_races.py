"""Two servers on one database."""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Barrier

import pytest
from starlette.testclient import TestClient

from clickhouse_byoc.server import administration
from clickhouse_byoc.server.app import create_app
from clickhouse_byoc.server.database.tables.organization import Key, Member
from tests.server.conftest import Api, no_cluster, open_plane, opened, serving
from tests.server.identity.holders import new_key, result, role_id
from tests.server.identity.people import join, key_of
from tests.server.postgres import new_database


@pytest.fixture(params=["sqlite", "postgresql"])
def api(request: pytest.FixtureRequest, tmp_path: Path, empty_database: Path) -> Iterator[Api]:
    if request.param == "sqlite":
        yield from opened(tmp_path, empty_database, no_cluster)
    else:
        database = new_database(request.getfixturevalue("postgres"))
        database.close()
        url = database.url.render_as_string()
        yield from serving(open_plane(tmp_path, no_cluster, database=url))


@pytest.fixture
def servers(api: Api) -> Iterator[tuple[TestClient, TestClient]]:
    settings = api.plane.settings
    plane = open_plane(settings.data_folder, no_cluster, database=settings.database)
    with TestClient(create_app(plane), raise_server_exceptions=False) as second:
        yield api.client, second


def at_once(*calls: Callable[[], object]) -> list[int]:
    """The statuses of requests that begin together, in order."""
    start = Barrier(len(calls))

    def run(call: Callable[[], object]) -> int:
        start.wait()
        return call().status_code

    with ThreadPoolExecutor(len(calls)) as pool:
        return sorted(pool.map(run, calls))


def test_an_invitation_is_accepted_once(api: Api, servers: tuple[TestClient, ...]) -> None:
    place = f"{api.organization}/invitations"
    link = result(api.client.post(place, json={"email": "grace@example.com"}))["link"]
    body = {
        "token": link.partition("token=")[2],
        "name": "Grace",
        "password": "a password of my own",
    }
    statuses = at_once(
        *(
            lambda server=each: TestClient(server.app).post("/auth/join", json=body)
            for each in servers
        )
    )
    assert statuses[0] == 200 and statuses[1] in (401, 404)
    with api.plane.database.read() as session:
        assert session.query(Member).count() == 2


def test_one_administrator_is_left_when_two_leave(
    api: Api, servers: tuple[TestClient, ...]
) -> None:
    place = f"{api.organization}/invitations"
    body = {"email": "grace@example.com", "assignedRoleIds": [role_id(api, "Admin")]}
    token = result(api.client.post(place, json=body))["link"].partition("token=")[2]
    joining = {"token": token, "name": "Grace", "password": "a password of my own"}
    grace = result(TestClient(api.client.app).post("/auth/join", json=joining))["userId"]
    key = administration.create_key(api.plane.database, organization="Acme", name="of nobody")
    auth = key.key_id, key.key_secret
    people = (api.founded.person_id, grace)
    statuses = at_once(
        *(
            lambda server=server, person=person: server.delete(
                f"{api.organization}/members/{person}", auth=auth
            )
            for server, person in zip(servers, people, strict=True)
        )
    )
    assert statuses == [200, 409]


def test_another_server_accepts_no_change_from_a_key_that_has_just_stopped(
    api: Api, servers: tuple[TestClient, ...], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("clickhouse_byoc.server.database.database.RECENT_S", 3600)
    leaver, (_, second) = join(api, "leaver@acme.example"), servers
    second.auth = key_of(api, leaver).auth
    for _ in range(2):  # the first use writes its time, which empties the cache
        result(second.get(api.organization))
    result(api.client.delete(leaver.member))
    assert second.patch(api.organization, json={"name": "Mine"}).status_code == 401


def test_a_key_that_is_deleted_meanwhile_leaves_no_other(
    api: Api, servers: tuple[TestClient, ...]
) -> None:
    """Its last request is either complete or refused."""
    first, second = servers
    for _ in range(5):
        key = new_key(api, "Admin")
        with api.plane.database.read() as session:
            before = session.query(Key).count()
        statuses = at_once(
            lambda key=key: first.delete(f"{api.organization}/keys/{key.id}"),
            lambda key=key: second.post(
                f"{api.organization}/keys", json={"name": "next"}, auth=key.auth
            ),
        )
        assert statuses[0] == 200 and statuses[1] in (200, 401, 403)
        with api.plane.database.read() as session:
            made = session.query(Key).count() - (before - 1)
        assert made == statuses.count(200) - 1
