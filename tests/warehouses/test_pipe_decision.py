"""The next step of a pipe, and which errors stop it."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.pipes.sources import BucketSource
from clickhouse_byoc.contract.pipes.status import Figures, PipeStatus
from clickhouse_byoc.contract.pipes.status import PipePhase as Phase
from clickhouse_byoc.contract.service_spec import Access, Desired
from clickhouse_byoc.warehouses.pipes import files, kafka
from clickhouse_byoc.warehouses.pipes.connection import bucket_connection, without_credentials
from clickhouse_byoc.warehouses.pipes.decision import (
    FIGURES_INTERVAL,
    RENEWAL_INTERVAL,
    decide,
    find_obstacle,
    next_status,
)
from clickhouse_byoc.warehouses.pipes.decision import PipeAction as Action
from clickhouse_byoc.warehouses.pipes.failures import find_failure, is_fault_of_file
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading
from tests.warehouses.pipe_samples import NEW
from tests.warehouses.samples import LAKE, MAIN

NOW = datetime(2026, 1, 5, tzinfo=UTC)
HOUR = timedelta(hours=1)
FILES = BucketSource(url="s3://bucket/*", format="CSV")
RUNNING, FAILED, COMPLETED = (
    replace(NEW, status=PipeStatus(phase=phase, observed_generation=1))
    for phase in (Phase.RUNNING, Phase.FAILED, Phase.COMPLETED)
)
HALTED, READS = Reading(halted=True), Reading(in_place=True)
WHY = Problem(reason="Why", message="")

CASES = {
    "new": (NEW, HALTED, Action.START, Phase.PROVISIONING),
    "no partitions yet": (NEW, replace(READS, starting=WHY), Action.WAIT, Phase.PROVISIONING),
    "reads": (NEW, READS, Action.WAIT, Phase.RUNNING),
    "a replica joins": (RUNNING, Reading(), Action.START, Phase.RUNNING),
    "edited": (replace(RUNNING, generation=2), Reading(), Action.START, Phase.PROVISIONING),
    "trouble": (RUNNING, replace(READS, trouble=WHY), Action.WAIT, Phase.DEGRADED),
    "failure": (RUNNING, replace(READS, failure=WHY, complete=True), Action.HALT, Phase.FAILED),
    "stays failed": (FAILED, HALTED, Action.WAIT, Phase.FAILED),
    "failed, and a replica still reads": (FAILED, READS, Action.HALT, Phase.FAILED),
    "failed and edited": (replace(FAILED, generation=2), HALTED, Action.START, Phase.PROVISIONING),
    "complete": (RUNNING, replace(READS, complete=True), Action.HALT, Phase.COMPLETED),
    "completed and edited": (
        replace(COMPLETED, generation=2),
        HALTED,
        Action.WAIT,
        Phase.COMPLETED,
    ),
    "stopping": (replace(RUNNING, stop_wanted=True), READS, Action.HALT, Phase.STOPPING),
    "stopped": (replace(RUNNING, stop_wanted=True), HALTED, Action.WAIT, Phase.STOPPED),
    "deleted while it reads": (replace(RUNNING, deleting=True), READS, Action.HALT, Phase.DELETING),
    "deleted": (replace(FAILED, deleting=True), HALTED, Action.REMOVE, Phase.DELETING),
}


@pytest.mark.parametrize(("pipe", "reading", "action", "phase"), CASES.values(), ids=CASES.keys())
def test_decision(pipe, reading, action, phase):
    decision = decide(pipe, None, reading)
    assert (decision.action, decision.phase) == (action, phase)


@pytest.mark.parametrize(
    ("service", "keys", "reason"),
    [
        (None, ["username", "password"], "NoService"),
        (replace(MAIN, deleting=True), ["username", "password"], "NoService"),
        (replace(MAIN, access=Access.READ_ONLY), ["username", "password"], "ReadOnlyService"),
        (replace(MAIN, desired=Desired.STOPPED), ["username", "password"], "ServiceStopped"),
        (MAIN, ["username"], "NoCredentials"),
    ],
)
def test_an_obstacle_halts_the_pipe(service, keys, reason):
    decision = decide(RUNNING, find_obstacle(RUNNING, service, LAKE, keys, serves=True), READS)
    assert (decision.action, decision.phase, decision.reason) == (Action.HALT, "Degraded", reason)


def test_figures_alone_are_written_at_intervals():
    def after(pipe, rows, now):
        reading = replace(READS, figures=Figures(rows_per_minute=rows), measured_at=now)
        return replace(pipe, status=next_status(pipe, decide(pipe, None, reading), reading, now))

    first = after(NEW, 1, NOW)
    assert after(first, 2, NOW + FIGURES_INTERVAL - timedelta(seconds=1)) == first
    assert after(first, 1, NOW + RENEWAL_INTERVAL - timedelta(seconds=1)) == first
    assert after(first, 1, NOW + RENEWAL_INTERVAL).status.measured_at == NOW + RENEWAL_INTERVAL
    assert after(first, 2, NOW + FIGURES_INTERVAL).status.figures.rows_per_minute == 2


@pytest.mark.parametrize(
    ("reading", "expected"),
    [
        (Reading(figures=Figures(files_loaded=2), measured_at=NOW + HOUR), NOW + HOUR),
        (Reading(figures=Figures(files_loaded=1)), NOW),
        (Reading(), None),
    ],
    ids=["an old listing", "figures that are kept", "no figures"],
)
def test_figures_have_the_time_of_their_measurement(reading, expected):
    status = replace(RUNNING.status, figures=Figures(files_loaded=1), measured_at=NOW)
    pipe = replace(RUNNING, status=status)
    after = next_status(pipe, decide(pipe, None, reading), reading, NOW + 2 * HOUR)
    assert after.measured_at == expected


def error(view: str, code: str) -> str:
    return f"Code: 1. DB::Exception: No: while pushing to view {view} (uuid). ({code}) (version 1)"


OURS, THEIRS = "_byoc_pipes.a__rows", "default.totals"


@pytest.mark.parametrize(
    ("errors", "reason"),
    [
        (2 * [error(THEIRS, "ILLEGAL_DIVISION")], None),
        (3 * [error(THEIRS, "ILLEGAL_DIVISION")], "ViewFailed"),
        (3 * [error(THEIRS, "TOO_MANY_PARTS")], "ViewFailed"),
        (9 * [error(THEIRS, "KEEPER_EXCEPTION")], None),
        (9 * [error(OURS, "TOO_MANY_PARTS")], None),
        (3 * [error(OURS, "VIOLATED_CONSTRAINT")], "InsertFailed"),
        (9 * ["1/1 brokers are down"], None),
    ],
)
def test_which_errors_stop_a_pipe(errors, reason):
    failure = find_failure(errors)
    assert (failure and failure.reason) == reason


def test_errors_of_a_broker_count_only_while_nothing_is_read():
    errors = ((9, "Connection refused"), (8, "1/1 brokers are down"))
    cut_off = kafka.Consumer(partitions=2, errors=errors)
    assert kafka.find_trouble([cut_off]).message == "Connection refused"
    assert kafka.find_trouble([replace(cut_off, connected=True)]) is None


def test_a_bucket_is_never_read_with_the_identity_of_the_server():
    def connection(**more):
        bucket = {"url": "s3://a/*", "format": "CSV"} | more
        source = pipe_from({"spec": {"service": "main", "source": {"bucket": bucket}}}).source
        return bucket_connection(source, {}, "uid")

    assert connection()["no_sign_request"] == "1"
    with_role = connection(authentication="IAM_ROLE", iamRole="arn")
    assert (with_role["role_arn"], with_role["external_id"]) == ("arn", "uid")


def test_credentials_are_hidden_as_servers_quote_them():
    text = r"it's/a secret, 'it\'s/a secret', it%27s%2Fa%20secret, user loader"
    credentials = {"password": "it's/a secret", "username": "loader"}
    assert without_credentials(text, credentials) == "[hidden], '[hidden]', [hidden], user loader"


@pytest.mark.parametrize(
    ("error", "is_fault"),
    [
        ("Cannot parse (in file/uri bucket/bad.csv): x. (INCORRECT_DATA)", True),
        ("Constraint `c` is violated at row 1. (VIOLATED_CONSTRAINT)", True),
        ("Reset (in file/uri bucket/cut.csv): x. (S3_ERROR)", False),
        ("No such column text in table. (NO_SUCH_COLUMN_IN_TABLE)", False),
        ("an answer without a code", False),
    ],
)
def test_only_a_file_that_is_at_fault_is_given_up(error, is_fault):
    assert is_fault_of_file(error) is is_fault


def test_each_listed_file_is_counted_once_and_a_deleted_one_only_if_it_is_unfinished():
    listed = [
        files.File(name=n, path=f"b/{n}", etag="", etag_hash=0, size=1, written_s=0, age_s=age_s)
        for n, age_s in {"loaded": 90, "bad": 80, "begun": 50, "new": 40}.items()
    ]
    progress = files.Progress(
        loaded=["loaded", "gone"], failed=["bad", "gone too"], unfinished=["begun", "lost"]
    )
    found = files.count_files(listed, progress)
    assert (found.loaded, len(found.failed), found.waiting, found.oldest_waiting_s) == (1, 1, 3, 50)
    assert found.planned == listed[-1:]


def test_loaded_files_do_not_fill_keeper():
    most = 2 * files.MAX_FILES_PER_GIB
    assert files.keeper_overflow(most, 2) is None
    assert files.keeper_overflow(most + 1, 2).reason == "TooManyFiles"
