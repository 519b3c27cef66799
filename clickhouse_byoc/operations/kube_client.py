"""The connection of operations to an API server.

Operations exchange plain documents, so they do without lightkube, which is slow to import.
"""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

import httpx

from clickhouse_byoc.common.kubeconfig.access import ApiAccess
from clickhouse_byoc.common.kubeconfig.context import Context, current_context
from clickhouse_byoc.common.kubeconfig.files import with_absolute_paths
from clickhouse_byoc.common.kubeconfig.transport import TIMEOUT, ApiTransport, http_client

if TYPE_CHECKING:
    from lightkube import Client


@dataclass(frozen=True, kw_only=True)
class Connection:
    access: ApiAccess
    requests: httpx.Client
    """Shared by all short requests."""
    dry_run: bool = False

    @property
    def context(self) -> Context:
        return self.access.context

    def new_client(self, timeout: httpx.Timeout = TIMEOUT) -> httpx.Client:
        return http_client(self.access, timeout)


def connection_to(context: Context, environment: Mapping[str, str] | None = None) -> Connection:
    access = ApiAccess(context, os.environ if environment is None else dict(environment))
    return Connection(access=access, requests=http_client(access))


def connection_of(client: Client) -> Connection:
    """Uses the client's kubeconfig and namespace, but none of its other options."""
    config: Any = client.config
    cluster = {"server": config.cluster.server, **config.cluster.to_dict()}
    document = kubeconfig(cluster, config.user.to_dict() if config.user else {}, client.namespace)
    if config.fname:
        document = with_absolute_paths(document, Path(config.fname).absolute().parent)
    return connection_to(current_context(document))


def lightkube_client(
    connection: Connection, field_manager: str, headers: Sequence[tuple[str, str]]
) -> Client:
    """lightkube gets only the address. TLS, proxy and credentials are in the transport."""
    from lightkube import Client, KubeConfig

    context = connection.context
    return Client(
        config=KubeConfig.from_dict(kubeconfig({"server": context.server}, {}, context.namespace)),
        field_manager=field_manager,
        dry_run=connection.dry_run,
        transport=ApiTransport(connection.access, headers),
    )


def kubeconfig(cluster: dict[str, Any], user: dict[str, Any], namespace: str) -> dict[str, Any]:
    context = {"cluster": "own", "user": "own", "namespace": namespace}
    return {
        "clusters": [{"name": "own", "cluster": cluster}],
        "users": [{"name": "own", "user": user}],
        "contexts": [{"name": "own", "context": context}],
        "current-context": "own",
    }
