"""Database users of sessions. Users belong to the whole warehouse, so one replica is enough."""

from collections.abc import Iterable
from datetime import datetime

from clickhouse_byoc.access import statements
from clickhouse_byoc.access.session import sql_user
from clickhouse_byoc.contract.system_tables import SystemTable
from clickhouse_byoc.controller.access_interfaces import Session
from clickhouse_byoc.controller.clickhouse.sql_client import Sql
from clickhouse_byoc.controller.cluster import Login, Peer


class SqlAccess:
    def __init__(self, sql: Sql) -> None:
        self.sql = sql

    def admit(
        self,
        login: Login,
        peer: Peer,
        user: Login,
        until: datetime,
        tables: Iterable[SystemTable],
    ) -> None:
        create = statements.create_user(user.user, user.password, until)
        for statement in (create, statements.grant(user.user, tables)):
            self.sql.run(login, peer.address, statement)

    def sees_query_texts(self, user: Login, peer: Peer) -> bool:
        rows = self.sql.rows(user, peer.address, statements.QUERY_TEXTS)
        return any(value for row in rows for value in row.values())

    def remove(self, login: Login, peer: Peer, session: Session) -> None:
        self.sql.run(login, peer.address, statements.drop_user(sql_user(session.name)))
