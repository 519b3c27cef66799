"""Inputs for infrastructures, and their runs in the control plane's database."""

from __future__ import annotations

from sqlalchemy import select, update

from clickhouse_byoc.infra.preflight.account_check import Group
from clickhouse_byoc.operations.deployments.preflight import Check
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
    Run,
    RunState,
)
from tests.server.conftest import Api

PASSED = Check(
    name="Create EKS cluster", action="eks:CreateCluster", group=Group.CLUSTER, allowed=True
)
STACK_FILE = """
config:
  byoc:name: mine
  byoc:region: eu-central-1
  byoc:account: "111111111111"
  byoc:network: {zones: [eu-central-1a, eu-central-1b, eu-central-1c]}
  byoc:tags: {environment: mine}
"""
ENDPOINTS = {
    "endpoints": {
        "domain": "clickhouse.example.com",
        "tlsSecret": "certificate",
        "openToInternet": True,
    }
}


def runs(api: Api) -> list[tuple[str, str]]:
    with api.plane.database.read() as session:
        found = session.scalars(select(Run).order_by(Run.created_at)).all()
    return [(run.operation, run.state) for run in found]


def ended(api: Api, state: InfrastructureState) -> None:
    """As if a worker had done everything."""
    with api.plane.database.write() as session:
        session.execute(update(Run).values(state=RunState.SUCCEEDED))
        session.execute(update(Infrastructure).values(state=state))
