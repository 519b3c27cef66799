"""Users' own server configuration of a warehouse or a service."""

from collections.abc import Iterator
from typing import Annotated

from pydantic import AfterValidator, BeforeValidator, Field

from clickhouse_byoc.contract.schemas.parts import OBJECT_PATTERN
from clickhouse_byoc.contract.server_config import (
    DESCRIPTIONS,
    FILES_SECRET,
    Group,
    ServerConfig,
    server_config_from,
)
from clickhouse_byoc.infra.config.section import Finding, Secret, Section, pattern_validator, wrong
from clickhouse_byoc.warehouses.server.config_problems import config_problems

SecretName = Annotated[
    str,
    Field(max_length=253),
    AfterValidator(
        pattern_validator(
            OBJECT_PATTERN, "is not a valid Secret name", "Use a name such as main-tls"
        )
    ),
]


def _single_value(value: object) -> object:
    if isinstance(value, Secret):
        raise wrong("would be stored in plain text", "Put it into a Secret, and use secretSettings")
    if not isinstance(value, str | int | float):
        raise wrong("is not a single value", "Join nested names with dots, as in kafka.debug")
    return value


Values = dict[str, Annotated[str | int | float | bool, BeforeValidator(_single_value)]]


def _describe(group: Group) -> str:
    return DESCRIPTIONS[group].removesuffix(".")


class OwnServerConfig(Section):
    settings: Values = Field({}, description=_describe(Group.SETTINGS))
    secret_settings: dict[str, str] = Field({}, description=_describe(Group.SECRET_SETTINGS))
    merge_tree: Values = Field({}, description=_describe(Group.MERGE_TREE))
    macros: Values = Field({}, description=_describe(Group.MACROS))
    files_secret: SecretName | None = Field(None, description=FILES_SECRET.removesuffix("."))


def as_requested(own: OwnServerConfig | None) -> ServerConfig:
    return server_config_from(own.model_dump(by_alias=True) if own else None)


def check_server_config(
    own: OwnServerConfig | None, path: tuple[str | int, ...], warehouse: ServerConfig | None = None
) -> Iterator[Finding]:
    """`path` is that of the warehouse or service."""
    for problem in config_problems(as_requested(own), warehouse):
        place = (*path, "serverConfig", problem.group.value, problem.name)
        yield Finding(
            place, problem.wrong, problem.right, ((*path, "serverConfig", "filesSecret"),)
        )
