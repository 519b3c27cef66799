"""One resource of each kind that the document has an id for, for the requests of the tests."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any
from uuid import uuid4

import pytest

from clickhouse_byoc.errors import AlreadyExistsError
from clickhouse_byoc.infra.preflight.account_check import Group
from clickhouse_byoc.infra.site import Site
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.operations.deployments.preflight import Check, Preflight
from clickhouse_byoc.operations.services.changes import NewService
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.database.tables.organization import Member, Person
from clickhouse_byoc.server.provisioning import new_infrastructure
from tests.server.conftest import Api

WAREHOUSE_NAME, SERVICE_NAME = "conformity", "conformity-primary"
PIPE: dict[str, object] = {
    "name": "conformity",
    "source": {"kafka": {"brokers": "192.0.2.1:443", "topics": "orders"}},
    "destination": {"table": "orders", "columns": [{"name": "id", "type": "UInt64"}]},
}


@contextmanager
def accounts_without_a_cloud() -> Iterator[None]:
    """Every account passes the checks. No request leaves this machine."""
    check = Check(name="test", action="test", group=Group.CLUSTER, allowed=True)

    def configuration(site: Site, _: object) -> dict[str, Any]:
        return {
            "name": site.name,
            "region": site.region,
            "account": site.account,
            "network": {"zones": [f"{site.region}{each}" for each in "abc"]},
        }

    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(new_infrastructure, "configuration", configuration)
        patched.setattr("clickhouse_byoc.infra.aws.ownership.can_assume", lambda *_: True)
        patched.setattr(
            new_infrastructure, "check_stack", lambda *_: Preflight(checks=(check,), results=())
        )
        yield


class Resources:
    """Made when they are needed, and again after a request has deleted them."""

    def __init__(self, api: Api) -> None:
        self.api = api
        api.plane.workers.stop()  # nobody runs Pulumi
        self.infrastructure_id = api.add_infrastructure()
        self.makers: dict[str, Callable[[], str]] = {
            "organizationId": lambda: str(api.founded.organization_id),
            "serviceId": self.service,
            "clickPipeId": self.pipe,
            "userId": self.person,
            "byocInfrastructureId": lambda: str(self.infrastructure_id),
            "quotaCode": lambda: "services-per-organization",
            "settingName": lambda: "max_threads",
            "keyId": lambda: self.created("keys", {"name": "spare"}, "key"),
            "invitationId": lambda: self.created("invitations", {"email": f"{uuid4()}@x.example"}),
            "roleId": lambda: self.created(
                "roles", {"name": str(uuid4()), "actors": [], "policies": []}
            ),
        }

    def id_of(self, parameter: str) -> str:
        """Random for kinds without a maker: the answer is that there is none."""
        return self.makers.get(parameter, lambda: str(uuid4()))()

    def created(self, kind: str, body: dict[str, object], within: str = "") -> str:
        answer = self.api.client.post(f"{self.api.organization}/{kind}", json=body)
        if answer.status_code != 200:
            return str(uuid4())
        result = answer.json()["result"]
        return str((result[within] if within else result)["id"])

    def person(self) -> str:
        with self.api.plane.database.write() as session:
            person = Person(email=f"{uuid4()}@x.example", name="Bob")
            session.add(person)
            session.flush()
            organization_id = self.api.founded.organization_id
            session.add(Member(organization_id=organization_id, person_id=person.id))
            return str(person.id)

    def service(self) -> str:
        cluster = self.cluster()
        for make in (
            lambda: Warehouses(cluster=cluster).create(WAREHOUSE_NAME, {}),
            lambda: Services(cluster=cluster).create(
                NewService(name=SERVICE_NAME, warehouse=WAREHOUSE_NAME)
            ),
        ):
            try:
                make()
            except AlreadyExistsError:
                continue
        found = cluster.find(SERVICE, SERVICE_NAME, "clickhouse")
        assert found is not None
        return str(found["metadata"]["uid"])

    def pipe(self) -> str:
        path = f"services/{self.service()}/clickpipes"
        listed = self.api.client.get(f"{self.api.organization}/{path}").json()["result"]
        if listed:
            return str(listed[0]["id"])
        made = self.api.client.post(f"{self.api.organization}/{path}", json=PIPE)
        return str(made.raise_for_status().json()["result"]["id"])

    def cluster(self) -> Cluster:
        with self.api.plane.database.read() as session:
            infrastructure = session.get_one(Infrastructure, self.infrastructure_id)
        return self.api.plane.clusters.cluster(infrastructure)

    def remove(self) -> None:
        cluster = self.cluster()
        for kind in (SERVICE, WAREHOUSE):
            for found in cluster.list(kind, "clickhouse"):
                cluster.delete(kind, found["metadata"]["name"], "clickhouse")
