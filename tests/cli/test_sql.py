"""`byoc sql` finds address and password of a service, and hands on what ClickHouse answers."""

from __future__ import annotations

import io
import socket
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import httpx2
import pytest
from rich.console import Console

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.sql.argument import comments_last
from clickhouse_byoc.cli.sql.request import Request, send
from clickhouse_byoc.cli.sql.rows import print_rows
from clickhouse_byoc.contract.names import REPLICA_LABEL
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import SERVICE
from clickhouse_byoc.operations.sql import target as sql_target
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.operations.sql.tunnel import PodPort, client_through
from tests.cli.conftest import Byoc
from tests.cli.fake_clickhouse import FakeClickHouse, rows, serving
from tests.cli.forwarding_api import ForwardingApi, forwarding_api
from tests.cli.play import PASSWORD, Play, client_service, play_on
from tests.kube_api import KubeApi
from tests.waiting import wait_for


@pytest.fixture
def play(kube_api: KubeApi, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Play]:
    monkeypatch.setenv("KUBECONFIG", str(kube_api.kubeconfig))
    play = play_on(kube_api)
    memory = {"minGib": 8, "maxGib": 8}
    spec = {"warehouse": "main", "role": "primary", "replicas": 2, "memory": memory}
    play.make(SERVICE, "sqlp", spec)
    yield play
    play.client.delete(SERVICE.resource(), "sqlp", namespace="clickhouse")


@pytest.fixture
def clickhouse(play: Play) -> Iterator[FakeClickHouse]:
    """Answers on the cluster address of the service, which is one of this machine's."""
    made = play.client.create(client_service("main-sqlp", 8123))
    play.reach("sqlp")
    with serving(made.spec.clusterIP, 8123, PASSWORD) as fake:
        yield fake
    play.client.delete(type(made), "main-sqlp", namespace="clickhouse")


@pytest.mark.cluster
def test_rows_go_to_a_pipe_as_they_come(byoc: Byoc, clickhouse: FakeClickHouse) -> None:
    assert byoc("sql", "sqlp", "SELECT n, name FROM t").ok().out == "1\tone\n22\t\\N\n"
    [seen] = clickhouse.seen
    assert seen.params["default_format"] == "TabSeparated"
    assert seen.params["database"] == "default"
    assert seen.user == "default"
    assert PASSWORD not in seen.path


@pytest.mark.cluster
def test_statements_from_stdin_format_and_database(byoc: Byoc, clickhouse: FakeClickHouse) -> None:
    typed = "SELECT 1; SELECT 2;"
    byoc("sql", "sqlp", "--format", "CSV", "--database", "mine", typed=typed).ok()
    assert clickhouse.statements == ["SELECT 1", "SELECT 2"]
    assert {each.params["default_format"] for each in clickhouse.seen} == {"CSV"}
    assert [each.params.get("database") for each in clickhouse.seen] == ["mine", "mine"]
    assert len({each.params["session_id"] for each in clickhouse.seen}) == 1


@pytest.mark.cluster
def test_one_replica_needs_no_default_database(
    byoc: Byoc, clickhouse: FakeClickHouse, monkeypatch: pytest.MonkeyPatch
) -> None:
    def service_target(cluster: Any, view: Any, _rid: str, *login: Any, direct: bool) -> Target:
        return sql_target.find_target(cluster, view, *login, direct=direct, stay=False)

    monkeypatch.setattr(sql_target, "replica_target", service_target)
    byoc("sql", "sqlp", "SELECT 1", "--replica", "leaving").ok()
    byoc("sql", "sqlp", "SELECT 1", "--replica", "leaving", "--database", "mine").ok()
    assert [each.params.get("database") for each in clickhouse.seen] == [None, "mine"]


@pytest.mark.cluster
def test_rows_of_an_insert_come_from_a_file(
    byoc: Byoc, clickhouse: FakeClickHouse, folder: Path
) -> None:
    (folder / "rows.csv").write_text("1,one\n2,two\n")
    byoc("sql", "sqlp", "INSERT INTO allowed FORMAT CSV", "--input", "rows.csv").ok()
    assert clickhouse.statements == ["INSERT INTO allowed FORMAT CSV\n1,one\n2,two\n"]
    missing = byoc("sql", "sqlp", "INSERT INTO allowed FORMAT CSV", "--input", "none.csv")
    assert (missing.code, "Cannot read" in missing.err) == (2, True)


