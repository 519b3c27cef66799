"""Queries pass through a genuine server, to something that answers like ClickHouse."""

import threading
from base64 import b64encode
from collections.abc import Iterator
from dataclasses import dataclass, field
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit
from uuid import UUID

import httpx2
import pytest
import uvicorn

from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.operations.sql.console import KEEPER_REVOKE, Console, ConsoleRole
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.server.api import queries
from clickhouse_byoc.server.api.query_exchange import QueryResponse
from clickhouse_byoc.server.app import create_app
from clickhouse_byoc.server.body_limit import MAX_BODY_BYTES
from clickhouse_byoc.server.clusters.cluster_state import ClusterState
from clickhouse_byoc.server.clusters.clusters import KnownService
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.database.tables.organization import Key
from clickhouse_byoc.server.database.tables.query_endpoint import QueryEndpoint
from tests.server.conftest import Api
from tests.server.identity.holders import new_role, policy, result
from tests.server.identity.invitations import JOIN, invite, token_of
from tests.server.identity.people import change_roles, join, limits
from tests.waiting import wait_for

SERVICE = UUID(int=7)
PATIENCE_S = 20


@dataclass
class Upstream:
    """Its statements are words that say what happens."""

    address: str = ""
    seen: list[str] = field(default_factory=list)
    users: set[str] = field(default_factory=set)
    parameters: dict[str, list[str]] = field(default_factory=dict)
    go_on: threading.Event = field(default_factory=threading.Event)
    killed: threading.Event = field(default_factory=threading.Event)


def handler_of(upstream: Upstream) -> type[BaseHTTPRequestHandler]:
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_POST(self) -> None:
            upstream.users.add(self.headers["x-user"])
            parameters = parse_qs(urlsplit(self.path).query)
            if "content-length" in self.headers:
                text = self.rfile.read(int(self.headers["content-length"])).decode()
                upstream.seen.append(text)
            else:
                text = self.rows()
            if text == "SHOW GRANTS":
                return self.reply(200, KEEPER_REVOKE)
            if "KILL" in text:
                upstream.killed.set()
            elif text != "SELECT 1":
                upstream.parameters = parameters
            if "wrong" in text:
                return self.reply(400, "1\nCode: 62. DB::Exception: Syntax error", code="62")
            if "hang" in text:
                upstream.killed.wait(PATIENCE_S)
            if "broken" in text:
                return self.break_off()
            if "slow" in text:
                return self.slowly()
            return self.reply(200, "1\n")

        def rows(self) -> str:
            while size := int(self.rfile.readline(), 16):
                upstream.seen.append(self.rfile.read(size).decode())
                self.rfile.readline()
            self.rfile.readline()
            return ""

        def break_off(self) -> None:
            self.send_response(200)
            self.send_header("Content-Length", "100")
            self.end_headers()
            self.wfile.write(b"first\n")
            self.close_connection = True

        def slowly(self) -> None:
            self.send_response(200)
            self.send_header("Transfer-Encoding", "chunked")
            self.end_headers()
            self.wfile.write(b"6\r\nfirst\n\r\n")
            self.wfile.flush()
            upstream.go_on.wait(PATIENCE_S)
            self.wfile.write(b"5\r\nlast\n\r\n0\r\n\r\n")

        def reply(self, status: int, text: str, code: str = "") -> None:
            self.send_response(status)
            if code:
                self.send_header("X-ClickHouse-Exception-Code", code)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text.encode())

        def log_message(self, *_: object) -> None:
            """Tests read `seen` instead."""

    return Handler


@pytest.fixture
def upstream() -> Iterator[Upstream]:
    upstream = Upstream()
    server = ThreadingHTTPServer(("127.0.0.1", 0), handler_of(upstream))
    upstream.address = f"http://127.0.0.1:{server.server_port}/"
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield upstream
    server.shutdown()
    server.server_close()


class NamedTarget(Target):
    def headers(self) -> dict[bytes, bytes]:
        return {b"X-User": self.user.encode()}


@pytest.fixture
def phase() -> dict[str, str]:
    return {"phase": "Running"}


