"""Clients of lightkube that send their requests through `ApiTransport`."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.common.kubeconfig.access import ApiAccess
from clickhouse_byoc.common.kubeconfig.context import Context, current_context
from clickhouse_byoc.common.kubeconfig.files import with_absolute_paths
from clickhouse_byoc.common.kubeconfig.transport import ApiTransport

if TYPE_CHECKING:  # lightkube is slow to import, and most commands do without it
    from lightkube import Client, SingleConfig


def client_of_pod() -> Client:
    """Uses the pod's service account, or $KUBECONFIG outside of a cluster."""
    from lightkube import Client, KubeConfig

    config: Any = KubeConfig.from_env().get()
    return Client(config=config, transport=ApiTransport(access_of(config)))


def access_of(config: SingleConfig) -> ApiAccess:
    return ApiAccess(context_of(config, config.namespace), os.environ)


def lightkube_client(
    access: ApiAccess,
    *,
    headers: Sequence[tuple[str, str]] = (),
    field_manager: str | None = None,
    dry_run: bool = False,
) -> Client:
    """lightkube gets only the address. TLS, proxy and credentials are in the transport."""
    from lightkube import Client, KubeConfig

    context = access.context
    return Client(
        config=KubeConfig.from_dict(kubeconfig({"server": context.server}, {}, context.namespace)),
        field_manager=field_manager,
        dry_run=dry_run,
        transport=ApiTransport(access, headers),
    )


def context_of(config: SingleConfig, namespace: str) -> Context:
    from msgspec import to_builtins

    section = {"server": config.cluster.server, **to_builtins(config.cluster)}
    document = kubeconfig(section, to_builtins(config.user) or {}, namespace)
    if config.fname:
        document = with_absolute_paths(document, Path(config.fname).absolute().parent)
    return current_context(document)


def kubeconfig(cluster: dict[str, Any], user: dict[str, Any], namespace: str) -> dict[str, Any]:
    context = {"cluster": "own", "user": "own", "namespace": namespace}
    return {
        "clusters": [{"name": "own", "cluster": cluster}],
        "users": [{"name": "own", "user": user}],
        "contexts": [{"name": "own", "context": context}],
        "current-context": "own",
    }
