"""`byoc pipe` and its operations on the genuine API server, without a controller."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from unittest.mock import patch

import pytest

from clickhouse_byoc.contract.names import NAMESPACE, PIPE_LABEL
from clickhouse_byoc.errors import InvalidRequestError, NotFoundError
from clickhouse_byoc.operations.cluster import PIPE, SECRET, SERVICE, Cluster
from clickhouse_byoc.operations.pipes.pipes import Pipes
from tests.cli.conftest import Byoc
from tests.cli.play import Play, play_on
from tests.fake_pipe_check import ABSENT, MODULE, fake_pipe_check
from tests.kube_api import KubeApi

INTO = ("--service", "piped", "--table", "events", "--column", "id:UInt64", "--no-wait")
KAFKA = ("pipe", "create", "kafka", "events", "--brokers", "broker:443", "--topics", "a,b", *INTO)
BUCKET = ("pipe", "create", "bucket", "events", "--url", "s3://logs/*.json", *INTO)


@pytest.fixture
def play(kube_api: KubeApi, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Play]:
    monkeypatch.setenv("KUBECONFIG", str(kube_api.kubeconfig))
    monkeypatch.setenv("BYOC_PIPE_PASSWORD", "open sesame")
    made = play_on(kube_api)
    spec = {"warehouse": "main", "role": "secondary", "replicas": 1}
    made.make(SERVICE, "piped", spec | {"memory": {"minGib": 8, "maxGib": 8}})
    with fake_pipe_check():
        yield made
    cluster = Cluster(made.client)
    for kind, labels in ((PIPE, {}), (SECRET, {PIPE_LABEL: "events"})):
        for each in cluster.list(kind, NAMESPACE, labels=labels):
            with suppress(NotFoundError):
                cluster.delete(kind, each["metadata"]["name"], NAMESPACE)
    cluster.delete(SERVICE, "piped", NAMESPACE)


@pytest.fixture
def pipes(play: Play) -> Pipes:
    return Pipes(cluster=Cluster(play.client))


def secrets_of(pipes: Pipes) -> list[dict]:
    return pipes.cluster.list(SECRET, NAMESPACE, labels={PIPE_LABEL: "events"})


def test_credentials_are_only_in_a_secret_that_the_pipe_owns(byoc: Byoc, pipes: Pipes, monkeypatch):
    answers = [byoc(*KAFKA, "--username", "loader", "--mechanism", "scram-sha-512").ok()]
    answers += [byoc("pipe", "show", "events", "--json").ok(), byoc("pipe", "list").ok()]
    pipe = pipes.get("events")
    assert (pipe.source.topics, pipe.source.authentication) == (("a", "b"), "SCRAM-SHA-512")
    assert pipes.stored(pipe) == {"username": "loader", "password": "open sesame"}
    assert "sesame" not in f"{answers} {pipes.document('events')}"

    pipes.update("events", {}, {"password": "new"})
    [secret] = secrets_of(pipes)
    assert secret["metadata"]["ownerReferences"][0]["uid"] == pipe.uid
    assert pipes.stored(pipes.get("events")) == {"username": "loader", "password": "new"}
    pipes.update("events", {"source": {"kafka": {"authentication": "NONE"}}})
    assert secrets_of(pipes) == []


def test_the_table_can_be_named_with_its_database(byoc: Byoc, pipes: Pipes):
    byoc(*BUCKET, "--table", "shop.orders").ok()
    place = pipes.get("events").destination
    assert (place.database, place.table) == ("shop", "orders")


def test_a_tab_can_be_typed_with_a_backslash(byoc: Byoc, pipes: Pipes):
    assert "one ASCII character" in byoc(*BUCKET, "--format", "CSV", "--delimiter", "||").err
    byoc(*BUCKET, "--format", "CSV", "--delimiter", r"\t").ok()
    assert pipes.get("events").source.delimiter == "\t"


def test_overwritten_files_and_the_age_of_counts_are_shown(byoc: Byoc, play: Play):
    byoc(*BUCKET, "--continuous").ok()
    measured_at = f"{datetime.now(UTC) - timedelta(days=2):%Y-%m-%dT%H:%M:%SZ}"
    counts = {"phase": "Running", "filesLoaded": 2, "measuredAt": measured_at}
    play.report(PIPE, "events", counts)
    assert "not checked" in byoc("pipe", "show", "events").ok().out
    overwritten = {"filesOverwritten": 1, "overwrittenFiles": ["logs/today.json"]}
    play.report(PIPE, "events", counts | overwritten)
    shown = byoc("pipe", "show", "events").ok().out
    assert "logs/today.json" in shown
    assert "not checked" not in shown
    for text in (shown, byoc("pipe", "list").ok().out):
        assert re.search(r"2d( \d+[ms])? ago", text)


def test_stop_start_and_delete(byoc: Byoc, pipes: Pipes, play: Play):
    byoc(*BUCKET, "--continuous").ok()
    byoc("pipe", "stop", "events", "--no-wait").ok()
    assert pipes.get("events").stop_wanted
    bad = [{"path": "logs/1.json", "error": "no JSON"}]
    play.report(PIPE, "events", {"phase": "Failed", "badFiles": bad, "filesFailed": 1})
    shown = byoc("pipe", "start", "events", "--no-wait").ok()
    assert "logs/1.json  no JSON" in shown.out
    assert pipes.get("events").restart_token
    play.report(PIPE, "events", {"phase": "Completed"})
    assert "does not run again" in byoc("pipe", "start", "events").err
    byoc("pipe", "delete", "events", "--yes").ok()
    assert pipes.all() == []


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ((*KAFKA, "--brokers", "10.1.2.3:9092"), "byoc:destinations"),
        ((*KAFKA, "--brokers", "broker"), "source.kafka.brokers"),
        ((*KAFKA, "--format", "Protobuf"), '"JSONEachRow"'),
        ((*KAFKA, "--format", "AvroConfluent"), "needs schemaRegistry"),
        ((*KAFKA, "--map", "_offset=position"), "position, which is not a column"),
        ((*KAFKA, "--column", "id"), "id:UInt64"),
        ((*KAFKA, "--service", "absent"), "There is no service 'absent'"),
        ((*KAFKA, "--username", "loader", "--database", ABSENT), "no database"),
        ((*BUCKET, "--database", ABSENT), "no database"),
        ((*BUCKET, "--access-key-id", "AKIA"), "BYOC_PIPE_SECRET_ACCESS_KEY"),
        ((*BUCKET, "--role", "arn:aws:iam::111122223333:role/Admin"), "ClickHouseAccessRole"),
        ((*BUCKET, "--url", "https://me:sesame@host/a/*"), "user name or password"),
        ((*BUCKET, "--url", "https://host/a/b?X-Amz-Signature=sesame"), "signed"),
        ((*BUCKET, "--url", "az://events/*.csv"), "BYOC_PIPE_CONNECTION_STRING"),
        ((*BUCKET, "--url", "https://host/a/b?sv=1&sig=sesame"), "signed"),
    ],
)
def test_a_bad_request_stores_nothing(byoc: Byoc, pipes: Pipes, arguments, words):
    answer = byoc(*arguments)
    assert answer.code != 0
    assert words in answer.err
    assert ("sesame" in answer.err, pipes.all(), secrets_of(pipes)) == (False, [], [])


@pytest.mark.parametrize(
    ("patch", "words"),
    [
        ({"service": "other"}, "service is fixed"),
        ({"source": {"bucket": {"url": "s3://other/*"}}}, "url is fixed"),
        ({"destination": {"table": "other"}}, "table is fixed"),
        ({"destination": {"columns": [{"name": "a", "type": "UInt8"}]}}, "columns of a bucket"),
        ({"credentialsSecret": "main-credentials"}, "pipe-"),
    ],
)
def test_changes_that_are_refused(byoc: Byoc, pipes: Pipes, patch, words):
    byoc(*BUCKET).ok()
    with pytest.raises(InvalidRequestError, match=words):
        pipes.update("events", patch)


POSTGRES = (
    *("pipe", "create", "postgres", "events", "--service", "piped", "--host", "db:443"),
    *("--source-database", "shop", "--username", "loader", "--table", "orders", "--no-wait"),
)


def test_a_postgres_pipe_is_created_only_after_the_check(byoc: Byoc, pipes: Pipes):
    assert "--ca-file" in byoc(*POSTGRES).err
    assert "not a column of a --table" in byoc(*POSTGRES, "--no-tls", "--exclude", "other.a").err
    assert "no database" in byoc(*POSTGRES, "--no-tls", "--database", ABSENT).err
    assert "CREATE TABLE orders;" in byoc(*POSTGRES, "--no-tls", "--dry-run").ok().out
    assert pipes.all() == []

    more = ("--table", "crm.people", "--exclude", "crm.people.card", "--order-by", "orders.day")
    byoc(*POSTGRES, "--no-verify", *more).ok()
    source = pipes.get("events").source
    assert source.ssl_mode == "require"
    assert [(t.source, t.target, t.excluded_columns, t.sorting_key) for t in source.tables] == [
        (("public", "orders"), "orders", (), ("day",)),
        (("crm", "people"), "crm_people", ("card",), ()),
    ]
    byoc("pipe", "resync", "events", "--no-wait").ok()
    assert pipes.get("events").source.resync_token
    for change in ({"database": "other"}, {"skipCertVerification": False}):
        with pytest.raises(InvalidRequestError, match=r"fixed at creation|needs caCertificate"):
            pipes.update("events", {"source": {"postgres": change}})


def test_the_delimiter_that_was_found_is_stored(byoc: Byoc, pipes: Pipes):
    found = (("format_csv_delimiter", "\t"),)
    with patch(f"{MODULE}.with_delimiter", lambda _, draft: replace(draft, format_options=found)):
        byoc(*BUCKET, "--format", "CSVWithNames", "--column", "city:String").ok()
    assert pipes.get("events").format_options == found
