"""The database users of a warehouse. ClickHouse is their only store."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import httpx

from clickhouse_byoc.contract.credentials import DEFAULT_USER
from clickhouse_byoc.contract.mysql import MYSQL_USER_PREFIX
from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE
from clickhouse_byoc.errors import (
    AlreadyExistsError,
    InvalidRequestError,
    NotFoundError,
    OperationError,
)
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.existing_objects import suggest_names
from clickhouse_byoc.operations.plain_text import control_character_problem
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.operations.sql.operator import OperatorSession, as_operator, require_awake
from clickhouse_byoc.warehouses.server import user_statements as statements
from clickhouse_byoc.warehouses.server.credentials import random_password
from clickhouse_byoc.warehouses.server.user_statements import UserAccess

Row = Mapping[str, Any]
OWN_PREFIXES = ("_", "byoc_", "access-", "sql_console_", MYSQL_USER_PREFIX)
"""Name prefixes of the product's own users, which are neither listed nor changed."""
MAX_NAME_LENGTH = 100
CUSTOM = "custom"
GROUPS = {"CREATE", "DROP"}
"""`system.grants` lists a whole group in place of its members."""
FOR_MYSQL = "double_sha1_password"
PASSWORD_METHODS = ("no_password", "plaintext_password", "sha256_password", "bcrypt_password")
SYSTEM_DATABASES = ("system", "information_schema", "INFORMATION_SCHEMA", LOCAL_DATABASE)


@dataclass(frozen=True, kw_only=True)
class DatabaseUser:
    name: str
    id: str
    access: str
    """One of UserAccess, or `custom`."""
    databases: tuple[str, ...]
    """The databases on which the user has grants; empty means all."""
    roles: tuple[str, ...]
    is_built_in: bool
    """Defined in a file of the servers, so that SQL cannot change it."""
    methods: tuple[str, ...]
    """The authentication methods."""


@dataclass(frozen=True, kw_only=True)
class Users:
    cluster: Cluster
    view: ServiceView

    def all(self) -> list[DatabaseUser]:
        require_awake(self.view, "its users")
        with as_operator(self.cluster, self.view) as session:
            return read_users(session)

    def create(
        self, name: str, access: UserAccess, databases: Sequence[str] = ()
    ) -> tuple[DatabaseUser, str]:
        """Returns the user and its password, which is stored nowhere."""
        check_name(name)
        password = new_password()
        with as_operator(self.cluster, self.view) as session:
            check_databases(databases, [row["name"] for row in session.rows(statements.DATABASES)])
            if any(each.name == name for each in read_users(session)):
                raise AlreadyExistsError(f"name: The user {name!r} already exists.")
            session.run(statements.create_user(name, password))
            try:
                for statement in statements.grant_access(name, access, databases):
                    session.run(statement)
                return find_user(session, name), password
            except BaseException:  # nobody knows its password
                with suppress(OperationError, httpx.HTTPError):  # nobody can log in as it
                    session.run(statements.drop_user(name))
                raise

    def rotate_password(self, name: str) -> tuple[DatabaseUser, str]:
        """The old password stops working at once."""
        password = new_password()
        with as_operator(self.cluster, self.view) as session:
            user = self.changeable(session, name)
            if others := set(user.methods) - {*PASSWORD_METHODS, FOR_MYSQL}:
                raise OperationError(
                    f"{user.name} also logs in with {', '.join(sorted(others))}, which would end.",
                    "Change it with ALTER USER.",
                )
            for_mysql = FOR_MYSQL in user.methods
            session.run(statements.set_password(user.name, password, for_mysql=for_mysql))
        return user, password

    def drop(self, name: str) -> DatabaseUser:
        with as_operator(self.cluster, self.view) as session:
            user = self.changeable(session, name)
            session.run(statements.drop_user(user.name))
        return user

    def changeable(self, session: OperatorSession, name: str) -> DatabaseUser:
        user = find_user(session, name)
        if user.is_built_in:
            remedy = f"`byoc warehouse rotate-password {self.view.warehouse}` changes its password."
            raise OperationError(f"The user {user.name} is built in.", remedy)
        return user


def new_password() -> str:
    """Some tools take a leading hyphen for an option."""
    return random_password().replace("-", "x")


def check_name(name: str) -> None:
    problem = control_character_problem(name)
    if not 0 < len(name) <= MAX_NAME_LENGTH or name != name.strip():
        problem = f"must have 1 to {MAX_NAME_LENGTH} characters, and no space at either end"
    elif name.startswith(OWN_PREFIXES):
        problem = f"must not start with {', '.join(OWN_PREFIXES)}, as the product's own users do"
    elif ":" in name:
        problem = "must not contain a colon, with which HTTP clients end the name"
    if problem:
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
    users = read_users(session)
    found = {each.id: each for each in users} | {each.name: each for each in users}
    if name not in found:
        remedy = suggest_names(name, [each.name for each in users])
        raise NotFoundError(f"There is no database user {name!r}.", remedy)
    return found[name]


def read_users(session: OperatorSession) -> list[DatabaseUser]:
    grants: dict[str, list[Row]] = {}
    roles: dict[str, list[str]] = {}
    for row in session.rows(statements.GRANTS):
        grants.setdefault(row["user"], []).append(row)
    for row in session.rows(statements.ROLES):
        roles.setdefault(row["user"], []).append(row["role"])
    return [
        describe_user(row, grants.get(row["name"], ()), roles.get(row["name"], ()))
        for row in session.rows(statements.USERS)
        if not row["name"].startswith(OWN_PREFIXES)
    ]


def describe_user(user: Row, grants: Sequence[Row], roles: Sequence[str]) -> DatabaseUser:
    own = [
        each
        for each in grants
        if each["database"] not in SYSTEM_DATABASES
        and each["privilege"] != "CREATE TEMPORARY TABLE"
    ]
    places = {each["database"] for each in own if not each["is_revoked"]}
    is_default = user["name"] == DEFAULT_USER
    return DatabaseUser(
        name=user["name"],
        id=user["id"],
        access=UserAccess.ADMIN if is_default else CUSTOM if roles else access_of(own),
        databases=() if None in places else tuple(sorted(places)),
        roles=tuple(roles),
        is_built_in=is_default,
        methods=tuple(user["methods"]),
    )


def access_of(grants: Sequence[Row]) -> str:
    """The level that describes the grants on each of their databases, or else `custom`."""
    levels = set()
    of_level = {level: set(text.split(", ")) for level, text in statements.PRIVILEGES.items()}
    for place in {each["database"] for each in grants}:
        here = [each for each in grants if each["database"] == place]
        names = {each["privilege"] for each in here}
        passed_on = {each["privilege"] for each in here if each["grant_option"]}
        if any(each["table"] or each["is_revoked"] for each in here):
            levels.add(CUSTOM)
        elif "ALL" in passed_on or {"SELECT", "INSERT", "TRUNCATE", "BACKUP"} <= passed_on:
            levels.add(UserAccess.ADMIN)
        elif "SELECT" in names and names <= of_level[UserAccess.READ_ONLY]:
            levels.add(UserAccess.READ_ONLY)
        elif {"SELECT", "INSERT"} <= names and names <= of_level[UserAccess.READ_WRITE]:
            levels.add(UserAccess.READ_WRITE)
        elif {"SELECT", "INSERT"} <= names and names - GROUPS <= of_level[UserAccess.SCHEMA]:
            levels.add(UserAccess.SCHEMA)
        else:
            levels.add(CUSTOM)
    return str(levels.pop()) if len(levels) == 1 else CUSTOM
