"""Describes database users by the rows of the system tables."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.credentials import DEFAULT_USER
from clickhouse_byoc.contract.users import OWN_PREFIXES, SYSTEM_DATABASES, UserAccess
from clickhouse_byoc.warehouses.server import user_statements as statements

Row = Mapping[str, Any]
CUSTOM = "custom"
GROUPS = {"CREATE", "DROP"}
"""`system.grants` lists a whole group in place of its members."""
FOR_MYSQL = "double_sha1_password"
PASSWORD_METHODS = ("no_password", "plaintext_password", "sha256_password", "bcrypt_password")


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

    @property
    def is_for_mysql(self) -> bool:
        return FOR_MYSQL in self.methods

    @property
    def other_methods(self) -> str:
        """Names the methods of authentication that a new password would end."""
        return ", ".join(sorted(set(self.methods) - {*PASSWORD_METHODS, FOR_MYSQL}))


def read_users(
    rows: Callable[[str], Sequence[Row]], *, with_roles: bool = True
) -> list[DatabaseUser]:
    """`rows` runs a query. Without roles, the access is that of a user's own grants."""
    grants: dict[str, list[Row]] = {}
    roles: dict[str, list[str]] = {}
    for row in rows(statements.GRANTS):
        grants.setdefault(row["user"], []).append(row)
    for row in rows(statements.ROLES) if with_roles else ():
        roles.setdefault(row["user"], []).append(row["role"])
    return [
        describe_user(row, grants.get(row["name"], ()), roles.get(row["name"], ()))
        for row in rows(statements.USERS)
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