@pytest.fixture
def service(
    api: Api, upstream: Upstream, phase: dict[str, str], monkeypatch: pytest.MonkeyPatch
) -> Iterator[httpx2.Client]:
    """A client of a running server, with a service whose state is `phase`."""
    infrastructure = Infrastructure(id=UUID(int=1))
    memory = {"minGib": 8, "maxGib": 8}
    spec = {"warehouse": "w", "role": "primary", "replicas": 2, "memory": memory}
    meta = {"uid": str(SERVICE), "name": "s", "namespace": "clickhouse"}
    document = {"metadata": meta, "spec": spec | {"idle": {"enabled": True}}, "status": phase}
    known = KnownService(
        infrastructure=infrastructure,
        state=ClusterState(infrastructure_id=infrastructure.id, seen_at=None),
        spec=service_from(document),
        document=document,
        warehouse=None,
    )
    clusters = api.plane.clusters
    monkeypatch.setattr(clusters, "service", lambda _, wanted: known if wanted == SERVICE else None)
    monkeypatch.setattr(clusters, "cluster", lambda _: None)

    def console(_cluster: Any, _view: Any, role: ConsoleRole) -> Console:
        own, operator = (
            NamedTarget(base=upstream.address, user=name, password="")
            for name in (role.value, "byoc_operator")
        )
        return Console(role=role, target=own, operator=operator)

    monkeypatch.setattr(queries, "find_console", console)
    config = uvicorn.Config(
        create_app(api.plane), host="127.0.0.1", port=0, lifespan="off", log_config=None
    )
    server = uvicorn.Server(config)
    thread = threading.Thread(target=server.run, daemon=True)
    thread.start()
    wait_for(lambda: server.started, within_s=PATIENCE_S, what="the server")
    port = server.servers[0].sockets[0].getsockname()[1]
    with httpx2.Client(
        base_url=f"http://127.0.0.1:{port}/service/{SERVICE}",
        auth=(api.founded.key_id, api.founded.key_secret),
        timeout=PATIENCE_S,
    ) as client:
        yield client
    server.should_exit = True
    thread.join()


def admit(api: Api, *roles: str, origins: str = "", name: str = "first key") -> None:
    with api.plane.database.write() as session:
        [key] = session.query(Key).filter_by(name=name)
        session.add(
            QueryEndpoint(
                service_id=SERVICE,
                organization_id=api.founded.organization_id,
                roles=list(roles),
                key_ids=[str(key.id)],
                allowed_origins=origins,
            )
        )


def test_a_key_needs_the_query_endpoint(service: httpx2.Client, upstream: Upstream) -> None:
    assert service.post("/run", json={"sql": "SELECT 2"}).status_code == 403
    assert upstream.seen == []


@pytest.mark.parametrize(
    ("roles", "user"),
    [
        (("sql_console_read_only",), "sql_console_read_only"),
        (("sql_console_read_only", "sql_console_admin"), "sql_console_admin"),
    ],
    ids=["reads", "writes"],
)
def test_the_role_is_a_database_user(
    api: Api, service: httpx2.Client, upstream: Upstream, roles: tuple[str, ...], user: str
) -> None:
    admit(api, *roles)
    answer = service.post("/run?format=CSV", json={"sql": "SELECT 2", "database": "shop"})
    assert (answer.status_code, answer.text) == (200, "1\n")
    assert upstream.users == {user}
    asked = upstream.parameters
    assert (asked["database"], asked["default_format"]) == (["shop"], ["CSV"])


PEOPLE = {
    "Member": (403, set()),
    "Reader": (200, {"sql_console_read_only"}),
    "Developer": (200, {"sql_console_admin"}),
}


@pytest.mark.parametrize(("role", "expected"), PEOPLE.items(), ids=PEOPLE.keys())
def test_a_person_needs_a_sql_permission(
    api: Api, service: httpx2.Client, upstream: Upstream, role: str, expected: tuple[int, set[str]]
) -> None:
    manages = policy(api, "control-plane:service:manage", on="instance/*")
    new_role(api, "Reader", manages | {"tags": {"roleV2": "sql-console-readonly"}})
    token = token_of(invite(api, "grace@example.com", role))
    service.auth = None
    joined = service.post(service.base_url.join("/auth/join"), json=JOIN | {"token": token})
    assert joined.is_success
    session = service.get(service.base_url.join("/auth/session")).json()["result"]
    headers = {"X-Form-Token": session["formToken"]}
    answer = service.post("/run", json={"sql": "SELECT 2"}, headers=headers)
    assert (answer.status_code, upstream.users) == expected


READS, WRITES = (200, {"sql_console_read_only"}), (200, {"sql_console_admin"})
CREATORS = {
    "a developer": ("Developer", None, True, WRITES),
    "a member": ("Member", None, True, (403, set())),
    "reads": ("Member", "sql-console-readonly", True, READS),
    "manages endpoints": ("Member", "manage-query-api-endpoints", True, WRITES),
    "is denied writes": ("Developer", "sql-console-admin", False, READS),
    "is denied SQL": ("Developer", "sql-console-readonly", False, (403, set())),
    "is denied the service": ("Developer", "view", False, (403, set())),
}


