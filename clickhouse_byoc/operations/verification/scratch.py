"""The scratch warehouse of a run, and SQL on its replicas."""

from __future__ import annotations

import re
import secrets
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

import httpx2

from clickhouse_byoc.contract.credentials import PASSWORD_KEYS
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import NAMESPACE, WAREHOUSE_LABEL
from clickhouse_byoc.contract.service_status import ReplicaStatus
from clickhouse_byoc.contract.verification import copy_of
from clickhouse_byoc.errors import OperationError, UnreachableError
from clickhouse_byoc.operations.backups.backups import Backups
from clickhouse_byoc.operations.cluster import POD, Cluster
from clickhouse_byoc.operations.services import state as service_state
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.operations.sql.target import (
    Target,
    client_for,
    find_target,
    kept_password,
    replica_target,
)
from clickhouse_byoc.operations.verification.endpoint import Endpoint
from clickhouse_byoc.operations.verification.plan import Plan
from clickhouse_byoc.operations.verification.polling import Poller
from clickhouse_byoc.operations.verification.results import SeedingOutcome
from clickhouse_byoc.operations.verification.site import Site
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE

USER = "default"
SQL_TIMEOUT_S = 90.0
MAX_ERROR_CHARACTERS = 400


@dataclass(frozen=True, kw_only=True)
class Answer:
    text: str
    code: int = 0
    """ClickHouse's error code, or the HTTP status of another error. 0 is success."""

    @property
    def error(self) -> str:
        """Returns the error on one line, without the server's usual prefix and version."""
        text = re.sub(
            r"^Code: \d+\. DB::Exception: | \(version .*", "", " ".join(self.text.split())
        )
        return text[:MAX_ERROR_CHARACTERS]

    def require(self) -> str:
        if self.code:
            raise OperationError(f"A statement failed: {self.error}")
        return self.text


def answer_of(response: httpx2.Response) -> Answer:
    otherwise = 0 if response.is_success else response.status_code
    code = int(response.headers.get(EXCEPTION_CODE, otherwise))
    return Answer(text=response.text.strip(), code=code)


@dataclass(kw_only=True)
class Scratch:
    """Checks run inside its replicas, so they meet the identity, the name service and the policies
    that users' replicas have, and need no pod of their own."""

    cluster: Cluster
    plan: Plan
    poller: Poller
    authority: Path | None = None
    """Certificates to trust instead of those of this machine."""
    restores: bool = True
    seeds: bool = False
    """The resize also runs the first stages of the contract test of seeding."""
    conclude_seeding: Callable[[], SeedingOutcome] | None = None
    """Ends that test. It is set once the resize has begun it."""
    conclude_upgrade: Callable[[], SeedingOutcome] | None = None
    """Ends the same test for the replicas of the upgrade."""
    entrance: Endpoint | None = None
    """Set once a query from this machine has passed the endpoint."""
    own_addresses: list[str] = field(default_factory=list)
    """The addresses of this machine, as the ingress has seen them."""
    restricted_password: str = field(default_factory=lambda: secrets.token_hex(16), repr=False)
    """The password of the users that checks create."""

    @property
    def name(self) -> str:
        return self.plan.run

    @property
    def restored_name(self) -> str:
        return copy_of(self.name)

    @property
    def site(self) -> Site:
        return self.plan.site

    @property
    def services(self) -> Services:
        return Services(cluster=self.cluster)

    @property
    def warehouses(self) -> Warehouses:
        return Warehouses(cluster=self.cluster)

    @property
    def backups(self) -> Backups:
        return Backups(cluster=self.cluster)

    @cached_property
    def password(self) -> str:
        return kept_password(self.cluster, self.view(), PASSWORD_KEYS[USER])

    def view(self) -> ServiceView:
        return self.services.get(self.name)

    def pods(self, warehouse: str | None = None) -> list[Document]:
        return self.cluster.list(POD, NAMESPACE, labels={WAREHOUSE_LABEL: warehouse or self.name})

    def wait_until_running(self) -> ServiceView:
        return self.poller.until(self.view, is_running, service_state.describe)

    def two_replicas(self) -> tuple[ReplicaStatus, ReplicaStatus]:
        view = self.view()
        serving = [each for each in view.replicas if each.serving]
        if len(serving) < 2:
            raise OperationError(f"Fewer than two replicas serve: {service_state.describe(view)}.")
        return serving[0], serving[1]

    def has_embedded_engine(self) -> bool:
        """A local cloud can also run the official server. Only that has system.zookeeper."""
        return self.site.is_local and self.ask_service("EXISTS system.zookeeper").require() == "0"

    def ask_replica(self, replica: ReplicaStatus, statement: str) -> Answer:
        target = replica_target(self.cluster, self.view(), replica.rid, USER, lambda: self.password)
        return self.send(target, statement, SQL_TIMEOUT_S)

    def ask_service(self, statement: str, timeout_s: float = SQL_TIMEOUT_S) -> Answer:
        """Uses a new connection: through the endpoint if that works, else as `byoc sql` does."""
        if self.entrance is not None:
            return answer_of(self.entrance.post(statement, USER, self.password, timeout_s))
        target = find_target(self.cluster, self.view(), USER, lambda: self.password, stay=False)
        return self.send(target, statement, timeout_s)

    def send(self, target: Target, statement: str, timeout_s: float) -> Answer:
        try:
            with client_for(self.cluster, target) as client:
                response = client.post(
                    f"{target.base}?wait_end_of_query=1",
                    headers=target.headers(),
                    content=statement.encode(),
                    timeout=timeout_s,
                )
        except httpx2.HTTPError as error:
            why = str(error) or type(error).__name__
            raise UnreachableError(f"The connection to a replica failed: {why}.") from error
        return answer_of(response)


def is_running(view: ServiceView) -> bool:
    """Raises OperationError if the controller has rejected a change or given up."""
    if problem := service_state.failure(view):
        raise OperationError(problem)
    return service_state.is_running(view)
