"""Checks that the serving replicas can store an insert, and records it in the service's status."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import partial

from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.schemas.records import write
from clickhouse_byoc.contract.service_status import Phase, WriteFailureStatus
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Sql, SqlError
from clickhouse_byoc.controller.cluster import Cluster, Key, Login, Peer
from clickhouse_byoc.controller.health.rounds import Checks
from clickhouse_byoc.scaling.replicas import PodPhase
from clickhouse_byoc.warehouses.lifecycle.status import Reported
from clickhouse_byoc.warehouses.server import write_check
from clickhouse_byoc.warehouses.server.write_check import Cause, WriteFailure
from clickhouse_byoc.warehouses.server.zone_safety import quorum_of

INTERVAL = timedelta(seconds=55)
"""The interval after a successful check. A check that failed is repeated in the next round."""
WRITE_TIMEOUT = timedelta(seconds=10)
MIN_FAILURES = 3
WAKE_GRACE = timedelta(minutes=2)


@dataclass(frozen=True, kw_only=True)
class LastCheck:
    at: datetime
    failures: int = 0
    """The number of checks that have failed in a row."""


@dataclass(kw_only=True)
class WriteChecks:
    cluster: Cluster
    sql: Sql
    """The client's statements must time out after WRITE_TIMEOUT."""
    namespace: str
    clock: Callable[[], datetime]
    last: dict[str, LastCheck] = field(default_factory=dict)
    """The last check, by the UID of the service. A recorded failure outlasts the controller."""

    def due(self) -> Checks:
        writers = [each for each in self.cluster.services(self.namespace) if not each.read_only]
        for uid in set(self.last.copy()) - {each.uid for each in writers}:
            del self.last[uid]
        return {each.name: partial(self.check, each) for each in writers if self.is_due(each)}

    def is_due(self, service: Service) -> bool:
        last = self.last.get(service.uid)
        return last is None or last.failures > 0 or self.clock() - last.at >= INTERVAL

    def check(self, service: Service) -> None:
        found = self.cluster.service(Key(self.namespace, service.name))
        home = self.cluster.warehouse(Key(self.namespace, service.warehouse))
        if found is None or home is None or (login := self.cluster.login(home[0])) is None:
            return
        warehouse, reported, now = home[0], found[1], self.clock()
        peers = () if service.deleting else self.cluster.peers([service])
        failure = self.first_failure(login, warehouse, peers)
        if failure is None and peers and self.lacks_quorum(service, reported):
            failure = WriteFailure(cause=Cause.NO_QUORUM)
        earlier = self.last.get(service.uid, LastCheck(at=now)).failures
        failures = earlier + 1 if failure else 0
        self.last[service.uid] = LastCheck(at=now, failures=failures)
        if 0 < failures < MIN_FAILURES:
            return
        status = None
        if failure:
            message = write_check.describe_failure(failure, warehouse, service)
            status = WriteFailureStatus(reason=failure.cause, message=message)
        if status != reported.status.write_failure:
            self.cluster.report(service, {"writeFailure": write(status) if status else None})

    def lacks_quorum(self, service: Service, reported: Reported) -> bool:
        """Returns whether too few replicas run for the quorum. A service that is starting is
        excused, because its first replica serves before the second one runs."""
        if not quorum_of(service) or reported.phase is Phase.CREATING:
            return False
        since = reported.status.since
        if reported.phase is Phase.WAKING and since and self.clock() - since < WAKE_GRACE:
            return False
        siblings = self.cluster.services_of(Key(self.namespace, service.warehouse))
        replicas = (one.seen for each in siblings for one in self.cluster.observe(each))
        return sum(each.pod is PodPhase.READY for each in replicas) < quorum_of(service)

    def first_failure(
        self, login: Login, warehouse: Warehouse, peers: Sequence[Peer]
    ) -> WriteFailure | None:
        found = (check_replica(self.sql, login, warehouse, peer) for peer in peers)
        return next(filter(None, found), None)


def check_replica(sql: Sql, login: Login, warehouse: Warehouse, peer: Peer) -> WriteFailure | None:
    """Tests a write on one replica. A replica that does not answer at all is skipped: it loses its
    clients, which has an alert of its own."""
    try:
        [row] = sql.rows(login, peer.address, write_check.STATE)
    except SqlError:  # its probe fails too, which has an alert
        return None
    if failure := write_check.failure_in_state(peer.rid, **row):
        return failure
    statement = write_check.write_statement(warehouse)
    try:
        sql.run(login, peer.address, statement, write_check.WRITE_SETTINGS)
    except RejectedError as error:
        return write_check.failure_of_write(peer.rid, str(error))
    except SqlError:  # a write without an answer is a failure
        return write_check.failure_of_write(peer.rid, None)
    return None
