"""The check reads only after the signature with which a server started has ended."""

import itertools
from dataclasses import replace
from datetime import timedelta
from types import SimpleNamespace
from typing import Any

import pytest

from clickhouse_byoc.clouds.azure.servers import SERVERS
from clickhouse_byoc.clouds.azure.signer import parse_arguments
from clickhouse_byoc.operations.verification.checks.renewal import RENEWAL
from clickhouse_byoc.operations.verification.polling import Poller
from clickhouse_byoc.operations.verification.results import Status
from clickhouse_byoc.operations.verification.scratch import Answer
from clickhouse_byoc.operations.verification.site import Nodes, Site
from clickhouse_byoc.warehouses.manifests.signer import signer_containers
from tests.warehouses.samples import DEPLOYMENT, LAKE


@pytest.mark.parametrize(
    ("is_scratch", "reloads", "status"),
    [(True, True, Status.OK), (True, False, Status.FAILED), (False, False, Status.NOT_CHECKED)],
)
def test_a_server_that_keeps_its_first_signature_never_passes(
    is_scratch: bool, reloads: bool, status: Status
) -> None:
    deployment = replace(DEPLOYMENT, server_cloud=SERVERS)
    containers = signer_containers(deployment, replace(LAKE, scratch=is_scratch))
    [lifetime] = {parse_arguments(each["args"]).lifetime for each in containers}
    seconds = itertools.count()

    def ask(_: object, sql: str) -> Answer:
        uptime = next(seconds)
        works = reloads or "uptime()" in sql or timedelta(seconds=uptime) < lifetime
        return Answer(text=str(uptime), code=0 if works else 500)

    scratch: Any = SimpleNamespace(
        pods=lambda: [{"spec": {"initContainers": containers}}],
        two_replicas=lambda: (None, None),
        poller=Poller(timeout=timedelta(minutes=1), show=lambda _: None, pause_s=0),
        ask_replica=ask,
    )
    assert RENEWAL.run(scratch).status is status


@pytest.mark.parametrize("cloud", ["aws", "gcp", "azure"])
def test_it_runs_only_where_servers_have_signatures(cloud: str) -> None:
    site = Site(facts={"cloud": cloud}, nodes=Nodes.CLOUD, has_monitoring=False)
    assert bool(RENEWAL.obstacle(site)) is (cloud != "azure")
