"""HTTP clients for the API server in a kubeconfig.

Operations exchange plain documents, so they do without lightkube. Importing it takes longer than
everything else that a command like `byoc sql` does.
"""

from __future__ import annotations

import base64
import ssl
import tempfile
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

import httpx

from clickhouse_byoc.operations.kube_auth import KubeconfigError, authentication

if TYPE_CHECKING:
    from lightkube import Client

TIMEOUT = httpx.Timeout(10, connect=5)
AUTHORITY, CERTIFICATE, KEY = "certificate-authority", "client-certificate", "client-key"


@dataclass(frozen=True, kw_only=True)
class Context:
    """The sections of a kubeconfig that its current context selects."""

    cluster: Mapping[str, Any]
    user: Mapping[str, Any] = field(repr=False)
    namespace: str
    file: Path | None

    @property
    def server(self) -> str:
        return str(self.cluster["server"])

    def pem(self, section: Mapping[str, Any], name: str) -> bytes | None:
        """The content of the field `NAME-data`, or of the file in the field `NAME`."""
        if data := section.get(f"{name}-data"):
            return base64.b64decode(data)
        if not section.get(name):
            return None
        path = Path(section[name])
        if self.file is None and not path.is_absolute():
            raise KubeconfigError(f"{name} is the relative path {path}, but there is no folder.")
        try:
            return (self.file.parent / path if self.file else path).read_bytes()
        except OSError as error:
            raise KubeconfigError(f"{name} {path}: {error.strerror}.") from error


@dataclass(frozen=True, kw_only=True)
class Connection:
    context: Context
    tls: ssl.SSLContext
    auth: httpx.Auth
    requests: httpx.Client
    """Shared by all short requests."""
    dry_run: bool = False

    def new_client(self, timeout: httpx.Timeout = TIMEOUT) -> httpx.Client:
        return http_client(self.context, self.tls, self.auth, timeout)


def connection_to(context: Context, environment: Mapping[str, str] | None = None) -> Connection:
    tls, auth = tls_context(context), authentication(context.user, environment)
    requests = http_client(context, tls, auth, TIMEOUT)
    return Connection(context=context, tls=tls, auth=auth, requests=requests)


def http_client(
    context: Context, tls: ssl.SSLContext, auth: httpx.Auth, timeout: httpx.Timeout
) -> httpx.Client:
    return httpx.Client(base_url=context.server, verify=tls, auth=auth, timeout=timeout)


def tls_context(context: Context) -> ssl.SSLContext:
    """From Python 3.13 on, certificates must have extensions that those of many clusters lack.
    kubectl accepts them, and so does this. The chain and the host name are still verified."""
    with ExitStack() as files:

        def file_with(content: bytes) -> str:
            file = files.enter_context(tempfile.NamedTemporaryFile(buffering=0))
            file.write(content)
            return file.name

        if (authority := context.pem(context.cluster, AUTHORITY)) is not None:
            tls = ssl.create_default_context(cafile=file_with(authority))
        else:
            insecure = context.cluster.get("insecure-skip-tls-verify")
            tls = httpx.create_ssl_context(verify=not insecure)
        if certificate := context.pem(context.user, CERTIFICATE):
            key = context.pem(context.user, KEY)
            tls.load_cert_chain(file_with(certificate), file_with(key) if key else None)
    tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return tls


def connection_of(client: Client) -> Connection:
    """Requests keep the client's own options, such as a proxy, which lightkube does not expose."""
    config: Any = client.config
    inner = client._client
    context = Context(
        cluster={"server": config.cluster.server, **config.cluster.to_dict()},
        user=config.user.to_dict() if config.user else {},
        namespace=client.namespace,
        file=config.fname,
    )
    return Connection(
        context=context,
        tls=tls_context(context),
        auth=authentication(context.user, None),
        requests=inner._client,
        dry_run=inner._dry_run,
    )


def lightkube_client(connection: Connection, field_manager: str) -> Client:
    """Sends its requests through the connection, and so with the same identity."""
    from lightkube import Client, KubeConfig

    context = connection.context
    current = {"cluster": "own", "user": "own", "namespace": context.namespace}
    document = {
        "clusters": [{"name": "own", "cluster": context.cluster}],
        "users": [{"name": "own", "user": context.user}],
        "contexts": [{"name": "own", "context": current}],
        "current-context": "own",
    }
    config = KubeConfig.from_dict(document, fname=context.file)
    client = Client(config=config, field_manager=field_manager, dry_run=connection.dry_run)
    client._client._client = connection.requests
    return client
