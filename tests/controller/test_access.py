"""Sessions of people: opened only as approved, and closed whatever happens to the controller."""

from datetime import timedelta
from typing import Any

import pytest

from clickhouse_byoc.contract.names import (
    ACCESS_NAMESPACE,
    API_VERSION,
    SERVICE_LABEL,
    SERVING_LABEL,
    SYSTEM_NAMESPACE,
)
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.client import ACCESS_POLICY, ACCESS_REQUEST
from clickhouse_byoc.controller.reconcile.access import reconcile_access
from tests.controller.crashes import dying_at_each_write
from tests.controller.memory_kube import Died
from tests.controller.stage import PRIMARY, WAREHOUSE, Stage

JANE, OWNER = "jane@vendor.example", "owner@customer.example"
OF_SESSIONS = ("ServiceAccount", "Secret", "Role", "RoleBinding")
SPEC: dict[str, Any] = {
    "requester": JANE,
    "service": "main",
    "scopes": ["systemTables", "kubernetesRead"],
    "reason": "queries are slow",
    "durationSeconds": 7200,
}


@pytest.fixture(scope="module")
def running_lake() -> Stage:
    stage = Stage()
    stage.kube.person_makes("Warehouse", "lake", WAREHOUSE | {"systemTables": "granted"})
    stage.kube.person_makes("Service", "main", PRIMARY)
    return stage.run_until_running("main")


@pytest.fixture
def lake(running_lake: Stage) -> Stage:
    return running_lake.copy()


def put(stage: Stage, kind: str, name: str, spec: dict[str, Any]) -> None:
    meta = {"name": name, "namespace": SYSTEM_NAMESPACE}
    stage.kube.put({"apiVersion": API_VERSION, "kind": kind, "metadata": meta, "spec": spec})


def approved(stage: Stage, **change: Any) -> None:
    decision = {"verdict": "Approved", "by": OWNER, "at": f"{stage.kube.now:%Y-%m-%dT%H:%M:%SZ}"}
    put(stage, "AccessRequest", "jane-1", SPEC | {"decision": decision} | change)


def one_pass(stage: Stage) -> timedelta | None:
    return reconcile_access(Key(SYSTEM_NAMESPACE, "access"), stage.world)


def status(stage: Stage) -> dict[str, Any]:
    found = stage.kube.find(ACCESS_REQUEST, SYSTEM_NAMESPACE, "jane-1") or {}
    return found.get("status") or {}


def left(stage: Stage) -> list[str]:
    """Objects of sessions, wherever they are."""
    return [
        f"{kind} {namespace}/{name}"
        for kind, namespace, name in sorted(stage.kube.documents)
        if kind in OF_SESSIONS and "jane-1" in name
    ]


def test_nothing_exists_before_the_decision(lake: Stage) -> None:
    put(lake, "AccessRequest", "jane-1", SPEC)
    one_pass(lake)
    assert status(lake)["phase"] == "Pending"
    assert left(lake) == []
    assert [event["by"] for event in status(lake)["log"]] == [JANE]


def test_an_approved_request_gets_its_roles_its_token_and_its_database_user(lake: Stage) -> None:
    approved(lake)
    one_pass(lake)
    assert status(lake)["phase"] == "Active"
    assert left(lake) == [
        "Role byoc-access/jane-1",
        "RoleBinding byoc-access/jane-1",
        "RoleBinding clickhouse/jane-1-access-kubernetes-read",
        "Secret byoc-access/jane-1",
        "ServiceAccount byoc-access/jane-1",
    ]
    secret = lake.kube.find("Secret", ACCESS_NAMESPACE, "jane-1") or {}
    assert set(secret["data"]) == {"password", "token", "host"}
    [(name, (_, until, tables))] = lake.access_sql.users.items()
    ends_at = lake.kube.now.replace(microsecond=0) + timedelta(hours=2)
    assert (name, until) == ("access-jane-1", ends_at)
    assert "parts" in tables
    assert "metrics" not in tables


def test_only_the_requester_reads_the_credentials(lake: Stage) -> None:
    approved(lake)
    one_pass(lake)
    role = lake.kube.find("Role", ACCESS_NAMESPACE, "jane-1") or {}
    binding = lake.kube.find("RoleBinding", ACCESS_NAMESPACE, "jane-1") or {}
    assert [(rule["resourceNames"], rule["verbs"]) for rule in role["rules"]] == [
        (["jane-1"], ["get"])
    ]
    assert [subject["name"] for subject in binding["subjects"]] == [JANE]


def ends(stage: Stage) -> None:
    end = {"by": OWNER, "reason": "solved"}
    found = stage.kube.present(ACCESS_REQUEST, SYSTEM_NAMESPACE, "jane-1")
    found["spec"]["end"] = end


def expires(stage: Stage) -> None:
    stage.kube.now += timedelta(hours=2)


def is_deleted(stage: Stage) -> None:
    stage.kube.forget((ACCESS_REQUEST, SYSTEM_NAMESPACE, "jane-1"))


WAYS = {"ended": ends, "expired": expires, "deleted": is_deleted}


