"""The cluster, user and namespace that a context of a kubeconfig selects."""

from __future__ import annotations

import base64
import binascii
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import quote

from clickhouse_byoc.common.kubeconfig.files import only_context
from clickhouse_byoc.errors import KubeconfigError

AUTHORITY = "certificate-authority"
SERVICE_ACCOUNT = Path("/var/run/secrets/kubernetes.io/serviceaccount")


@dataclass(frozen=True, kw_only=True)
class Context:
    cluster: Mapping[str, Any] = field(repr=False)
    user: Mapping[str, Any] = field(default_factory=dict, repr=False)
    namespace: str = "default"

    @property
    def server(self) -> str:
        """The URL may have a path, as behind Rancher. Without a scheme, it is plain HTTP."""
        url = str(self.cluster["server"]).partition("?")[0].rstrip("/")
        return url if "://" in url else f"http://{url}"

    @property
    def uses_tls(self) -> bool:
        return self.server.lower().startswith("https:")

    @property
    def authority(self) -> bytes | None:
        return read_pem(self.cluster, AUTHORITY)

    def portable_cluster(self) -> dict[str, Any]:
        """Returns what another program needs to reach the server, without references to files."""
        names = ("tls-server-name", "insecure-skip-tls-verify", "proxy-url")
        section = {"server": self.server} | {
            name: self.cluster[name] for name in names if self.cluster.get(name)
        }
        if authority := self.authority:
            section[f"{AUTHORITY}-data"] = base64.b64encode(authority).decode()
        return section

    def impersonation_headers(self) -> list[tuple[str, str]]:
        user = self.user
        groups, extras = user.get("as-groups") or (), user.get("as-user-extra") or {}
        if not user.get("as"):
            if groups or extras or user.get("as-uid"):
                raise KubeconfigError("as-groups, as-uid and as-user-extra need a user in `as`.")
            return []
        headers = [("User", user["as"]), *(("Group", group) for group in groups)]
        headers += [("Uid", user["as-uid"])] if user.get("as-uid") else []
        for key, values in extras.items():
            headers += [(f"Extra-{quote(key, safe='')}", value) for value in values]
        return [(f"Impersonate-{name}", str(value)) for name, value in headers]


def current_context(document: Mapping[str, Any], name: str | None = None) -> Context:
    selected = only_context(document, name)
    return Context(
        cluster=selected["clusters"][0]["cluster"],
        user=selected["users"][0]["user"] if selected["users"] else {},
        namespace=str(selected["contexts"][0]["context"].get("namespace") or "default"),
    )


def pod_context(environment: Mapping[str, str]) -> Context:
    """The token stays in its file, because the kubelet renews it there."""
    host, port = (environment[f"KUBERNETES_SERVICE_{name}"] for name in ("HOST", "PORT"))
    server = f"https://[{host}]:{port}" if ":" in host else f"https://{host}:{port}"
    return Context(
        cluster={"server": server, AUTHORITY: str(SERVICE_ACCOUNT / "ca.crt")},
        user={"tokenFile": str(SERVICE_ACCOUNT / "token")},
    )


def read_pem(section: Mapping[str, Any], name: str) -> bytes | None:
    """Returns the content of the field `NAME-data`, or of the file in the field `NAME`."""
    if data := section.get(f"{name}-data"):
        try:
            return base64.b64decode(data)
        except binascii.Error, TypeError, ValueError:
            raise KubeconfigError(f"{name}-data is not valid base64.") from None
    return read_reference(section, name) if section.get(name) else None


def read_reference(section: Mapping[str, Any], name: str) -> bytes:
    path = Path(section[name])
    if not path.is_absolute():
        raise KubeconfigError(f"{name} is the relative path {path}, but there is no folder.")
    try:
        return path.read_bytes()
    except OSError as error:
        raise KubeconfigError(f"{name} {path}: {error.strerror}.") from error