@pytest.mark.cluster
def test_rows_of_an_insert_come_from_a_pipe(byoc: Byoc, clickhouse: FakeClickHouse) -> None:
    insert = "INSERT INTO allowed FORMAT CSV"
    byoc("sql", "sqlp", insert, typed="1,one\n").ok()
    byoc("sql", "sqlp", insert, "--input", "-", typed="2,two\n").ok()
    assert clickhouse.statements == [f"{insert}\n1,one\n", f"{insert}\n2,two\n"]
    nothing = byoc("sql", "sqlp", insert)
    assert (nothing.code, "The INSERT received no rows" in nothing.err) == (1, True)
    assert len(clickhouse.seen) == 2


@pytest.mark.cluster
def test_sql_may_begin_with_a_comment(byoc: Byoc, clickhouse: FakeClickHouse) -> None:
    script = "-- a comment\nSELECT 1"
    byoc("sql", "sqlp", script).ok()
    byoc("sql", "sqlp", script, "--format", "CSV").ok()
    assert clickhouse.statements == [script, script]
    assert clickhouse.seen[1].params["default_format"] == "CSV"
    assert byoc("sql", "sqlp", "SELECT 1", "--formt", "CSV").code == 2


@pytest.mark.cluster
def test_a_failed_script_names_what_did_not_run(byoc: Byoc, clickhouse: FakeClickHouse) -> None:
    answer = byoc("sql", "sqlp", typed="SELECT 1;\nINSERT INTO t VALUES (1);\nSELECT 2;")
    assert answer.code == 1
    assert "statement 2 of 3, on line 2" in answer.err
    assert "The statement after it was not run, from line 3 on" in answer.err


@pytest.mark.cluster
def test_what_clickhouse_refuses_is_told_in_its_words(
    byoc: Byoc, clickhouse: FakeClickHouse, monkeypatch: pytest.MonkeyPatch
) -> None:
    refused = byoc("sql", "sqlp", "INSERT INTO t VALUES (1); SELECT 1")
    assert refused.code == 1
    assert "Cannot execute query in readonly mode" in refused.err
    assert clickhouse.statements == ["INSERT INTO t VALUES (1)"]

    late = byoc("sql", "sqlp", "SELECT late")
    assert late.code == 1
    assert late.out.startswith("1\tone\n")
    assert "error: Code: 395. DB::Exception: thrown late." in late.err

    buffered = byoc("sql", "sqlp", "SELECT buffered")
    assert (buffered.code, buffered.out) == (1, "")
    assert buffered.err.startswith("error: Code: 395. DB::Exception: thrown late.")

    monkeypatch.setenv("BYOC_SQL_PASSWORD", "a wrong one, shown nowhere")
    wrong = byoc("sql", "sqlp", "SELECT 1")
    assert (wrong.code, "Authentication failed" in wrong.err) == (1, True)
    assert "a wrong one" not in wrong.err


@pytest.mark.cluster
def test_from_outside_a_ready_pod_of_the_service_is_looked_for(
    byoc: Byoc, clickhouse: FakeClickHouse, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sql_target, "is_reachable", lambda _address: False)
    answer = byoc("sql", "sqlp", "SELECT 1")
    assert (answer.code, "sqlp has no ready replica" in answer.err) == (1, True)
    assert clickhouse.seen == []
    assert byoc("sql", "sqlp", "SELECT 1", "--direct").ok().out.startswith("1\tone")


@pytest.mark.cluster
def test_a_service_that_does_not_serve_is_named_with_the_way_out(play: Play, byoc: Byoc) -> None:
    unknown = byoc("sql", "sqlp", "SELECT 1")
    assert (unknown.code, "byoc service show sqlp" in unknown.err) == (1, True)
    byoc("service", "stop", "sqlp", "--no-wait").ok()
    play.reach("sqlp")
    stopped = byoc("sql", "sqlp", "SELECT 1")
    assert "Its phase is Stopped" in stopped.err
    assert "byoc service start sqlp" in stopped.err
    missing = byoc("sql", "nope", "SELECT 1")
    assert (missing.code, "sqlp" in missing.err) == (1, True)


@pytest.mark.cluster
def test_no_sql_and_unknown_users_end_with_2(byoc: Byoc, clickhouse: FakeClickHouse) -> None:
    assert byoc("sql", "sqlp", typed=" ; ").code == 2
    answer = byoc("sql", "sqlp", "SELECT 1", "--user", "somebody")
    assert (answer.code, "BYOC_SQL_PASSWORD" in answer.err) == (2, True)


SQL_PORT = 18_123
POD = "main-primary-k3x9q2-0"


