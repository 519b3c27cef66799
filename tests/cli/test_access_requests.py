"""`byoc access`: what people read, and where secrets go."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import typer
from lightkube.core.exceptions import ApiError
from lightkube.models.meta_v1 import ObjectMeta
from lightkube.resources.core_v1 import Namespace

from clickhouse_byoc.cli.access.credential_files import (
    client_config,
    kubeconfig_note,
    write_private,
)
from clickhouse_byoc.cli.access.tables import policy_text
from clickhouse_byoc.cli.amounts import length
from clickhouse_byoc.operations.access.requests import kubeconfig
from clickhouse_byoc.operations.access.view import SqlCredentials, access_policy_view
from tests.cli.conftest import Byoc
from tests.cli.play import Play, play_on
from tests.kube_api import KubeApi

NOW = datetime(2026, 5, 4, 12, tzinfo=UTC)
HOUR = timedelta(hours=1)


@pytest.mark.parametrize(
    ("typed", "meant"),
    [("30m", HOUR / 2), ("2h", 2 * HOUR), ("1h30m", 1.5 * HOUR), ("2d", 48 * HOUR)],
)
def test_a_length_of_time(typed: str, meant: timedelta) -> None:
    assert length(typed) == meant


@pytest.mark.parametrize("typed", ["", "0h", "2", "an hour", "-2h"])
def test_what_is_no_length_of_time(typed: str) -> None:
    with pytest.raises(typer.BadParameter, match="such as 2h"):
        length(typed)


def test_only_the_owner_reads_a_file_with_credentials(tmp_path: Path) -> None:
    file = tmp_path / "mine"
    file.write_text("old")
    file.chmod(0o644)
    sql = SqlCredentials(host="lake-main.clickhouse", user="access-x", password="s3cret")
    write_private(file, client_config(sql))
    assert file.stat().st_mode & 0o777 == 0o600
    assert json.loads(file.read_text())["password"] == "s3cret"
    assert "s3cret" not in repr(sql)


POLICIES = {
    "none": (None, "Every request needs a decision."),
    "always": ({"mode": "always"}, "Every request is approved at once (set by owner)."),
    "window": (
        {"mode": "window", "start": "2026-05-04T12:00:00Z", "durationSeconds": 3600},
        "approved at once from 2026-05-04 12:00:00 UTC to 2026-05-04 13:00:00 UTC",
    ),
    "past window": (
        {"mode": "window", "start": "2026-05-04T10:00:00Z", "durationSeconds": 3600},
        "Every request needs a decision (set by owner).",
    ),
}


@pytest.mark.parametrize(("spec", "says"), POLICIES.values(), ids=POLICIES)
def test_the_policy_in_a_sentence(spec: dict[str, object] | None, says: str) -> None:
    document = {"spec": spec | {"setBy": "owner"}} if spec else None
    assert says in policy_text(access_policy_view(document, NOW), NOW)


def test_a_kubeconfig_for_gke_comes_with_the_setting_that_it_needs() -> None:
    on_gke = kubeconfig({"server": "https://gke-1a2b.europe-west4.gke.goog"}, "token")
    assert "apiAcceptsKubernetesTokens" in str(kubeconfig_note(on_gke))
    assert kubeconfig_note(kubeconfig({"server": "https://a.eks.amazonaws.com"}, "token")) is None


@pytest.fixture
def play(kube_api: KubeApi, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Play]:
    monkeypatch.setenv("KUBECONFIG", str(kube_api.kubeconfig))
    made = play_on(kube_api)
    try:
        made.client.create(Namespace(metadata=ObjectMeta(name="byoc-system")))
    except ApiError as error:
        assert error.status.code == 409
    yield made


@pytest.mark.cluster
def test_a_request_is_sent_and_withdrawn_but_not_approved_by_its_sender(
    play: Play, byoc: Byoc
) -> None:
    asked = ("access", "request", "--scope", "kubernetesRead", "--reason", "a full node")
    name = json.loads(byoc(*asked, "--for", "2h", "--json").ok().out)["name"]
    refused = byoc("access", "approve", name)
    assert refused.code == 2
    assert "nobody can decide on their own request" in refused.err
    early = byoc("access", "credentials", name)
    assert (early.code, f"byoc access approve {name}" in early.err) == (1, True)
    assert name in byoc("access", "sessions").ok().out
    assert "a full node" in byoc("access", "sessions", name).ok().out
    assert "is being ended" in byoc("access", "end", name, "--no-wait").ok().out


@pytest.mark.cluster
@pytest.mark.parametrize(
    ("words", "says"),
    [
        (["request", "--scope", "metrics"], "has no reason"),
        (["request", "--reason", "x"], "has no scope"),
        (["request", "--reason", "x", "--scope", "systemTables"], "Specify a service"),
        (["request", "--reason", "x", "--scope", "metrics", "--for", "3d"], "15 minutes to 48"),
        (["allow", "sometimes"], "Use always, never, window"),
        (["allow", "window"], "--for 4h"),
        (["approve", "nope"], "There is no access request 'nope'"),
    ],
)
def test_what_cannot_be_is_refused_with_the_next_step(
    play: Play, byoc: Byoc, words: list[str], says: str
) -> None:
    answer = byoc("access", *words)
    assert answer.code != 0
    assert says in answer.err
