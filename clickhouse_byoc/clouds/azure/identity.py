"""Access tokens of Entra ID, from the same sources as the Pulumi provider, in the same order.

It imports only the standard library, because kubectl runs `byoc kube-token` for every command.
"""

import http.client
import json
import os
import shutil
import ssl
import subprocess
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, NamedTuple
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import HTTPSHandler, ProxyHandler, Request, build_opener

from clickhouse_byoc.clouds.azure.endpoints import AUTHORITY, endpoint
from clickhouse_byoc.common.http_statuses import TRANSIENT_STATUSES

STORAGE_SCOPE = "https://storage.azure.com/.default"
VAULT_SCOPE = "https://vault.azure.net/.default"
MANAGEMENT_SCOPE = "https://management.azure.com/.default"
CLUSTER_SCOPE = "6dae42f8-4368-4678-94ff-3960e28e3630/.default"
"""The application of all AKS API servers."""
EXCHANGE_AUDIENCE = "api://AzureADTokenExchange"
MANAGED_IDENTITY = "http://169.254.169.254/metadata/identity/oauth2/token"
JWT_BEARER = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"
PAUSES_S = (0.3, 1.0)
REQUEST_TIMEOUT_S, AZ_TIMEOUT_S = 10, 60
RENEW_BEFORE = timedelta(minutes=5)


class CredentialError(Exception):
    """There is no token. The message holds no secret."""


class AccessToken(NamedTuple):
    token: str
    expires_at: datetime

    def __repr__(self) -> str:
        return f"AccessToken(expires_at={self.expires_at})"


def access_token(
    scope: str,
    environment: Mapping[str, str],
    *,
    tenant: str | None = None,
    client_id: str | None = None,
) -> AccessToken:
    """`tenant` and `client_id` replace those of the environment. Like the provider, it ignores the
    client ID if the only source is `az`."""
    tenant = tenant or setting(environment, "TENANT_ID")
    client_id = client_id or setting(environment, "CLIENT_ID")
    try:
        if tenant and client_id and (proof := client_proof(environment)):
            url = f"{endpoint(AUTHORITY, environment=environment)}/{tenant}/oauth2/v2.0/token"
            form = {"grant_type": "client_credentials", "client_id": client_id, "scope": scope}
            return token_in(fetch(url, environment, form=form | proof))
        if is_on(environment.get("ARM_USE_MSI", "false")):
            return managed_identity_token(scope, environment, client_id)
        if is_on(environment.get("ARM_USE_CLI", "true")):
            return az_token(scope, environment, tenant)
    except (KeyError, TypeError, ValueError) as error:
        raise CredentialError(f"the response is not a token: {type(error).__name__}") from error
    raise CredentialError(
        "no credentials: set ARM_TENANT_ID, ARM_CLIENT_ID and ARM_OIDC_TOKEN_FILE_PATH,"
        " or unset ARM_USE_CLI and run `az login`"
    )


@dataclass
class Credential:
    """Calling it returns a token, which is renewed before it expires. Threads may share it."""

    scope: str
    client_id: str | None = None
    tenant: str | None = None
    environment: Mapping[str, str] = field(default_factory=lambda: os.environ, repr=False)
    clock: Callable[[], datetime] = lambda: datetime.now(UTC)
    kept: AccessToken | None = None
    lock: threading.Lock = field(default_factory=threading.Lock)

    def __call__(self) -> str:
        with self.lock:
            if self.kept is None or self.kept.expires_at - self.clock() < RENEW_BEFORE:
                self.kept = access_token(
                    self.scope, self.environment, tenant=self.tenant, client_id=self.client_id
                )
            return self.kept.token


def setting(environment: Mapping[str, str], name: str) -> str:
    return environment.get(f"ARM_{name}") or environment.get(f"AZURE_{name}", "")


def is_on(switch: str) -> bool:
    return switch.lower() in ("1", "t", "true")


def client_proof(environment: Mapping[str, str]) -> dict[str, str]:
    if secret := setting(environment, "CLIENT_SECRET"):
        return {"client_secret": secret}
    assertion = federated_token(environment)
    return {"client_assertion_type": JWT_BEARER, "client_assertion": assertion} if assertion else {}