def forwarded(api: ForwardingApi, pod: str = POD) -> tuple[httpx2.Client, Target]:
    end = PodPort(namespace="clickhouse", pod=pod, port=SQL_PORT)
    target = Target(
        base=f"http://{pod}:{SQL_PORT}/", through=end, user="default", password=PASSWORD
    )
    return client_through(lambda: httpx2.Client(base_url=api.url, trust_env=False), end), target


def test_from_outside_the_api_server_forwards_the_port_of_a_pod(
    capfdbinary: pytest.CaptureFixture[bytes],
) -> None:
    address = "127.252.8.1"
    large = b"1,one\n" * 50_000
    with (
        serving(address, SQL_PORT, PASSWORD) as fake,
        forwarding_api({POD: address}) as api,
    ):
        client, target = forwarded(api)
        with client:
            send(client, target, Request(statement=b"SELECT 1", parameters={}))
            insert = b"INSERT INTO allowed FORMAT CSV"
            send(client, target, Request(statement=insert, parameters={}, rows=iter([large])))
    assert capfdbinary.readouterr().out.startswith(b"1\tone\n")
    assert fake.statements == ["SELECT 1", f"{insert.decode()}\n{large.decode()}"]
    assert set(api.asked) == {f"/api/v1/namespaces/clickhouse/pods/{POD}/portforward"}


def test_a_connection_that_the_pod_closed_between_two_statements_is_made_anew() -> None:
    address = "127.252.8.3"
    with serving(address, SQL_PORT, PASSWORD) as fake, forwarding_api({POD: address}) as api:
        client, target = forwarded(api)
        with client:
            send(client, target, Request(statement=b"SELECT idle", parameters={}))
            transport: Any = client._transport
            [[kept]] = (each.pool.connections for each in transport._idle)
            stream = kept._connection._network_stream
            ended = lambda: stream.get_extra_info("is_readable")  # noqa: E731
            wait_for(ended, within_s=10, what="the connection is closed")
            send(client, target, Request(statement=b"SELECT 2", parameters={}))
    assert fake.statements == ["SELECT idle", "SELECT 2"]
    assert len(api.asked) == 2


def test_a_pod_that_does_not_listen_and_a_right_that_is_missing_are_told() -> None:
    with socket.socket() as silent, forwarding_api({POD: "127.252.8.2"}) as api:
        silent.bind(("127.252.8.2", SQL_PORT))
        client, target = forwarded(api)
        with client, pytest.raises(CliError, match="Connection refused"):
            send(client, target, Request(statement=b"SELECT 1", parameters={}))
        client, target = forwarded(api, "another-0")
        with client, pytest.raises(CliError, match=r"HTTP 403: pods is forbidden"):
            send(client, target, Request(statement=b"SELECT 1", parameters={}))


def test_the_port_is_that_to_which_the_service_leads() -> None:
    ports = [{"name": "metrics", "containerPort": 9363}, {"name": "http", "containerPort": 8123}]
    replica = {"spec": {"containers": [{"name": "clickhouse", "ports": ports}]}}
    assert sql_target.port_number(replica, "http") == 8123
    assert sql_target.port_number(replica, "other") is None
    assert sql_target.port_number(replica, 23_456) == 23_456  # of the activator


class Pods:
    """Of a service with two replicas."""

    def __init__(self, *addresses: str) -> None:
        self.addresses = addresses

    def list(self, *_: object, **__: object) -> list[dict[str, Any]]:
        ready = {"conditions": [{"type": "Ready", "status": "True"}]}
        return [
            {
                "metadata": {"name": f"main-sqlp-{number}"},
                "spec": {"containers": [{"ports": [{"name": "http", "containerPort": 8123}]}]},
                "status": ready | {"podIP": address},
            }
            for number, address in enumerate(self.addresses)
        ]


def test_a_session_stays_on_one_replica_where_pods_can_be_reached() -> None:
    spec = {"selector": {"a": "b"}, "ports": [{"port": 80, "targetPort": "http"}]}
    view: Any = SimpleNamespace(name="sqlp", namespace="clickhouse", phase="Idle", desired="")

    def address(*pods: str) -> tuple[str, int] | None:
        cluster: Any = Pods(*pods)
        return sql_target.pod_address(cluster, view, spec, 80)

    assert address("127.16.0.9", "127.16.0.10") == ("127.16.0.9", 8123)
    assert address("10.40.0.9") is None
    assert address() is None


