"""`byoc warehouse config` and `byoc service config` against the genuine API server."""

import base64
import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.contract.server_config import ServerConfig, server_config_id
from clickhouse_byoc.operations import waiting
from clickhouse_byoc.operations.cluster import SECRET, SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.warehouses.server.replica_config import secret_files
from tests.cli.conftest import Byoc
from tests.cli.play import Play, play_on
from tests.controller.stage import PRIMARY
from tests.kube_api import KubeApi
from tests.waiting import wait_for

pytestmark = [pytest.mark.cluster]
SPACE, OWN_SECRET = "clickhouse", "warehouse-lake-files"
LAKE = ("warehouse", "config", "lake")


@pytest.fixture
def play(kube_api: KubeApi, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Play]:
    monkeypatch.setenv("KUBECONFIG", str(kube_api.kubeconfig))
    monkeypatch.setattr(waiting, "POLL_INTERVAL_S", 0.05)
    made = play_on(kube_api)
    made.make(WAREHOUSE, "lake", {})
    made.make(SERVICE, "etl", PRIMARY)
    made.reach("etl")
    yield made
    cluster = Cluster(made.client)
    for kind, name in (SERVICE, "etl"), (WAREHOUSE, "lake"), (SECRET, OWN_SECRET), (SECRET, "mine"):
        if cluster.find(kind, name, SPACE):
            cluster.delete(kind, name, SPACE)


def warehouse(play: Play) -> dict[str, Any]:
    return Cluster(play.client).get(WAREHOUSE, "lake", SPACE)


def files(play: Play, secret: str) -> dict[str, bytes]:
    return dict(secret_files(Cluster(play.client).get(SECRET, secret, SPACE)))


@contextmanager
def answered(play: Play, **status: Any) -> Iterator[None]:
    def act() -> None:
        wait_for(lambda: "serverConfig" in warehouse(play)["spec"], within_s=20, what="a change")
        shared = requested_warehouse(warehouse(play)).server_config
        play.reach("etl", serverConfigId=server_config_id(shared, ServerConfig()), **status)

    hand = threading.Thread(target=act)
    hand.start()
    yield
    hand.join()


def test_settings_and_files_are_added_shown_and_removed(play: Play, byoc: Byoc) -> None:
    Path("ca.crt").write_text("authority")
    Path("p.txt").write_text("hunter2")
    words = ("--file", "ca.crt", "--file", "pw=p.txt", "--set-secret", "kafka.sasl_password=pw")
    with answered(play):
        answer = byoc(*LAKE, *words, "--macro", "env=a=b", "--set", "kafka.debug=all").ok()
    assert "/etc/clickhouse-files/ca.crt" in answer.out
    assert "hunter2" not in f"{answer}{warehouse(play)}"
    assert files(play, OWN_SECRET) == {"ca.crt": b"authority", "pw": b"hunter2"}

    revision = warehouse(play)["spec"]["serverConfig"]["revision"]
    byoc(*LAKE, "--unset", "ca.crt", "--unset", "kafka.debug", "--no-wait").ok()
    assert warehouse(play)["spec"]["serverConfig"]["revision"] != revision
    assert json.loads(byoc(*LAKE, "--json").ok().out) == {
        "settings": {},
        "secretSettings": {"kafka.sasl_password": "pw"},
        "mergeTree": {},
        "macros": {"env": "a=b"},
        "filesSecret": OWN_SECRET,
        "files": {"pw": 7},
    }
    assert "no configuration of its own" in byoc(*LAKE, "--clear", "--no-wait").ok().err
    assert "serverConfig" not in warehouse(play)["spec"]


def test_a_secret_that_others_may_use_is_copied_not_changed(play: Play, byoc: Byoc) -> None:
    meta, data = {"name": "mine", "namespace": SPACE}, {"a": base64.b64encode(b"1").decode()}
    Cluster(play.client).create(SECRET, {"metadata": meta, "data": data})
    Path("b").write_text("2")
    byoc(*LAKE, "--files-secret", "mine", "--no-wait").ok()
    byoc(*LAKE, "--file", "b", "--no-wait").ok()
    assert (files(play, "mine"), files(play, OWN_SECRET)) == ({"a": b"1"}, {"a": b"1", "b": b"2"})


def test_invalid_requests_change_nothing(play: Play, byoc: Byoc) -> None:
    Path("b").write_text("2")
    refused = {
        (*LAKE, "--file", "b", "--set", "tcp_port=1"): "tcp_port cannot be set",
        (*LAKE, "--files-secret", "missing"): "there is no Secret missing",
        (*LAKE, "--file", "missing"): "cannot read missing",
        (*LAKE, "--file", "a b=b"): "not a valid name for a file",
        (*LAKE, "--set", "hunter2"): "--set needs a name and a value",
        (*LAKE, "--unset", "a"): "has no setting, macro or file a",
        ("service", "config", "etl", "--macro", "env=a"): "on the warehouse too",
    }
    for words, says in refused.items():
        answer = byoc(*words)
        assert (answer.code, says in answer.err, "hunter2" in answer.err) == (2, True, False), words
    assert warehouse(play)["metadata"]["generation"] == play.generation("etl") == 1
    assert Cluster(play.client).find(SECRET, OWN_SECRET, SPACE) is None


def test_a_warehouse_keeps_the_macros_of_its_services_and_can_be_repaired(
    play: Play, byoc: Byoc
) -> None:
    play.change("etl", {"serverConfig": {"macros": {"env": "a"}, "settings": {"tcp_port": 1}}})
    byoc(*LAKE, "--macro", "env=b", "--no-wait").ok()
    assert "service etl, macros: env" in byoc(*LAKE, "--unset", "env").err


def test_the_command_ends_with_the_complaint_of_the_server(play: Play, byoc: Byoc) -> None:
    play.reach("etl", op={"state": "Failed", "message": "an earlier change"})
    with answered(play, phase="Scaling", op={"state": "Failed", "message": "Unknown setting"}):
        answer = byoc(*LAKE, "--merge-tree", "no_such_setting=1")
    assert answer.code == 1
    assert "the service is unchanged: Unknown setting" in answer.err


def test_it_does_not_wait_for_a_sleeping_service(play: Play, byoc: Byoc) -> None:
    with answered(play, phase="Idle", readyReplicas=0):
        assert "with its old configuration" in byoc(*LAKE, "--macro", "env=a").ok().err
