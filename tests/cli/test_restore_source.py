"""A restore that cannot succeed is refused before anything is created."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from lightkube.types import PatchType

from clickhouse_byoc.cli.backups.table_restores import print_result
from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.contract.names import ACTIVATE, ADMIT_CLIENTS
from clickhouse_byoc.contract.table_restore import Step, TableRequest, TableRestore
from clickhouse_byoc.operations.cluster import BACKUP, SERVICE, WAREHOUSE
from tests.cli.conftest import Byoc
from tests.cli.play import Play, play_on
from tests.kube_api import KubeApi
from tests.waiting import wait_for

pytestmark = pytest.mark.cluster
BEGUN = "2026-12-18T23:30:00Z"


@pytest.fixture
def play(kube_api: KubeApi, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Play]:
    monkeypatch.setenv("KUBECONFIG", str(kube_api.kubeconfig))
    made = play_on(kube_api)
    for name, phase in (("good", "Done"), ("bad", "Failed"), ("coming", "Pending")):
        made.make(BACKUP, name, {"warehouse": "main"})
        made.report(BACKUP, name, {"phase": phase, "startedAt": BEGUN})
    yield made
    for kind, kept in ((SERVICE, ()), (WAREHOUSE, ("main",)), (BACKUP, ())):
        for name in set(names(made, kind)) - set(kept):
            made.client.delete(kind.resource(), name, namespace="clickhouse")


def names(play: Play, kind: Any) -> list[str]:
    return [each["metadata"]["name"] for each in play.client.list(kind.resource(), namespace="*")]


REFUSED = {
    "a moment before the first backup": (
        ["--warehouse", "main", "--at", "2020-01-01"],
        "The oldest complete backup is from 2026-12-18 23:30:00 UTC.",
    ),
    "a moment before it in another time zone": (
        ["--warehouse", "main", "--at", "2026-12-19T01:29+02:00"],
        "no good backup at or before 2026-12-18 23:29:00 UTC",
    ),
    "a backup that failed": (["--backup", "bad"], "is Failed, not Done"),
    "a service of that name": (
        ["--backup", "good", "--service", "taken"],
        "Service 'taken' already exists, in warehouse main.",
    ),
    "a time that is none": (["--warehouse", "main", "--at", "yesterday"], "2026-12-18T23:30:00Z"),
}


@pytest.mark.parametrize(("options", "says"), REFUSED.values(), ids=REFUSED.keys())
def test_what_cannot_succeed_leaves_nothing(
    play: Play, byoc: Byoc, options: list[str], says: str
) -> None:
    memory = {"minGib": 8, "maxGib": 8}
    play.make(
        SERVICE, "taken", {"warehouse": "main", "role": "primary", "replicas": 2, "memory": memory}
    )
    answer = byoc("backup", "restore", "again", *options, "--no-wait")
    assert answer.code != 0
    assert says in " ".join(answer.err.split())
    assert names(play, WAREHOUSE) == ["main"]


ACCEPTED = {
    "as kubectl prints it": ["--warehouse", "main", "--at", BEGUN],
    "with an offset": ["--warehouse", "main", "--at", "2026-12-19T01:30:00+02:00"],
    "a backup that is being made": ["--backup", "coming"],
}


@pytest.mark.parametrize("options", ACCEPTED.values(), ids=ACCEPTED.keys())
def test_what_can_succeed_begins(play: Play, byoc: Byoc, options: list[str]) -> None:
    byoc("backup", "restore", "again", *options, "--no-wait").ok()
    assert names(play, WAREHOUSE) == ["again", "main"]
    assert names(play, SERVICE) == ["again"]


@pytest.mark.parametrize("name", ["Before_Upgrade", "a-", "a..b", "a" * 254])
def test_an_invalid_name_of_a_backup_is_explained(play: Play, byoc: Byoc, name: str) -> None:
    answer = byoc("backup", "create", "main", "--name", name, "--no-wait")
    assert answer.code == 2
    assert "is not a valid name for a backup" in " ".join(answer.err.split())


@pytest.mark.parametrize("name", ["2027.01-a", "a" * 253])
def test_a_backup_may_have_any_name_of_kubernetes(play: Play, byoc: Byoc, name: str) -> None:
    byoc("backup", "create", "main", "--name", name, "--no-wait").ok()
    play.client.patch(
        BACKUP.resource(),
        name,
        {"metadata": {"finalizers": None}},
        namespace="clickhouse",
        patch_type=PatchType.MERGE,
    )


def test_a_newer_incomplete_backup_is_not_passed_over_in_silence(play: Play, byoc: Byoc) -> None:
    play.make(BACKUP, "newer", {"warehouse": "main"})
    lacking = {"phase": "Incomplete", "message": "not included: shop.t"}
    play.report(BACKUP, "newer", {**lacking, "startedAt": "2026-12-19T23:30:00Z"})
    answer = byoc("backup", "restore", "again", "--warehouse", "main", "--without-ttl", "--no-wait")
    assert "(not included: shop.t). To restore it, pass --backup newer." in " ".join(
        answer.err.split()
    )
    found = play.client.get(WAREHOUSE.resource(), "again", namespace="clickhouse")
    assert found["spec"]["restoreFrom"]["withoutTtl"] is True


def test_a_partial_restore_lists_what_is_there_and_what_is_missing(capsys) -> None:
    request = TableRequest(id="1", backup="good", database="shop", new_database="copy")
    state = TableRestore(
        request=request, tables=("a", "b"), finished=("a",), rows=5, warnings=("a has a TTL",)
    ).without("b", "it cannot be created")
    with pytest.raises(CliError, match="copy was only partly restored: b is missing"):
        print_result(state.at(Step.FAILED, "b is missing"), as_json=False)
    assert capsys.readouterr().out.splitlines() == [
        "Restored copy: 1 table with 5 rows.",
        "Missing: b: it cannot be created.",
        "Warning: a has a TTL.",
    ]


def restored_into(play: Play, phase: str, **source: Any) -> None:
    play.make(WAREHOUSE, "again", {"restoreFrom": {"backup": "good", **source}})
    restore = {"phase": phase, "inactive": ["shop.clicks (Kafka)"], "inactiveCount": 1}
    play.report(WAREHOUSE, "again", {"restore": restore})


def activation_request(play: Play) -> str | None:
    found = play.client.get(WAREHOUSE.resource(), "again", namespace="clickhouse")
    return (found["metadata"].get("annotations") or {}).get(ACTIVATE)


@pytest.mark.parametrize(
    ("phase", "drill", "says"),
    [("Done", True, "is a drill"), ("Restoring", False, "is Restoring, not Done")],
)
def test_an_activation_that_cannot_succeed_is_not_requested(
    play: Play, byoc: Byoc, phase: str, drill: bool, says: str
) -> None:
    restored_into(play, phase, drill=drill)
    answer = byoc("backup", "activate", "again")
    assert (answer.code, says in answer.err, activation_request(play)) == (1, True, None)


@pytest.mark.parametrize(("error", "code"), [("", 0), ("no broker answers", 1)])
def test_an_activation_reports_the_answer_to_its_request(
    play: Play, byoc: Byoc, error: str, code: int
) -> None:
    restored_into(play, "Done")

    def answer_it() -> None:
        wait_for(lambda: activation_request(play), within_s=60, what="the request")
        answered = {"activationSeen": activation_request(play), "activationError": error}
        play.report(WAREHOUSE, "again", {"restore": answered})

    controller = threading.Thread(target=answer_it)
    controller.start()
    answer = byoc("backup", "activate", "again", "--timeout", "1")
    controller.join()
    assert (answer.code, error in answer.err) == (code, True)
    assert "shop.clicks (Kafka)" in answer.out


@pytest.mark.parametrize(("phase", "code"), [("Done", 0), ("Failed", 0), ("Restoring", 1)])
def test_clients_can_be_admitted_once_the_restore_has_ended(
    play: Play, byoc: Byoc, phase: str, code: int
) -> None:
    restored_into(play, phase)
    assert byoc("backup", "admit-clients", "again").code == code
    found = play.client.get(WAREHOUSE.resource(), "again", namespace="clickhouse")
    assert (ADMIT_CLIENTS in (found["metadata"].get("annotations") or {})) == (code == 0)