def federated_token(environment: Mapping[str, str]) -> str:
    """A file is read each time, because the kubelet replaces it."""
    get = environment.get
    if given := get("ARM_OIDC_TOKEN"):
        return given
    if path := get("ARM_OIDC_TOKEN_FILE_PATH") or get("AZURE_FEDERATED_TOKEN_FILE"):
        try:
            return Path(path).read_text().strip()
        except OSError as error:
            raise CredentialError(f"cannot read the token file {path}: {error.strerror}") from error
    url = get("ARM_OIDC_REQUEST_URL") or get("ACTIONS_ID_TOKEN_REQUEST_URL")
    bearer = get("ARM_OIDC_REQUEST_TOKEN") or get("ACTIONS_ID_TOKEN_REQUEST_TOKEN")
    if not (url and bearer):
        return ""
    url += ("&" if "?" in url else "?") + urlencode({"audience": EXCHANGE_AUDIENCE})
    return str(fetch(url, environment, headers={"Authorization": f"Bearer {bearer}"})["value"])


def managed_identity_token(
    scope: str, environment: Mapping[str, str], client_id: str
) -> AccessToken:
    query = {"api-version": "2018-02-01", "resource": scope.removesuffix("/.default")}
    query |= {"client_id": client_id} if client_id else {}
    url = f"{environment.get('ARM_MSI_ENDPOINT') or MANAGED_IDENTITY}?{urlencode(query)}"
    return token_in(fetch(url, {}, headers={"Metadata": "true"}))


def az_token(scope: str, environment: Mapping[str, str], tenant: str) -> AccessToken:
    az = shutil.which("az", path=environment.get("PATH", ""))
    if az is None:
        raise CredentialError(
            "no credentials: install the Azure CLI and run `az login`, or set ARM_TENANT_ID,"
            " ARM_CLIENT_ID and ARM_OIDC_TOKEN_FILE_PATH"
        )
    command = [az, "account", "get-access-token", "--output=json", f"--scope={scope}"]
    try:
        ran = subprocess.run(
            [*command, *([f"--tenant={tenant}"] if tenant else [])],
            env=dict(environment),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=AZ_TIMEOUT_S,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise CredentialError(f"az did not give a token: {error}") from error
    if ran.returncode:
        raise CredentialError(f"az did not give a token: {ran.stderr.strip()[:500]}")
    found = json.loads(ran.stdout)
    # expiresOn is in local time. Only versions since 2.54 also print expires_on.
    seconds = found.get("expires_on") or datetime.fromisoformat(found["expiresOn"]).timestamp()
    return AccessToken(found["accessToken"], datetime.fromtimestamp(int(seconds), UTC))


def token_in(answer: Mapping[str, Any]) -> AccessToken:
    lifetime = timedelta(seconds=int(answer["expires_in"]))
    return AccessToken(answer["access_token"], datetime.now(UTC) + lifetime)


def fetch(
    url: str,
    environment: Mapping[str, str],
    *,
    form: Mapping[str, str] | None = None,
    headers: Mapping[str, str] | None = None,
) -> Any:
    """Repeats the request while the service is unavailable."""
    body = None if form is None else urlencode(form).encode()
    request = Request(url, body, dict(headers or {}))  # noqa: S310 - the caller's own settings
    opener = build_opener(*transport(request.host, environment))
    for pause_s in (*PAUSES_S, None):
        try:
            with opener.open(request, timeout=REQUEST_TIMEOUT_S) as response:
                return json.load(response)
        except HTTPError as error:
            problem, passes = refusal(error), error.code in TRANSIENT_STATUSES
        except (OSError, http.client.HTTPException) as error:
            problem, passes = str(error) or type(error).__name__, True
        if pause_s is None or not passes:
            break
        time.sleep(pause_s)
    raise CredentialError(f"no token from {request.host}: {problem}")


def transport(host: str, environment: Mapping[str, str]) -> tuple[ProxyHandler, HTTPSHandler]:
    """The proxy and the certificates of `environment`, which need not be that of this process."""
    proxy = environment.get("HTTPS_PROXY") or environment.get("https_proxy")
    direct = (environment.get("NO_PROXY") or environment.get("no_proxy", "")).split(",")
    name = f".{host.partition(':')[0]}"
    bypassed = any(each == "*" or name.endswith(f".{each.strip(' .')}") for each in direct)
    trusted = ssl.create_default_context(cafile=environment.get("SSL_CERT_FILE") or None)
    proxies = {"https": proxy} if proxy and not bypassed else {}
    return ProxyHandler(proxies), HTTPSHandler(context=trusted)


def refusal(error: HTTPError) -> str:
    """Entra ID's first line has the code AADSTS and the reason; the others have trace IDs."""
    try:
        reason = str(json.load(error)["error_description"]).splitlines()[0]
    except KeyError, IndexError, TypeError, ValueError, OSError:
        reason = str(error.reason)
    return f"{error.code} {reason}"
