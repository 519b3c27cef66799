"""The node upgrade of the workflow `acceptance` fails when it should."""

import itertools
import re
from dataclasses import replace
from pathlib import Path

import httpx2
import pytest
import yaml

from clickhouse_byoc.infra.config import load_file
from clickhouse_byoc.operations.deployments.cluster_state import node_view
from tests.acceptance.node_upgrade import Client, problems, request_upgrade

ROOT = Path(__file__).parents[2]
OLD = node_view({"metadata": {"name": "a"}})
NEW = replace(OLD, version="v1.37.1")


def client_after(*, down: range = range(0), lost: str = "") -> Client:
    """Has sent an insert each second for a minute."""
    rows = []

    def answer(request: httpx2.Request) -> httpx2.Response:
        if inserted := re.search(r"VALUES \((\d+)\)", request.content.decode()):
            if int(inserted[1]) in down:
                raise httpx2.ConnectError("refused")
            rows.append(inserted[1])
        return httpx2.Response(200, text="\n".join(row for row in rows if row != lost))

    http = httpx2.Client(base_url="http://127.0.0.1", transport=httpx2.MockTransport(answer))
    client, turns = Client(http=http, clock=itertools.count().__next__), itertools.count()
    client.write_while(lambda: next(turns) < 60)
    return client


CASES = {
    "a short outage": ({"down": range(10, 39)}, 0, NEW, None),
    "a long outage": ({"down": range(10, 40)}, 0, NEW, "No insert succeeded for 31 s"),
    "an outage until the end": ({"down": range(20, 60)}, 0, NEW, "No insert succeeded for 40 s"),
    "a lost row": ({"lost": "7"}, 0, NEW, "1 acknowledged rows are lost"),
    "an old node": ({}, 0, OLD, "not upgraded: a"),
    "a failed update": ({}, 1, NEW, "exit code 1"),
}


@pytest.mark.parametrize(("fault", "code", "node", "words"), CASES.values(), ids=CASES.keys())
def test_the_verdict(fault, code, node, words):
    found = list(problems(client_after(**fault), code, [OLD], [node]))
    assert [words in each for each in found] == ([True] if words else [])


@pytest.mark.parametrize("stack", ["local", "local-gcp", "local-azure"])
def test_the_stack_file_stays_valid_and_changes_every_pool(stack, tmp_path):
    file = tmp_path / f"Pulumi.{stack}.yaml"
    file.write_text((ROOT / file.name).read_text())
    before = load_file(file).cluster
    request_upgrade(file)
    after = load_file(file).cluster
    pools = zip(before.node_pools, after.node_pools, strict=True)
    assert after.version != before.version or all(old != new for old, new in pools)


def test_the_job_and_its_credentials_outlast_all_steps():
    job = yaml.safe_load((ROOT / ".github/workflows/acceptance.yml").read_text())["jobs"]
    steps, minutes = job["acceptance"]["steps"], job["acceptance"]["timeout-minutes"]
    [seconds] = filter(None, (each.get("with", {}).get("role-duration-seconds") for each in steps))
    assert "tests.acceptance.node_upgrade" in str(steps)
    assert sum(each.get("timeout-minutes", 0) for each in steps) < minutes <= seconds / 60
