"""Repositories in Amazon ECR, which must exist before an image can be pushed."""

from __future__ import annotations

import re
from typing import Any

from clickhouse_byoc.infra.aws.clients import clients
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.images.manifest import ImageError
from clickhouse_byoc.infra.images.reference import Reference

HOST = re.compile(r"(\d{12})\.dkr[.-]ecr(?:-fips)?\.([a-z0-9-]+)\.(amazonaws\.com(\.cn)?|on\.aws)")


def token(region: str, environment: Environment) -> str:
    """A registry login with the AWS credentials of the environment."""
    from botocore.exceptions import BotoCoreError, ClientError

    try:
        answer = clients(region, environment)("ecr").get_authorization_token()
    except (BotoCoreError, ClientError) as error:
        raise ImageError(
            f"cannot log in to ECR in {region}: {' '.join(str(error).split())}"
        ) from error
    return str(answer["authorizationData"][0]["authorizationToken"])


def ensure_repository(reference: Reference, environment: Environment) -> None:
    """Does nothing for other registries, which create repositories automatically."""
    found = HOST.fullmatch(reference.registry)
    if found is None:
        return
    from botocore.exceptions import BotoCoreError, ClientError

    client = clients(found[2], environment)("ecr")
    try:
        create(client, account=found[1], name=reference.repository)
    except ClientError as error:
        code, operation = error.response["Error"]["Code"], error.operation_name
        raise ImageError(f"{reference.registry}: {operation} was refused: {code}") from error
    except BotoCoreError as error:
        raise ImageError(f"{reference.registry}: {error}") from error


def create(client: Any, *, account: str, name: str) -> None:
    try:
        client.describe_repositories(registryId=account, repositoryNames=[name])
    except client.exceptions.RepositoryNotFoundException:
        client.create_repository(
            registryId=account,
            repositoryName=name,
            imageTagMutability="IMMUTABLE",
            imageScanningConfiguration={"scanOnPush": True},
        )
