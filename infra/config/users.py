"""Database users of a warehouse."""

from typing import Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.contract.users import (
    MAX_DATABASES,
    PASSWORD_KEY,
    SYSTEM_DATABASES,
    UserAccess,
    declared_name_problem,
)
from clickhouse_byoc.infra.config.section import Section, wrong
from clickhouse_byoc.infra.config.server_config import SecretName


def _user_name(name: str) -> str:
    if problem := declared_name_problem(name):
        raise wrong(problem, "Use a name such as reports")
    return name


def _database(name: str) -> str:
    if name in SYSTEM_DATABASES:
        raise wrong("is a system database", "Remove it. Only an admin of all databases reads these")
    return name


class UserConfig(Section):
    keeps_text = True

    name: Annotated[str, AfterValidator(_user_name)] = Field(
        description="Name of the user", examples=["reports"]
    )
    access: UserAccess = Field(
        UserAccess.READ_ONLY, description="read-write changes rows, and schema also defines tables"
    )
    databases: (
        tuple[Annotated[str, Field(min_length=1, max_length=255), AfterValidator(_database)], ...]
        | None
    ) = Field(
        None,
        min_length=1,
        max_length=MAX_DATABASES,
        description="Databases that the access covers; all if not set",
    )
    password_secret: SecretName | None = Field(
        None,
        description=f"Secret in the namespace clickhouse with the key {PASSWORD_KEY}. If not set,"
        " the password is generated in the cluster",
    )
    adopt: bool = Field(
        False, description="Manage a user of this name that exists already. It is never dropped"
    )
