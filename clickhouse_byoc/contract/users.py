"""Database users that a warehouse declares, and the controller's record of each: decision 0192."""

import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.credentials import DEFAULT_USER
from clickhouse_byoc.contract.mysql import MYSQL_USER_PREFIX
from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE
from clickhouse_byoc.contract.schemas.fields import Conversion, Field
from clickhouse_byoc.contract.schemas.parts import OBJECT_PATTERN, text
from clickhouse_byoc.contract.schemas.records import read

OWN_PREFIXES = ("_", "byoc_", "access-", "sql_console_", MYSQL_USER_PREFIX)
"""Name prefixes of the product's own users, which are neither listed nor changed."""
SYSTEM_DATABASES = ("system", "information_schema", "INFORMATION_SCHEMA", LOCAL_DATABASE)
MAX_NAME_LENGTH = 100
MAX_USERS = MAX_DATABASES = 100
PASSWORD_KEY = "password"  # noqa: S105 - a key


class UserAccess(StrEnum):
    READ_ONLY = "read-only"
    READ_WRITE = "read-write"
    SCHEMA = "schema"
    ADMIN = "admin"


@dataclass(frozen=True, kw_only=True)
class UserSpec:
    access: Annotated[UserAccess, Field("What the user may do.")]
    databases: Annotated[
        tuple[str, ...],
        Field(
            "Databases that the access covers; all if absent.",
            items=text("A database.", minLength=1, maxLength=255),
            maxItems=MAX_DATABASES,
        ),
    ] = ()
    password_secret: Annotated[
        str,
        Field(
            f"Secret with the key {PASSWORD_KEY}. If absent, a new user gets a generated one.",
            pattern=OBJECT_PATTERN,
            maxLength=253,
        ),
    ] = ""
    adopt: Annotated[
        bool, Field("Manage a user of this name that exists already. It is never dropped.")
    ] = False

    def request(self, revision: str) -> str:
        """Returns a text that changes whenever the access is to be applied."""
        return digest(self.access.value, sorted(set(self.databases)), revision)


USERS_BY_NAME = Conversion(
    Mapping[str, UserSpec],
    lambda users: tuple((name, read(UserSpec, each)) for name, each in sorted(users.items())),
)


@dataclass(frozen=True, kw_only=True)
class UserStatus:
    name: Annotated[str, Field("Name of the user.")]
    id: Annotated[str, Field("Its ID in ClickHouse. A user with another ID is left alone.")] = ""
    created: Annotated[bool, Field("Whether the controller has created it, and may drop it.")] = (
        False
    )
    access: Annotated[str, Field("Its present level, or custom; empty if it is missing.")] = ""
    databases: Annotated[tuple[str, ...], Field("Its present databases.", items="A database.")] = ()
    secret: Annotated[str, Field("Secret from which it has its password.")] = ""
    secret_version: Annotated[str, Field("Version of that Secret when it was applied.")] = ""
    applied: Annotated[str, Field("Digest of the access that was last applied.")] = ""
    examined: Annotated[str, Field("Digest of what was asked when a replica last served.")] = ""
    problem: Annotated[str, Field("Why the user is not as declared.")] = ""


def digest(*values: object) -> str:
    return hashlib.sha256(repr(values).encode()).hexdigest()[:16]


def generated_secret(warehouse: str, user: str) -> str:
    """Returns the name of the Secret for a generated password. No two users share one."""
    plain = "-".join(re.findall("[a-z0-9]+", user.lower()))
    parts = [plain] if plain == user else [plain or "x", digest(user)[:8]]
    return ".".join([warehouse, "user", *parts])


def name_problem(name: str) -> str | None:
    if not 0 < len(name) <= MAX_NAME_LENGTH or name != name.strip():
        return f"must have 1 to {MAX_NAME_LENGTH} characters, and no space at either end"
    if name.startswith(OWN_PREFIXES):
        return f"must not start with {', '.join(OWN_PREFIXES)}, as the product's own users do"
    if ":" in name:
        return "must not contain a colon, with which HTTP clients end the name"
    return None


def declared_name_problem(name: str) -> str | None:
    if name == DEFAULT_USER:
        return "is built in"
    return name_problem(name) if name.isprintable() else "must have only printable characters"
