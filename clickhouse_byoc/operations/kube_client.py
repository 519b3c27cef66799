"""The connection of operations to an API server.

Operations exchange plain documents, so they do without lightkube, which is slow to import.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

import httpx2

from clickhouse_byoc.common.kubeconfig.access import ApiAccess
from clickhouse_byoc.common.kubeconfig.context import Context
from clickhouse_byoc.common.kubeconfig.lightkube_clients import context_of
from clickhouse_byoc.common.kubeconfig.transport import TIMEOUT, http_client

if TYPE_CHECKING:
    from lightkube import Client


@dataclass(frozen=True, kw_only=True)
class Connection:
    access: ApiAccess
    requests: httpx2.Client
    """Shared by all short requests."""
    dry_run: bool = False

    @property
    def context(self) -> Context:
        return self.access.context

    def new_client(self, timeout: httpx2.Timeout = TIMEOUT) -> httpx2.Client:
        return http_client(self.access, timeout)


def connection_to(context: Context, environment: Mapping[str, str] | None = None) -> Connection:
    access = ApiAccess(context, os.environ if environment is None else dict(environment))
    return Connection(access=access, requests=http_client(access))


def connection_of(client: Client) -> Connection:
    """Uses the client's kubeconfig and namespace, but none of its other options."""
    return connection_to(context_of(client.config, client.namespace))