@pytest.mark.parametrize("over", WAYS.values(), ids=WAYS)
def test_everything_is_removed(lake: Stage, over: Any) -> None:
    approved(lake)
    one_pass(lake)
    over(lake)
    one_pass(lake)
    assert left(lake) == []
    assert lake.access_sql.users == {}
    assert status(lake).get("phase") in (None, "Ended", "Expired")


@pytest.mark.parametrize("over", WAYS.values(), ids=WAYS)
def test_a_controller_that_dies_anywhere_leaves_nothing_open(lake: Stage, over: Any) -> None:
    """After each write of opening and closing, and the next controller knows only the cluster."""
    approved(lake)
    for stage in dying_at_each_write(lake.copy):
        for step in (lambda stage: None, over, lambda stage: None):
            step(stage)
            try:
                one_pass(stage)
            except Died:
                stage.restart()
                one_pass(stage)
        assert left(stage) == []
        assert stage.access_sql.users == {}


def test_access_is_over_only_when_the_database_user_is_gone(lake: Stage) -> None:
    approved(lake)
    one_pass(lake)
    ends(lake)
    lake.access_sql.away = True
    assert one_pass(lake) == timedelta(seconds=5)
    assert status(lake)["phase"] == "Active"
    assert left(lake) == ["ServiceAccount byoc-access/jane-1"]
    lake.access_sql.away = False
    one_pass(lake)
    assert status(lake)["phase"] == "Ended"
    assert left(lake) == []


def test_a_database_whose_query_texts_are_open_is_not_entered(lake: Stage) -> None:
    lake.access_sql.too_open = True
    approved(lake)
    one_pass(lake)
    assert status(lake)["phase"] == "Approved"
    assert "lets every user read the texts" in status(lake)["message"]
    assert lake.kube.find("RoleBinding", ACCESS_NAMESPACE, "jane-1") is None
    lake.access_sql.too_open = False
    one_pass(lake)
    assert status(lake)["phase"] == "Active"


def test_replicas_that_no_longer_serve_are_checked_too(lake: Stage) -> None:
    """The user can log in to them as long as they run."""
    asked: list[str] = []
    lake.access_sql.sees_query_texts = lambda user, peer: bool(asked.append(peer.rid))
    for pod in lake.kube.list("Pod", "clickhouse", {SERVICE_LABEL: "main"})[:1]:
        labels = {"metadata": {"labels": {SERVING_LABEL: None}}}
        lake.kube.patch("Pod", "clickhouse", pod["metadata"]["name"], labels)
    approved(lake)
    one_pass(lake)
    assert len(asked) == 2


def test_a_warehouse_with_open_system_tables_names_the_command(lake: Stage) -> None:
    lake.kube.person_edits("Warehouse", "lake", {"systemTables": "everyone"})
    approved(lake)
    one_pass(lake)
    assert "byoc warehouse system-tables lake granted" in status(lake)["message"]
    assert lake.access_sql.users == {}


def test_a_request_that_cannot_be_opened_does_not_hold_up_another(lake: Stage) -> None:
    approved(lake, service="nope")
    put(lake, "AccessRequest", "zoe-1", SPEC | {"scopes": ["metrics"]})
    put(lake, "AccessPolicy", "deployment", {"mode": "always", "setBy": OWNER})
    one_pass(lake)
    other = lake.kube.find(ACCESS_REQUEST, SYSTEM_NAMESPACE, "zoe-1") or {}
    assert other["status"]["phase"] == "Active"
    assert "there is no service nope" in status(lake)["message"]


def test_a_withdrawn_policy_ends_what_it_approved(lake: Stage) -> None:
    put(lake, "AccessRequest", "jane-1", SPEC)
    put(lake, "AccessPolicy", "deployment", {"mode": "always", "setBy": OWNER})
    one_pass(lake)
    assert (status(lake)["phase"], status(lake)["inAdvance"]) == ("Active", True)
    policy = lake.kube.present(ACCESS_POLICY, SYSTEM_NAMESPACE, "deployment")
    policy["spec"]["mode"] = "never"
    one_pass(lake)
    assert (status(lake)["phase"], status(lake)["reason"]) == ("Ended", "WindowClosed")
    assert left(lake) == []


def test_a_long_session_gets_another_token_before_the_cluster_ends_the_first(lake: Stage) -> None:
    approved(lake, durationSeconds=172800)
    one_pass(lake)
    first = status(lake)["credentialsUntil"]
    lake.kube.now += timedelta(hours=23, minutes=30)
    one_pass(lake)
    assert first < status(lake)["credentialsUntil"] <= status(lake)["expiresAt"]


def test_the_log_says_who_did_what(lake: Stage) -> None:
    approved(lake)
    one_pass(lake)
    ends(lake)
    one_pass(lake)
    said = [(event["by"], event["what"].partition(",")[0]) for event in status(lake)["log"]]
    assert said == [
        (JANE, "asked for kubernetesRead"),
        (OWNER, "approved it"),
        ("controller", "issued credentials"),
        (OWNER, "ended it: solved"),
    ]