@pytest.mark.parametrize(("role", "right", "allow", "expected"), CREATORS.values(), ids=CREATORS)
def test_the_creator_of_a_key_limits_its_sql(
    api: Api,
    service: httpx2.Client,
    upstream: Upstream,
    role: str,
    right: str | None,
    allow: bool,
    expected: tuple[int, set[str]],
) -> None:
    person = join(api, "grace@example.com")
    body = {"name": "app", "roles": ["query_endpoints"]}
    made = result(person.post(f"{api.organization}/keys", json=body))
    admit(api, "sql_console_admin", name="app")
    one = policy(api, on=f"instance/{SERVICE}", allow=allow)
    if right and right.startswith("sql"):
        new_role(api, "One", one | {"tags": {"roleV2": right}})
    elif right:
        new_role(api, "One", one | {"permissions": [f"control-plane:service:{right}"]})
    limited = limits(change_roles(api, person, role, *["One"] * bool(right)))
    answer = service.post("/run", json={"sql": "SELECT 2"}, auth=(made["keyId"], made["keySecret"]))
    assert (answer.status_code, upstream.users) == expected
    assert limited == ({} if expected == WRITES else {"app": "reduced"})


REFUSED = {
    "a write as a file": ("download=csv", {"sql": "INSERT INTO t SELECT 1"}, "sql: Only"),
    "an unknown file": ("download=xls", {"sql": "SELECT 2"}, "csv, json, parquet"),
    "an id": ("query_id=1'", {"sql": "SELECT 2"}, "is not a UUID"),
    "another user": ("", {"sql": "SELECT 2", "settings": {"user": "x"}}, "settings: 'user'"),
}


@pytest.mark.parametrize(("query", "body", "text"), REFUSED.values(), ids=REFUSED.keys())
def test_bad_options_never_reach_the_service(
    api: Api, service: httpx2.Client, upstream: Upstream, query: str, body: dict, text: str
) -> None:
    admit(api, "sql_console_admin")
    answer = service.post(f"/run?{query}", json=body)
    assert (answer.status_code, upstream.seen) == (400, [])
    assert text in answer.json()["error"]


def test_an_error_has_the_servers_text(api: Api, service: httpx2.Client) -> None:
    admit(api, "sql_console_admin")
    answer = service.post("/run", json={"sql": "wrong"})
    assert answer.status_code == 400
    assert answer.json()["error"] == "BAD_REQUEST: Code: 62. DB::Exception: Syntax error"


def test_a_body_that_is_not_a_statement_is_refused(api: Api, service: httpx2.Client) -> None:
    admit(api, "sql_console_admin")
    for body, text in (
        (b"[" * 100_000, "not valid JSON"),
        (b'{"sql": "\\ud800"}', "not valid JSON"),
        (b"{}", "sql: is required"),
    ):
        answer = service.post("/run", content=body)
        assert answer.status_code == 400
        assert text in answer.json()["error"]


