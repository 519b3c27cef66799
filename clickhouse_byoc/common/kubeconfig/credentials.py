"""Gets the token, password or certificate of a kubeconfig's user."""

from __future__ import annotations

import base64
import json
import os
import sys
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.kubeconfig.context import Context, read_pem, read_reference
from clickhouse_byoc.errors import KubeconfigError

TOKEN_FILE_LIFETIME = timedelta(minutes=1)
RENEW_BEFORE = timedelta(seconds=30)
UNATTENDED_PLUGIN_TIMEOUT = timedelta(minutes=5)
"""This is long enough for a login in a browser. At a terminal there is no limit."""
PLUGIN_API_VERSION = "client.authentication.k8s.io/v1"
PLUGIN_EXTENSION = "client.authentication.k8s.io/exec"
OWN_PROGRAM = "byoc"


@dataclass(frozen=True, kw_only=True)
class Credential:
    authorization: str | None = field(default=None, repr=False)
    certificate_and_key: bytes | None = field(default=None, repr=False)
    renew_at: datetime | None = field(default=None, compare=False)


def obtain_credential(context: Context, environment: Mapping[str, str]) -> Credential:
    """As with kubectl, nothing is sent without TLS, and a plugin is the last choice."""
    if not context.uses_tls:
        return Credential()
    user = context.user
    pair, authorization = client_certificate(user), authorization_header(user)
    if user.get("exec") and not (pair or authorization):
        return run_plugin(context, environment)
    renew_at = datetime.now(UTC) + TOKEN_FILE_LIFETIME if user.get("tokenFile") else None
    return Credential(authorization=authorization, certificate_and_key=pair, renew_at=renew_at)


def client_certificate(user: Mapping[str, Any]) -> bytes | None:
    if (certificate := read_pem(user, "client-certificate")) is None:
        return None
    if (key := read_pem(user, "client-key")) is None:
        raise KubeconfigError("The user has a client-certificate, but no client-key.")
    return certificate + b"\n" + key


def authorization_header(user: Mapping[str, Any]) -> str | None:
    if user.get("tokenFile"):
        try:
            return bearer(read_reference(user, "tokenFile").decode(errors="replace"))
        except KubeconfigError:
            if not user.get("token"):
                raise
    if user.get("token"):
        return bearer(user["token"])
    if user.get("username"):
        login = f"{user['username']}:{user.get('password') or ''}"
        return f"Basic {base64.b64encode(login.encode()).decode()}"
    return bearer(oidc_token(user["auth-provider"])) if user.get("auth-provider") else None


def bearer(token: object) -> str:
    """The HTTP client's own error would quote the token."""
    text = str(token).strip()
    if not (text and text.isascii() and text.isprintable()):
        raise KubeconfigError("The user's token is empty, or has a line break or the like.")
    return f"Bearer {text}"


def oidc_token(provider: Mapping[str, Any]) -> str:
    """Does not refresh the token: that can invalidate the refresh token in kubectl's file."""
    if provider.get("name") != "oidc":
        raise KubeconfigError(
            f"kubectl no longer has the auth-provider {provider.get('name')!r}. Use an exec plugin,"
            " such as gke-gcloud-auth-plugin or kubelogin."
        )
    token = str((provider.get("config") or {}).get("id-token") or "")
    with suppress(ValueError, LookupError, TypeError):
        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        if claims["exp"] > datetime.now(UTC).timestamp():
            return token
    raise KubeconfigError(
        "The id-token of the auth-provider oidc is missing or has expired. Run `kubectl version`,"
        " which renews it, or use the exec plugin kubelogin."
    )


def run_plugin(context: Context, environment: Mapping[str, str]) -> Credential:
    import subprocess  # slow to import, and most calls have a token or a certificate

    plugin = context.user["exec"]
    if not (name := plugin.get("command")):
        raise KubeconfigError("The user's exec has no command.")
    interactive = is_interactive(plugin)
    # Plugins print a login address on stderr also when they read no input.
    attended = interactive or (name != OWN_PROGRAM and os.isatty(2))
    variables = {str(each["name"]): str(each.get("value", "")) for each in plugin.get("env") or ()}
    variables["KUBERNETES_EXEC_INFO"] = exec_info(context, interactive=interactive)
    try:
        done = subprocess.run(
            [program(name), *map(str, plugin.get("args") or ())],
            env={**environment, **variables},
            stdin=None if interactive else subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=None if attended else subprocess.PIPE,
            timeout=None if attended else UNATTENDED_PLUGIN_TIMEOUT.total_seconds(),
            check=False,
        )
    except OSError as error:
        hint = plugin.get("installHint") or ""
        raise KubeconfigError(
            f"Exec {name} did not start: {error.strerror}. {hint}".strip()
        ) from error
    except subprocess.TimeoutExpired as error:
        raise KubeconfigError(f"Exec {name} did not end within {error.timeout:g} s.") from None
    if done.returncode:
        problem = (done.stderr or b"").decode(errors="replace").strip()
        raise KubeconfigError(f"Exec {name} returned {done.returncode}: {problem or 'see above'}")
    return parse_plugin_output(name, done.stdout)


def is_interactive(plugin: Mapping[str, Any]) -> bool:
    mode, has_terminal = plugin.get("interactiveMode"), os.isatty(0)
    if mode == "Always" and not has_terminal:
        raise KubeconfigError(
            f"Exec {plugin['command']} has interactiveMode Always, but standard input is not a"
            " terminal."
        )
    return has_terminal and mode != "Never"


def exec_info(context: Context, *, interactive: bool) -> str:
    plugin = context.user["exec"]
    spec: dict[str, Any] = {"interactive": interactive}
    if plugin.get("provideClusterInfo"):
        spec["cluster"] = context.portable_cluster()
        for each in context.cluster.get("extensions") or ():
            if each.get("name") == PLUGIN_EXTENSION:
                spec["cluster"]["config"] = each.get("extension")
    version = plugin.get("apiVersion") or PLUGIN_API_VERSION
    return json.dumps({"apiVersion": version, "kind": "ExecCredential", "spec": spec})


def program(name: str) -> str:
    """`byoc` is this program, also if it is not on PATH."""
    own = Path(sys.executable).with_name(OWN_PROGRAM)
    return str(own) if name == OWN_PROGRAM and own.exists() else name


def parse_plugin_output(name: str, output: bytes) -> Credential:
    """Errors have no cause, because it would hold the output."""
    with suppress(ValueError, KeyError, TypeError, AttributeError):
        status = json.loads(output)["status"]
        token, expires = status.get("token"), status.get("expirationTimestamp")
        certificate, key = status.get("clientCertificateData"), status.get("clientKeyData")
        if bool(certificate) == bool(key) and (token or key):
            expiry = datetime.fromisoformat(expires).astimezone(UTC) if expires else None
            return Credential(
                authorization=bearer(token) if token else None,
                certificate_and_key=f"{certificate}\n{key}".encode() if key else None,
                renew_at=expiry - RENEW_BEFORE if expiry else None,
            )
    raise KubeconfigError(f"Exec {name} printed neither a token nor a certificate with its key.")
