"""Creates a client for the API server in a kubeconfig."""

from __future__ import annotations

import ssl
from typing import Any

from lightkube import Client


def create_client(**options: Any) -> Client:
    client = Client(**options)
    accept_older_certificates(client._client._client)
    return client


def accept_older_certificates(http: Any) -> None:
    """From Python 3.13 on, certificates must have extensions that those of many clusters lack.
    kubectl accepts them. The chain and the host name are still verified. lightkube has no argument
    for the TLS context of its httpx client."""
    for transport in filter(None, (http._transport, *http._mounts.values())):
        transport._pool._ssl_context.verify_flags &= ~ssl.VERIFY_X509_STRICT
