"""`byoc verify` on the running stack: a whole run, faults, and runs that end early."""

from __future__ import annotations

import json
import signal
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest

from control.contract.names import NAMESPACE
from control.operations.cluster import BACKUP, CONFIG_MAP, POD, SECRET, SERVICE, WAREHOUSE, Cluster
from control.operations.services import Services
from control.operations.verification.checks import identity, network, start, storage
from control.operations.verification.checks.sequence import CHECKS
from control.operations.verification.ownership import NETWORK_POLICY, RunCluster, find_owned
from control.operations.verification.plan import make_plan
from control.operations.verification.polling import Poller
from control.operations.verification.removal import CLAIM, remove_run
from control.operations.verification.results import Status
from control.operations.verification.scratch import Scratch
from control.operations.verification.site import read_site
from tests.stack.checkout import Checkout
from tests.stack.sql import password
from tests.waiting import wait_for

NOT_SHOWN = {
    *("images", "dns", "pod-identity", "sql-isolation", "inbound-policy", "outbound-policy"),
    *("host-name", "notification"),
}


def objects_of(stack: Checkout) -> set[tuple[str, str, int]]:
    """With their generation, which changes with their spec."""
    kinds = (WAREHOUSE, SERVICE, BACKUP, POD, CLAIM, SECRET, CONFIG_MAP, NETWORK_POLICY)
    return {
        (kind.name, meta["name"], meta.get("generation", 0))
        for kind in kinds
        for each in Cluster(stack.kube()).list(kind, NAMESPACE)
        if (meta := each["metadata"])
    }


def files_of_runs(stack: Checkout) -> list[str]:
    facts, s3 = read_site(Cluster(stack.kube())).facts, stack.aws("s3")
    pages = [
        s3.list_objects_v2(Bucket=facts[bucket], Prefix="ch-s3-verify-")
        for bucket in ("data_bucket", "backup_bucket")
    ]
    return [each["Key"] for page in pages for each in page.get("Contents") or ()]


@pytest.fixture
def unchanged(stack: Checkout) -> Iterator[None]:
    before = objects_of(stack)
    yield
    wait_for(lambda: objects_of(stack) == before, within_s=15, what="the objects from before")
    assert files_of_runs(stack) == []


def test_a_run_passes_what_a_local_cloud_can_show(stack: Checkout, unchanged: None, tmp_path: Path):
    file = tmp_path / "report.json"
    lines = stack.byoc("verify", "--yes", "--report", str(file)).ok().out.splitlines()
    assert [(line[:11].strip(), line[11:].split()[0]) for line in lines] == [
        ("not checked" if check.name in NOT_SHOWN else "ok", check.name) for check in CHECKS
    ]
    text = file.read_text()
    report: dict[str, Any] = json.loads(text)
    assert report["events"]
    assert report["objects"][f"Service {report['run']}"]["status"]["conditions"]
    assert {name.rpartition("/")[2] for name, log in report["logs"].items() if log} >= {
        "clickhouse",
        "controller",
    }
    bucket = read_site(Cluster(stack.kube())).facts["data_bucket"]
    assert [each for each in (password(stack), bucket, "main-primary") if each in text] == []


def test_checks_notice_what_the_stand_ins_lack(stack: Checkout, unchanged: None) -> None:
    """These nodes enforce no policies, and the embedded engine lends its identity to any query.
    The service is asleep in the end, so no replica deletes its files."""
    cluster = Cluster(stack.kube())
    plan, poller = make_plan(cluster), Poller(timeout=timedelta(minutes=15), show=print)
    scratch = Scratch(cluster=RunCluster(cluster, plan.run), plan=plan, poller=poller)
    try:
        for check in (start.START, storage.OBJECT_STORAGE, network.POD_DNS):
            assert (verdict := check.run(scratch)).status is Status.OK, verdict
        for check in (network.INBOUND, network.OUTBOUND):
            assert "arrives that no policy allows" in check.run(scratch).message
        assert "get no identity" in identity.POD_IDENTITY.run(scratch).message
        assert "listed the data bucket" in identity.SQL_IDENTITY.run(scratch).message
        assert files_of_runs(stack)
        wait_for(lambda: asleep(scratch.services, plan.run), within_s=90, what="asleep")
    finally:
        assert remove_run(cluster, plan.run, replace(poller, pause_s=0.5)).is_complete


def asleep(services: Services, name: str) -> bool:
    view = services.get(name)
    if view.phase == "Running":
        services.sleep(name)
    return view.phase == "Idle"


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL], ids=lambda each: each.name)
def test_nothing_stays_of_a_run_that_ends_in_a_resize(
    stack: Checkout, unchanged: None, number: signal.Signals
) -> None:
    argv = [str(stack.folder / ".venv" / "bin" / "byoc"), "verify", "--yes"]
    with subprocess.Popen(
        argv, cwd=stack.folder, env=stack.env, stderr=subprocess.PIPE, text=True
    ) as process:
        assert process.stderr is not None
        assert any("resize: Scaling, 4/2" in line for line in process.stderr)
        process.send_signal(number)
        told = process.stderr.read()
    if number is signal.SIGKILL:
        assert find_owned(Cluster(stack.kube()))
        told = stack.byoc("verify", "--clean-up", "--yes").ok().err
    assert process.returncode != 0
    assert "Everything that was created has been removed." in told
