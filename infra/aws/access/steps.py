"""The steps in an account that reduce or restore the operator's access."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from clickhouse_byoc.errors import InvalidRequestError, OperationError
from clickhouse_byoc.infra.access.values import Level, Step
from clickhouse_byoc.infra.aws.access.changes import (
    RoleChange,
    apply,
    decide,
    read_access_state,
    targets,
)
from clickhouse_byoc.infra.aws.access.cluster_roles import entrances
from clickhouse_byoc.infra.aws.clients import clients
from clickhouse_byoc.infra.aws.scope import scope
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.environment import Environment


def access_steps(
    config: AwsStackConfig, level: Level, environment: Environment
) -> tuple[Step, ...]:
    client = clients(config.region, environment)
    of = scope(config)
    wanted = targets(of, level, entrances(config))
    with explain_errors():
        account = client("sts").get_caller_identity()["Account"]
        if account != config.account:
            raise InvalidRequestError(
                f"These credentials are for account {account},"
                f" but the stack is in {config.account}."
            )
        services = {service: client(service) for service in ("iam", "eks")}
        changes = list(decide(wanted, read_access_state(services, wanted, of), of))
    return tuple(step(services, change) for change in changes)


def step(services: dict[str, Any], change: RoleChange) -> Step:
    def make() -> None:
        with explain_errors():
            apply(services, change)

    return Step(text=change.text, make=make)


@contextmanager
def explain_errors() -> Iterator[None]:
    from botocore.exceptions import BotoCoreError, ClientError

    try:
        yield
    except ClientError as error:
        code = error.response["Error"]["Code"]
        raise OperationError(
            f"AWS refused {error.operation_name}: {code}.",
            "Use credentials of the account's owner.",
        ) from error
    except BotoCoreError as error:
        raise OperationError(
            f"AWS did not answer: {' '.join(str(error).split())}",
            "Log in again, or set AWS_PROFILE.",
        ) from error
