"""Reads JSON blobs from a container."""

from collections.abc import Callable, Iterator
from typing import Any

from clickhouse_byoc.clouds.azure.container import Container
from clickhouse_byoc.clouds.azure.identity import STORAGE_SCOPE, Credential
from clickhouse_byoc.clouds.azure.rest import STORAGE_VERSION, Api
from clickhouse_byoc.infra.environment import Environment


def document_reader(
    bucket: str, region: str, environment: Environment
) -> Callable[[str], Iterator[Any]]:
    api = Api(
        token=Credential(STORAGE_SCOPE, environment=environment),
        headers={"x-ms-version": STORAGE_VERSION},
        environment=environment,
    )
    container = Container(bucket, api)
    return lambda prefix: (container.call("GET", b.key).json() for b in container.listing(prefix))
