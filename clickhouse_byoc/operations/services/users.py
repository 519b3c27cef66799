"""The database users of a warehouse. ClickHouse is their only store."""

from __future__ import annotations

import base64
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass

import httpx2

from clickhouse_byoc.contract.credentials import password_in
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.contract.users import (
    MAX_NAME_LENGTH,
    PASSWORD_KEY,
    SYSTEM_DATABASES,
    UserAccess,
    generated_secret,
    name_problem,
)
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of
from clickhouse_byoc.errors import (
    AlreadyExistsError,
    InvalidRequestError,
    NotFoundError,
    OperationError,
)
from clickhouse_byoc.operations.cluster import SECRET, WAREHOUSE, Cluster
from clickhouse_byoc.operations.existing_objects import suggest_names
from clickhouse_byoc.operations.plain_text import control_character_problem
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.operations.sql.operator import OperatorSession, as_operator, require_awake
from clickhouse_byoc.warehouses.server import user_statements as statements
from clickhouse_byoc.warehouses.server.declared_users import password_manifest
from clickhouse_byoc.warehouses.server.user_listing import DatabaseUser, read_users


@dataclass(frozen=True, kw_only=True)
class Users:
    cluster: Cluster
    view: ServiceView

    def all(self) -> list[DatabaseUser]:
        require_awake(self.view, "its users")
        with as_operator(self.cluster, self.view) as session:
            return read_users(session.rows)

    def create(
        self, name: str, access: UserAccess, databases: Sequence[str] = ()
    ) -> tuple[DatabaseUser, str]:
        """Returns the user and its password, which is stored nowhere."""
        check_name(name)
        password = statements.new_password()
        with as_operator(self.cluster, self.view) as session:
            check_databases(databases, [row["name"] for row in session.rows(statements.DATABASES)])
            if any(each.name == name for each in read_users(session.rows)):
                raise AlreadyExistsError(f"name: The user {name!r} already exists.")
            session.run(statements.create_user(name, password))
            try:
                for statement in statements.grant_access(name, access, databases):
                    session.run(statement)
                return find_user(session, name), password
            except BaseException:  # nobody knows its password
                with suppress(OperationError, httpx2.HTTPError):  # nobody can log in as it
                    session.run(statements.drop_user(name))
                raise

    def rotate_password(self, name: str) -> tuple[DatabaseUser, str]:
        """The old password stops working at once."""
        password = statements.new_password()
        with as_operator(self.cluster, self.view) as session:
            user = self.changeable(session, name)
            if others := user.other_methods:
                raise OperationError(
                    f"{user.name} also logs in with {others}, which would end.",
                    "Change it with ALTER USER.",
                )
            self.store_password(user.name, password)
            session.run(statements.set_password(user.name, password, for_mysql=user.is_for_mysql))
        return user, password

    def drop(self, name: str) -> DatabaseUser:
        with as_operator(self.cluster, self.view) as session:
            user = self.changeable(session, name)
            session.run(statements.drop_user(user.name))
        return user

    def stored_password(self, name: str) -> str:
        """Returns the password of a declared user from its Secret. It wakes no service."""
        warehouse, secret = self.find_secret(name)
        found = self.cluster.find(SECRET, secret, warehouse.namespace) if secret else None
        if not (text := ((found or {}).get("data") or {}).get(PASSWORD_KEY)):
            raise NotFoundError(
                f"No Secret has the password of {name!r}.",
                "Only a declared user has one, once it is applied: docs/users.md#users-as-code.",
            )
        return password_in({PASSWORD_KEY: base64.b64decode(text).decode()}, PASSWORD_KEY)

    def store_password(self, name: str, password: str) -> None:
        """Keeps the generated Secret of a declared user current."""
        warehouse, secret = self.find_secret(name)
        if not secret:
            return
        if secret != generated_secret(warehouse.name, name):
            raise OperationError(
                f"The password of {name} follows the Secret {secret}.", "Change it there."
            )
        manifest = password_manifest(warehouse, name, password)
        if self.cluster.find(SECRET, secret, warehouse.namespace):
            self.cluster.patch(SECRET, secret, warehouse.namespace, {"data": manifest["data"]})
        else:
            self.cluster.create(SECRET, manifest)

    def find_secret(self, name: str) -> tuple[Warehouse, str]:
        """Returns the warehouse, and the name of the user's Secret if it has one."""
        document = self.cluster.get(WAREHOUSE, self.view.warehouse, self.view.namespace)
        secrets = {each.name: each.secret for each in warehouse_status_of(document).users}
        return requested_warehouse(document), secrets.get(name, "")

    def changeable(self, session: OperatorSession, name: str) -> DatabaseUser:
        user = find_user(session, name)
        if user.is_built_in:
            remedy = f"`byoc warehouse rotate-password {self.view.warehouse}` changes its password."
            raise OperationError(f"The user {user.name} is built in.", remedy)
        return user


def check_name(name: str) -> None:
    if problem := name_problem(name) or control_character_problem(name):
        raise InvalidRequestError(f"name: {name[:MAX_NAME_LENGTH]!r} {problem}.")


def check_databases(wanted: Sequence[str], existing: Sequence[str]) -> None:
    known = [name for name in existing if name not in SYSTEM_DATABASES]
    for name in wanted:
        if name not in known:
            raise InvalidRequestError(
                f"databases: There is no database {name!r}.", suggest_names(name, known)
            )


def find_user(session: OperatorSession, name: str) -> DatabaseUser:
    """Finds the user by name or by id."""
    users = read_users(session.rows)
    found = {each.id: each for each in users} | {each.name: each for each in users}
    if name not in found:
        remedy = suggest_names(name, [each.name for each in users])
        raise NotFoundError(f"There is no database user {name!r}.", remedy)
    return found[name]
