"""The outbound check tries port 53 of the other replica, which only the sender's side closes."""

from types import SimpleNamespace
from typing import Any

import pytest

from clickhouse_byoc.operations.verification.checks import network
from clickhouse_byoc.operations.verification.results import Status
from clickhouse_byoc.operations.verification.scratch import Answer

ADDRESS = "10.0.1.7"


def fake_scratch(allowed_out: set[int]) -> Any:
    """A connection arrives if the run's policy admits it, and that or another one lets it out."""
    spec = network.probe_policy("run")["spec"]
    inbound, outbound = (
        {port["port"] for port in spec[way][0]["ports"]} for way in ("ingress", "egress")
    )

    def ask(_: object, sql: str) -> Answer:
        arrives = any(f"{ADDRESS}:{port}/" in sql for port in inbound & (outbound | allowed_out))
        return Answer(code=1000, text="Connection refused" if arrives else "connect timed out")

    return SimpleNamespace(
        name="run",
        cluster=SimpleNamespace(find=lambda *_: spec),
        two_replicas=lambda: (None, SimpleNamespace(address=ADDRESS)),
        poller=SimpleNamespace(settle=lambda observe, *_: observe()),
        ask_replica=ask,
    )


@pytest.mark.parametrize(("allowed_out", "status"), [(set(), Status.OK), ({53}, Status.FAILED)])
def test_an_open_port_53_fails_only_the_outbound_check(
    allowed_out: set[int], status: Status
) -> None:
    scratch = fake_scratch(allowed_out)
    assert network.OUTBOUND.judge(network.OUTBOUND.observe(scratch)).status is status
    assert network.INBOUND.judge(network.INBOUND.observe(scratch)).status is Status.OK