def test_rows_may_be_larger_than_other_bodies(
    api: Api, service: httpx2.Client, upstream: Upstream
) -> None:
    admit(api, "sql_console_admin")
    rows = b"1\n" * (MAX_BODY_BYTES // 2 + 1)
    answer = service.post("/run", params={"sql": "INSERT INTO t FORMAT CSV"}, content=rows)
    assert answer.status_code == 200
    assert sum(map(len, upstream.seen[2:])) == len(rows)


def test_a_token_turns_on_deduplication(
    api: Api, service: httpx2.Client, upstream: Upstream
) -> None:
    admit(api, "sql_console_admin")
    for settings, expected in (("SETTINGS insert_deduplication_token = 'a'", ["1"]), ("", None)):
        service.post("/run", params={"sql": f"INSERT INTO t {settings} FORMAT CSV"}, content=b"1")
        assert upstream.parameters.get("async_insert_deduplicate") == expected


def test_rows_arrive_before_the_query_ends(
    api: Api, service: httpx2.Client, upstream: Upstream
) -> None:
    admit(api, "sql_console_read_only")
    with service.stream("POST", "/run", json={"sql": "slow"}) as answer:
        chunks = answer.iter_text()
        assert next(chunks) == "first\n"
        upstream.go_on.set()
        assert "".join(chunks) == "last\n"


def test_a_result_that_breaks_off_is_not_taken_for_all(api: Api, service: httpx2.Client) -> None:
    admit(api, "sql_console_read_only")
    with pytest.raises(httpx2.RemoteProtocolError):
        service.post("/run", json={"sql": "broken"})


def test_rows_are_passed_on_as_they_come(
    api: Api, service: httpx2.Client, upstream: Upstream
) -> None:
    admit(api, "sql_console_admin")

    def rows() -> Iterator[bytes]:
        yield b"1\n"
        wait_for(lambda: "1\n" in upstream.seen, within_s=PATIENCE_S, what="the first row")
        yield b"2\n"

    answer = service.post("/run", params={"sql": "INSERT INTO t FORMAT CSV"}, content=rows())
    assert answer.status_code == 200
    assert upstream.seen == ["SELECT 1", "INSERT INTO t FORMAT CSV\n", "1\n", "2\n"]


def start_query(api: Api, service: httpx2.Client, sql: str) -> HTTPConnection:
    admit(api, "sql_console_read_only")
    url = urlsplit(str(service.base_url))
    connection = HTTPConnection(str(url.netloc))
    key = f"{api.founded.key_id}:{api.founded.key_secret}".encode()
    headers = {"Authorization": f"Basic {b64encode(key).decode()}"}
    connection.request("POST", f"{url.path}run", f'{{"sql": "{sql}"}}'.encode(), headers)
    return connection


def test_a_connection_is_not_closed_while_a_thread_reads_from_it(
    api: Api, service: httpx2.Client, upstream: Upstream, monkeypatch: pytest.MonkeyPatch
) -> None:
    closed = threading.Event()
    monkeypatch.setattr(QueryResponse, "close", lambda _: closed.set())
    leaving = start_query(api, service, "slow")
    assert leaving.getresponse().read(6) == b"first\n"
    leaving.close()
    assert upstream.killed.wait(PATIENCE_S)
    assert not closed.wait(0.5)
    upstream.go_on.set()
    assert closed.wait(PATIENCE_S)


def test_a_query_ends_when_its_client_leaves(
    api: Api, service: httpx2.Client, upstream: Upstream
) -> None:
    leaving = start_query(api, service, "hang")
    wait_for(lambda: "hang" in upstream.seen, within_s=PATIENCE_S, what="the query")
    leaving.close()
    assert upstream.killed.wait(PATIENCE_S)
    [kill] = [each for each in upstream.seen if "KILL" in each]
    assert upstream.parameters["query_id"][0] in kill


def test_a_statement_is_not_sent_if_its_client_left_while_the_service_woke(
    api: Api, service: httpx2.Client, upstream: Upstream, monkeypatch: pytest.MonkeyPatch
) -> None:
    waking, closed = threading.Event(), threading.Event()

    def wake(*_: object) -> bool:
        waking.set()
        return upstream.killed.wait(PATIENCE_S)

    monkeypatch.setattr(Console, "is_known", wake)
    monkeypatch.setattr(QueryResponse, "close", lambda _: closed.set())
    leaving = start_query(api, service, "INSERT")
    assert waking.wait(PATIENCE_S)
    leaving.close()
    assert closed.wait(PATIENCE_S)
    assert "INSERT" not in upstream.seen


SLEEPING = {
    "asleep": ("Idle", {}, "Confirm wake service"),
    "to be woken": ("Idle", {"wake-service": "true"}, None),
}


@pytest.mark.parametrize(("now", "headers", "text"), SLEEPING.values(), ids=SLEEPING.keys())
def test_a_sleeping_service_wakes_only_on_request(
    api: Api,
    service: httpx2.Client,
    phase: dict[str, str],
    now: str,
    headers: dict[str, str],
    text: str | None,
) -> None:
    admit(api, "sql_console_read_only")
    phase["phase"] = now
    answer = service.post("/run", json={"sql": "SELECT 2"}, headers=headers)
    if text is None:
        assert answer.status_code == 200
    else:
        assert (answer.status_code, answer.json()) == (206, {"data": text})


def test_only_admitted_websites_may_send_queries(api: Api, service: httpx2.Client) -> None:
    admit(api, "sql_console_read_only", origins="https://shop.example, other.example")
    asked = {"sql": "SELECT 2"}
    good = {"Origin": "https://shop.example"}
    answer = service.post("/run", json=asked, headers=good)
    assert answer.headers["Access-Control-Allow-Origin"] == "https://shop.example"
    preflight = service.options("/run", headers={"Origin": "https://other.example"}, auth=None)
    assert preflight.status_code == 204
    assert "authorization" in preflight.headers["Access-Control-Allow-Headers"]
    refused = service.post("/run", json=asked, headers={"Origin": "https://evil.example"})
    assert refused.status_code == 403
