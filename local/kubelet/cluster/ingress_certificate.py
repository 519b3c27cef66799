"""The certificate that the local stack names as `tlsSecret`, from the local authority."""

from __future__ import annotations

import asyncio
import base64
import logging
from pathlib import Path

from clickhouse_byoc.contract.ingress import AUTHORITY, AUTHORITY_KEY
from clickhouse_byoc.local.kubelet.cluster.client import Client
from clickhouse_byoc.local.kubelet.cluster.objects import Json
from clickhouse_byoc.local.kubelet.cluster.reflector import Change, Reflector
from clickhouse_byoc.local.kubelet.errors import ApiError, ApiUnreachableError

log = logging.getLogger(__name__)
NAMESPACE, SECRET = "byoc-ingress", "ingress-tls"
APPLY = "application/apply-patch+yaml"
MANAGER = "fieldManager=byoc-local"
RETRY_S = 1.0


class IngressCertificate:
    """Writes the Secret and publishes the authority whenever the ingress's namespace appears."""

    def __init__(self, client: Client, folder: Path) -> None:
        """`folder` has ingress.crt, ingress.key and ca.crt."""
        self.namespaces = Reflector(client, "/api/v1/namespaces", self._namespace_changed)
        self._client = client
        self._folder = folder
        self._appeared = asyncio.Event()

    def _namespace_changed(self, change: Change) -> None:
        if change.new and change.new["metadata"]["name"] == NAMESPACE and not change.old:
            self._appeared.set()

    async def run(self) -> None:
        while True:
            await self._appeared.wait()
            self._appeared.clear()
            try:
                path = f"/api/v1/namespaces/{NAMESPACE}/secrets/{SECRET}?{MANAGER}"
                await self._client.patch(path, secret(self._folder), APPLY)
                path = f"/api/v1/namespaces/{NAMESPACE}/configmaps/{AUTHORITY}?{MANAGER}"
                await self._client.patch(path, authority(self._folder), APPLY)
            except FileNotFoundError:
                log.warning("no certificate for the ingress: this local cloud is older than it")
            except (ApiError, ApiUnreachableError) as error:
                if isinstance(error, ApiError) and error.is_conflict:
                    continue  # cert-manager has replaced it
                log.warning("certificate of the ingress: %s", error)
                await asyncio.sleep(RETRY_S)
                self._appeared.set()


def secret(folder: Path) -> Json:
    files = {"tls.crt": "ingress.crt", "tls.key": "ingress.key"}
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "type": "kubernetes.io/tls",
        "metadata": {"name": SECRET, "namespace": NAMESPACE},
        "data": {
            key: base64.b64encode((folder / file).read_bytes()).decode()
            for key, file in files.items()
        },
    }


def authority(folder: Path) -> Json:
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": AUTHORITY, "namespace": NAMESPACE},
        "data": {AUTHORITY_KEY: (folder / "ca.crt").read_text()},
    }
