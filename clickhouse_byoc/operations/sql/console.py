"""Database users for people who are known to the control plane, not to the database.

Each role is one user. Its password is derived from the operator's, so nothing has to be stored.
Deleted users are recreated.
"""

from __future__ import annotations

import hashlib
import hmac
from dataclasses import dataclass, replace
from enum import StrEnum

import httpx2

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.operations.sql.target import Target, client_for, operator_target
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE
from clickhouse_byoc.warehouses.server.statements import identifier, literal
from clickhouse_byoc.warehouses.server.users import PRIVATE_NETWORKS

AUTHENTICATION_FAILED = "516"


class ConsoleRole(StrEnum):
    READ_ONLY = "sql_console_read_only"
    ADMIN = "sql_console_admin"


SETTINGS = {
    ConsoleRole.READ_ONLY: "PROFILE 'default', readonly = 2 READONLY",
    ConsoleRole.ADMIN: "PROFILE 'default'",
}
"""With readonly = 2, a query may change other settings, but not this one."""
GRANTS = {
    ConsoleRole.READ_ONLY: "SELECT, SHOW, dictGet ON *.* TO {user}",
    ConsoleRole.ADMIN: "CURRENT GRANTS ON *.* TO {user} WITH GRANT OPTION",
}
KEEPER_TABLES = ("zookeeper", "zookeeper_log")
"""These show the secrets in definitions, which SHOW CREATE hides, and the hashes of passwords."""
KEEPER_REVOKE = "REVOKE SELECT ON system.zookeeper*"


@dataclass(frozen=True, kw_only=True)
class Console:
    """One role on one replica of a service."""

    role: ConsoleRole
    target: Target
    operator: Target

    def connect(self, cluster: Cluster) -> httpx2.Client:
        """Returns a client for `target`, after making sure that its user exists."""
        client = client_for(cluster, self.target)
        try:
            if not self.is_known(client):
                for statement in statements(self.role, self.target.password):
                    send(client, self.operator, statement)
        except BaseException:
            client.close()
            raise
        return client

    def is_known(self, client: httpx2.Client) -> bool:
        """A reader that an earlier release has created lacks the REVOKE, and is replaced."""
        is_reader = self.target.user == ConsoleRole.READ_ONLY
        unlogged = replace(self.target, base=f"{self.target.base}?log_queries=0")
        answer = post(client, unlogged, "SHOW GRANTS" if is_reader else "SELECT 1")
        if answer.headers.get(EXCEPTION_CODE) == AUTHENTICATION_FAILED:
            return False
        check(answer)
        return not is_reader or KEEPER_REVOKE in answer.text


def find_console(cluster: Cluster, view: ServiceView, role: ConsoleRole) -> Console:
    """Raises OperationError if no replica can answer. A sleeping service wakes."""
    operator = operator_target(cluster, view)
    password = derived(operator.password, role)
    own = replace(operator, user=role.value, password=password)
    return Console(role=role, target=own, operator=operator)


def derived(secret: str, role: ConsoleRole) -> str:
    return hmac.new(secret.encode(), role.encode(), hashlib.sha256).hexdigest()


def statements(role: ConsoleRole, password: str) -> list[str]:
    user = identifier(role)
    hashed = hashlib.sha256(password.encode()).hexdigest()
    hosts = ", ".join(literal(each) for each in PRIVATE_NETWORKS)
    return [
        f"CREATE USER OR REPLACE {user} IDENTIFIED WITH sha256_hash BY {literal(hashed)}"
        f" HOST IP {hosts} SETTINGS {SETTINGS[role]}",
        "GRANT " + GRANTS[role].format(user=user),
        *(hide_keeper(user) if role is ConsoleRole.READ_ONLY else ()),
    ]


def hide_keeper(user: str) -> list[str]:
    """With `systemTables: everyone`, the server ignores the REVOKE, but not the row policy."""
    tables = ", ".join(f"system.{each}" for each in KEEPER_TABLES)
    return [
        f"CREATE ROW POLICY OR REPLACE {user} ON {tables} USING 0 AS RESTRICTIVE TO {user}",
        f"{KEEPER_REVOKE} FROM {user}",
    ]


def send(client: httpx2.Client, target: Target, statement: str) -> None:
    check(post(client, target, statement))


def post(client: httpx2.Client, target: Target, statement: str) -> httpx2.Response:
    return client.post(target.base, headers=target.headers(), content=statement.encode())


def check(answer: httpx2.Response) -> None:
    if not answer.is_success:
        text = answer.text.strip() or answer.reason_phrase
        raise OperationError(f"The service refuses a statement: {text}")
