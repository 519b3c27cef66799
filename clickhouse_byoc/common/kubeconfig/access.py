"""What any HTTP library needs for a context: its current credential, TLS settings and proxy."""

from __future__ import annotations

import ipaddress
import ssl
import tempfile
from collections.abc import Mapping
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from threading import Lock
from typing import Any
from urllib.parse import urlsplit

from clickhouse_byoc.common.kubeconfig.context import Context
from clickhouse_byoc.common.kubeconfig.credentials import Credential, obtain_credential
from clickhouse_byoc.errors import KubeconfigError

PROXY_SCHEMES = ("http", "https", "socks5")


class ApiAccess:
    """Clients and threads share one, so that a plugin runs once for all of them."""

    def __init__(self, context: Context, environment: Mapping[str, str]) -> None:
        self.context = context
        self.proxy = proxy_url(context, environment)
        self.impersonation = context.impersonation_headers()
        self._environment = environment
        self._lock = Lock()
        self._credential: Credential | None = None
        self._tls: tuple[bytes | None, ssl.SSLContext] | None = None

    def credential(self, rejected: Credential | None = None) -> Credential:
        """Obtains a new one if the last has expired, or if the API server has rejected it."""
        with self._lock:
            held = self._credential
            if held is None or held is rejected or is_due(held):
                try:
                    held = self._credential = obtain_credential(self.context, self._environment)
                except (KeyError, TypeError, AttributeError) as error:
                    raise KubeconfigError(f"The kubeconfig's user is invalid: {error!r}.") from None
            return held

    def start_with(self, token: str) -> None:
        """The plugin then runs only when the API server rejects this token."""
        if self.context.uses_tls:
            self._credential = Credential(authorization=f"Bearer {token}")

    def tls(self, credential: Credential) -> ssl.SSLContext:
        """Returns the same object until the client certificate changes."""
        pair = credential.certificate_and_key
        with self._lock:
            if self._tls is None or self._tls[0] != pair:
                try:
                    self._tls = (pair, tls_context(self.context, pair))
                except (ssl.SSLError, ValueError) as error:
                    raise KubeconfigError(
                        f"The kubeconfig has an invalid certificate or key: {error}."
                    ) from error
            return self._tls[1]


def is_due(credential: Credential) -> bool:
    return credential.renew_at is not None and datetime.now(UTC) >= credential.renew_at


class ServerNameContext(ssl.SSLContext):
    """Applies tls-server-name. httpx2 has an option for that, but ignores it behind a proxy."""

    server_name: str | None = None

    def wrap_socket(self, *args: Any, **options: Any) -> ssl.SSLSocket:
        return super().wrap_socket(*args, **self._with_name(options))

    def wrap_bio(self, *args: Any, **options: Any) -> ssl.SSLObject:
        return super().wrap_bio(*args, **self._with_name(options))

    def _with_name(self, options: dict[str, Any]) -> dict[str, Any]:
        return options | {"server_hostname": self.server_name or options.get("server_hostname")}


def tls_context(context: Context, certificate_and_key: bytes | None) -> ssl.SSLContext:
    """Like kubectl, and unlike the default of Python 3.13, this accepts certificates without the
    extensions of RFC 5280. The chain and the host name are still verified."""
    tls = ServerNameContext(ssl.PROTOCOL_TLS_CLIENT)
    if not context.uses_tls:
        return tls
    tls.server_name = context.cluster.get("tls-server-name")
    tls.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # the authority may be an intermediate one
    if (authority := context.authority) is not None:
        tls.load_verify_locations(cadata=authority.decode("ascii", errors="ignore"))
    elif context.cluster.get("insecure-skip-tls-verify") is True:
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
    else:
        trust_public_authorities(tls)
    if certificate_and_key:
        with tempfile.TemporaryDirectory() as folder:  # the ssl module reads keys from files only
            file = Path(folder, "client.pem")
            file.write_bytes(certificate_and_key)
            tls.load_cert_chain(file, password=b"")  # without a password, OpenSSL would prompt
    return tls


def trust_public_authorities(tls: ssl.SSLContext) -> None:
    """Trusts the system's authorities. Python finds none on some systems, such as macOS."""
    import certifi

    tls.load_default_certs()
    if not tls.cert_store_stats()["x509_ca"]:
        tls.load_verify_locations(certifi.where())


def proxy_url(context: Context, environment: Mapping[str, str]) -> str | None:
    """Returns proxy-url, or else the proxy that Go would take from the environment."""

    def variable(name: str) -> str:
        return environment.get(name.upper()) or environment.get(name) or ""

    try:
        server = urlsplit(context.server)
        host, port = server.hostname or "", server.port or (443 if context.uses_tls else 80)
    except ValueError as error:
        raise KubeconfigError(f"The server {context.server} is not a valid URL.") from error
    if not (url := str(context.cluster.get("proxy-url") or "")):
        url = variable(f"{server.scheme}_proxy")
        exempt = ["localhost", "127.0.0.0/8", "::1", *variable("no_proxy").lower().split(",")]
        if not url or any(matches_no_proxy(rule.strip(), host, port) for rule in exempt):
            return None
        url = url.replace("socks5h://", "socks5://") if "://" in url else f"http://{url}"
    if url.partition("://")[0] not in PROXY_SCHEMES:  # not quoted: it can hold a password
        raise KubeconfigError("The proxy's URL must start with http://, https:// or socks5://.")
    return url


def matches_no_proxy(rule: str, host: str, port: int) -> bool:
    """A rule is *, an address, a CIDR block, or a domain. With a leading dot, a domain matches
    only its subdomains."""
    rule = rule.removesuffix(f":{port}")
    with suppress(ValueError):
        return ipaddress.ip_address(host) in ipaddress.ip_network(rule.strip("[]"), strict=False)
    domain = rule.removeprefix("*").removeprefix(".")
    return rule in ("*", host) or (bool(domain) and host.endswith(f".{domain}"))