def test_one_replica_is_reached_also_if_it_does_not_serve() -> None:
    def pod(rid: str, address: str) -> dict[str, Any]:
        ready = [{"type": "Ready", "status": "True"}]
        metadata = {"name": f"pod-{rid}", "labels": {REPLICA_LABEL: rid}}
        return {"metadata": metadata, "status": {"podIP": address, "conditions": ready}}

    pods = [pod("near", "127.16.0.9"), pod("far", "10.40.0.9")]
    cluster: Any = SimpleNamespace(list=lambda *_, labels: pods)
    view: Any = SimpleNamespace(name="sqlp", namespace="clickhouse")

    def target(rid: str) -> Target:
        return sql_target.replica_target(cluster, view, rid, "default", lambda: PASSWORD)

    assert (target("near").base, target("near").through) == ("http://127.16.0.9:8123/", None)
    assert target("far").through == PodPort(namespace="clickhouse", pod="pod-far", port=8123)
    asked = sql_target.replica_target(cluster, view, "far", "default", lambda: "", direct=True)
    assert (asked.base, asked.through) == ("http://10.40.0.9:8123/", None)
    with pytest.raises(OperationError, match="no running replica gone"):
        target("gone")


ARGUMENTS = {
    "a comment, then an option": (
        ["p", "-- c\nSELECT 1", "--format", "CSV"],
        ["p", "--format", "CSV", "--", "-- c\nSELECT 1"],
    ),
    "a comment without a blank": (["p", "--c\nSELECT 1"], ["p", "--", "--c\nSELECT 1"]),
    "the value of an option": (["p", "--format=a\nb"], ["p", "--format=a\nb"]),
    "a misspelt option": (["p", "--formt"], ["p", "--formt"]),
    "all behind --": (["p", "--", "-- c\n"], ["p", "--", "-- c\n"]),
}


@pytest.mark.parametrize(("typed", "expected"), ARGUMENTS.values(), ids=ARGUMENTS.keys())
def test_a_comment_is_no_option(typed: list[str], expected: list[str]) -> None:
    assert comments_last(typed, {"--format"}) == expected


ADDRESSES = {
    "127.16.32.9": True,
    "10.100.1.1": False,
    "172.20.0.10": False,
    "None": False,
    "": False,
}


@pytest.mark.parametrize(("address", "expected"), ADDRESSES.items())
def test_a_password_is_sent_only_where_the_address_is_surely_ours(
    folder: Path, address: str, expected: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert sql_target.is_reachable(address) is expected
    monkeypatch.setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")
    assert sql_target.is_reachable(address) is expected


@pytest.mark.parametrize("stay", [False, True])
def test_a_pod_of_another_cluster_connects_through_the_api_server(
    stay: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")
    ports = [{"port": 8123, "targetPort": "http"}]
    spec = {"clusterIP": "172.20.5.9", "selector": {"a": "b"}, "ports": ports}
    cluster: Any = SimpleNamespace(get=lambda *_: {"spec": spec}, list=Pods("10.40.0.9").list)
    view: Any = SimpleNamespace(
        name="sqlp", warehouse="main", namespace="clickhouse", ready_replicas=1, endpoints=()
    )
    target = sql_target.find_target(cluster, view, "default", lambda: PASSWORD, stay=stay)
    assert target.through == PodPort(namespace="clickhouse", pod="main-sqlp-0", port=8123)


def console() -> Console:
    return Console(file=io.StringIO(), width=60, highlight=False)


def written(made: Console) -> list[str]:
    assert isinstance(made.file, io.StringIO)
    return [line.rstrip() for line in made.file.getvalue().splitlines()]


def test_a_table_aligns_numbers_and_shows_null() -> None:
    made = console()
    count = print_rows(rows("JSONCompactStringsEachRowWithNamesAndTypes").splitlines(), made)
    assert count == 2
    assert written(made) == [" n  name", " 1  one", "22  ᴺᵁᴸᴸ"]


def test_many_rows_stand_below_one_head() -> None:
    lines = ['["n"]', '["UInt64"]', *(f'["{number}"]' for number in range(1000))]
    made = console()
    assert print_rows(lines, made) == 1000
    text = written(made)
    assert (text[0].strip(), text[1].strip(), text[-1].strip()) == ("n", "0", "999")
    assert len(text) == 1001


def test_no_rows_still_show_the_columns() -> None:
    made = console()
    assert print_rows(['["n"]', '["UInt64"]'], made) == 0
    assert written(made) == ["n"]
    assert print_rows([], console()) is None


def test_an_error_among_the_rows_is_an_error() -> None:
    with pytest.raises(CliError, match="thrown late"):
        print_rows(['["n"]', '["UInt64"]', '["1"]', "Code: 395. thrown late"], console())
