"""Sends the requests of httpx2 to an API server as the user of a kubeconfig."""

from __future__ import annotations

import ssl
from collections.abc import Sequence
from threading import Lock

import httpx2

from clickhouse_byoc.common.connection_pool import Pool
from clickhouse_byoc.common.kubeconfig.access import ApiAccess, trust_public_authorities
from clickhouse_byoc.common.kubeconfig.credentials import Credential
from clickhouse_byoc.errors import KubeconfigError

TIMEOUT = httpx2.Timeout(10, connect=5)


def http_client(access: ApiAccess, timeout: httpx2.Timeout = TIMEOUT) -> httpx2.Client:
    transport = ApiTransport(access)
    return httpx2.Client(base_url=access.context.server, transport=transport, timeout=timeout)


class ApiTransport(httpx2.BaseTransport):
    """Credentials are added here, not by `httpx2.Auth`, because a plugin can renew the client
    certificate too, which needs new connections."""

    def __init__(self, access: ApiAccess, headers: Sequence[tuple[str, str]] = ()) -> None:
        """`headers` are sent with every request."""
        self._access = access
        self._headers = list(headers)
        self._lock = Lock()
        self._pools: dict[ssl.SSLContext, Pool] = {}
        """Pools of earlier certificates stay open, because watches may still use them."""

    def handle_request(self, request: httpx2.Request) -> httpx2.Response:
        credential = self._access.credential()
        response = self._send(request, credential)
        if response.status_code != httpx2.codes.UNAUTHORIZED:
            return response
        try:
            renewed = self._access.credential(rejected=credential)
        except KubeconfigError:
            response.close()
            raise
        if renewed == credential or not isinstance(request.stream, httpx2.ByteStream):
            return response
        response.close()
        return self._send(request, renewed)

    def close(self) -> None:
        with self._lock:
            while self._pools:
                self._pools.popitem()[1].close()

    def _send(self, request: httpx2.Request, credential: Credential) -> httpx2.Response:
        """Sends a copy, so that errors, which refer to the request, do not hold the token."""
        added = list(self._headers)
        if not any(name.lower() == "impersonate-user" for name in (*dict(added), *request.headers)):
            added += self._access.impersonation
        if credential.authorization and "Authorization" not in request.headers:
            added.append(("Authorization", credential.authorization))
        signed = httpx2.Request(
            request.method,
            request.url,
            headers=[*request.headers.raw, *((k.encode(), v.encode()) for k, v in added)],
            stream=request.stream,
            extensions=request.extensions,
        )
        return self._pool(self._access.tls(credential)).handle_request(signed)

    def _pool(self, tls: ssl.SSLContext) -> Pool:
        with self._lock:
            if tls not in self._pools:
                proxy = self._proxy()
                self._pools[tls] = Pool(lambda: httpx2.HTTPTransport(verify=tls, proxy=proxy))
            return self._pools[tls]

    def _proxy(self) -> httpx2.Proxy | None:
        """kubectl verifies an HTTPS proxy with the cluster's authority, if there is one."""
        if not (url := self._access.proxy):
            return None
        tls = None
        if url.startswith("https:"):
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            trust_public_authorities(tls)
            if authority := self._access.context.authority:
                tls.load_verify_locations(cadata=authority.decode("ascii", errors="ignore"))
        try:
            return httpx2.Proxy(url, ssl_context=tls)
        except httpx2.InvalidURL:
            raise KubeconfigError("The proxy's URL is not valid.") from None
