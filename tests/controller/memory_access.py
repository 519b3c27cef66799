"""Database users of sessions, in memory."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from datetime import datetime

from clickhouse_byoc.access.session import sql_user
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.system_tables import SystemTable
from clickhouse_byoc.controller.access_interfaces import AccessTools, Session
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.kubernetes.access import KubeAccess
from clickhouse_byoc.controller.kubernetes.client import KubeClient


@dataclass
class MemoryAccessSql:
    users: dict[str, tuple[str, datetime, frozenset[str]]] = field(default_factory=dict)
    """Password, end and tables by name."""
    too_open: bool = False
    away: bool = False

    def admit(
        self,
        login: Login,
        peer: Peer,
        user: Login,
        until: datetime,
        tables: Iterable[SystemTable],
    ) -> None:
        self.answer()
        names = frozenset(table.name for table in tables)
        self.users[user.user] = (user.password, until, names)

    def sees_query_texts(self, user: Login, peer: Peer) -> bool:
        self.answer()
        assert self.users[user.user][0] == user.password
        return self.too_open

    def remove(self, login: Login, peer: Peer, session: Session) -> None:
        self.answer()
        self.users.pop(sql_user(session.name), None)

    def answer(self) -> None:
        if self.away:
            raise ClusterError("the replica does not respond")


def access_tools(
    kube: KubeClient,
    clock: Callable[[], datetime],
    sql: MemoryAccessSql | None = None,
    *,
    tailnet: bool = False,
) -> AccessTools:
    return AccessTools(
        objects=KubeAccess(kube, clock=clock, tailnet=tailnet), sql=sql or MemoryAccessSql()
    )
