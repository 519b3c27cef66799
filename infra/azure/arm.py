"""A client of Azure Resource Manager, with the credentials and endpoints of an environment."""

import ssl
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

import httpx2

from clickhouse_byoc.clouds.azure.endpoints import RESOURCE_MANAGER, endpoint
from clickhouse_byoc.clouds.azure.identity import (
    MANAGEMENT_SCOPE,
    Credential,
    CredentialError,
    transport,
)
from clickhouse_byoc.common.connection_pool import shared_client
from clickhouse_byoc.common.http_statuses import TRANSIENT_STATUSES
from clickhouse_byoc.infra.environment import Environment

Document = Mapping[str, Any]
TIMEOUT = httpx2.Timeout(30, connect=5)
MAX_ATTEMPTS = 4
MAX_PAUSE_S = 30
API_VERSIONS = {
    "microsoft.authorization": "2022-04-01",
    "microsoft.compute": "2024-07-01",
    "microsoft.compute/diskencryptionsets": "2023-04-02",
    "microsoft.compute/disks": "2023-04-02",
    "microsoft.compute/skus": "2021-07-01",
    "microsoft.containerregistry": "2025-11-01",
    "microsoft.containerservice": "2025-10-01",
    "microsoft.insights": "2015-04-01",
    "microsoft.keyvault": "2026-02-01",
    "microsoft.managedidentity": "2024-11-30",
    "microsoft.network": "2024-05-01",
    "microsoft.network/dnszones": "2018-05-01",
    "microsoft.policyinsights": "2023-03-01",
    "microsoft.storage": "2023-05-01",
}
"""The keys are resource providers, or resource types whose version differs from their
provider's."""
CORE_API_VERSION = "2021-04-01"
"""This version is for subscriptions, locations, resource groups and provider registration."""


class ArmError(Exception):
    """`status` is None if there was no response, for example without credentials."""

    def __init__(self, message: str, status: int | None = None, code: str = "") -> None:
        super().__init__(message)
        self.status = status
        self.code = code


@dataclass(frozen=True, kw_only=True)
class Arm:
    """A path is a resource ID or a collection. Its type decides the API version, unless the query
    has `api-version`. Every call raises ArmError."""

    http: httpx2.Client
    token: Callable[[], str]
    pause: Callable[[float], None] = time.sleep

    def get(self, path: str, query: Mapping[str, str] | None = None) -> Document:
        return self.call("GET", path, query=query)

    def find(self, path: str, query: Mapping[str, str] | None = None) -> Document | None:
        """Returns None if the resource does not exist."""
        try:
            return self.get(path, query)
        except ArmError as error:
            if error.status == 404:
                return None
            raise

    def items(self, path: str, query: Mapping[str, str] | None = None) -> Iterator[Document]:
        """All pages of a collection."""
        page = self.get(path, query)
        yield from page.get("value") or ()
        while link := page.get("nextLink"):
            # Only the path of the link is used, so the token goes to no other host.
            page = self.send("GET", httpx2.URL(link).raw_path.decode())
            yield from page.get("value") or ()

    def post(self, path: str, body: Document) -> Document:
        return self.call("POST", path, body)

    def call(
        self,
        method: str,
        path: str,
        body: Document | None = None,
        query: Mapping[str, str] | None = None,
    ) -> Document:
        """Use this only for calls that are safe to repeat. It does not wait for a long-running
        operation."""
        parameters = httpx2.QueryParams({"api-version": api_version(path), **(query or {})})
        return self.send(method, f"{path}?{parameters}", body)

    def send(self, method: str, target: str, body: Document | None = None) -> Document:
        if not target.startswith("/"):  # a URL would take the token to another host
            raise ArmError(f"{target.partition('?')[0]!r} is not a resource ID")
        for attempt in range(1, MAX_ATTEMPTS + 1):
            headers = {"Authorization": f"Bearer {self.token()}"}
            try:
                answer = self.http.request(method, target, json=body, headers=headers)
            except httpx2.HTTPError as error:
                raise ArmError(f"{self.http.base_url.host} did not respond: {error}") from error
            if answer.status_code not in TRANSIENT_STATUSES or attempt == MAX_ATTEMPTS:
                break
            asked = answer.headers.get("Retry-After", "")
            self.pause(min(int(asked) if asked.isdigit() else 0.3 * 2**attempt, MAX_PAUSE_S))
        return document_of(answer)


def api_version(path: str) -> str:
    _, found, rest = path.lower().rpartition("/providers/")
    provider, _, below = rest.partition("/")
    if not found or not below:
        return CORE_API_VERSION
    type_ = f"{provider}/{below.partition('/')[0]}"
    return API_VERSIONS.get(type_) or API_VERSIONS.get(provider, CORE_API_VERSION)


def document_of(answer: httpx2.Response) -> Document:
    try:
        document: Document = answer.json()
    except ValueError:
        document = {}
    if answer.is_success:
        return document
    error = document.get("error") or document
    code = str(error.get("code") or answer.reason_phrase)
    message = f"{answer.status_code} {code}: {error.get('message') or 'no details'}"
    raise ArmError(message, answer.status_code, code)


def arm_in(
    environment: Environment, *, tenant: str | None = None, client_id: str | None = None
) -> Arm:
    """Returns a client with the environment's credentials, or acting as the identity `client_id`
    that trusts its OIDC token. It signs in at the first call."""
    root = endpoint(RESOURCE_MANAGER, environment=environment)
    return client_of(root, Credential(MANAGEMENT_SCOPE, client_id, tenant, environment))


def client_of(root: str, credential: Credential) -> Arm:
    """The client also works for a vault, whose API has the same conventions."""

    def token() -> str:
        try:
            return credential()
        except CredentialError as error:
            raise ArmError(str(error)) from error

    trusted = credential.environment.get("SSL_CERT_FILE")
    proxies, _ = transport(httpx2.URL(root).host, credential.environment)
    http = shared_client(
        base_url=root,
        timeout=TIMEOUT,
        verify=ssl.create_default_context(cafile=trusted) if trusted else True,
        proxy=vars(proxies)["proxies"].get("https"),
        trust_env=False,
    )
    return Arm(http=http, token=token)
