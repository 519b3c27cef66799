"""Reads a project with the credentials and endpoints of an environment.

Google's libraries read them from the environment of the process, which may serve many deployments.
"""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.http_statuses import TRANSIENT_STATUSES
from clickhouse_byoc.common.this_machine import expand_home
from clickhouse_byoc.infra.environment import Environment

SCOPES = ["https://www.googleapis.com/auth/cloud-platform"]
TIMEOUT_S = (3, 10)
ENDPOINTS = {
    "cloudbilling": ("BILLING", "https://cloudbilling.googleapis.com/v1/"),
    "cloudkms": ("KMS", "https://cloudkms.googleapis.com/v1/"),
    "cloudquotas": ("CLOUD_QUOTAS", "https://cloudquotas.googleapis.com/v1/"),
    "cloudresourcemanager": ("RESOURCE_MANAGER", "https://cloudresourcemanager.googleapis.com/v1/"),
    "compute": ("COMPUTE", "https://compute.googleapis.com/compute/v1/"),
    "dns": ("DNS", "https://dns.googleapis.com/dns/v1/"),
    "container": ("CONTAINER", "https://container.googleapis.com/v1/"),
    "iam": ("IAM", "https://iam.googleapis.com/v1/"),
    "storage": ("STORAGE", "https://storage.googleapis.com/storage/v1/"),
    "iamcredentials": ("IAM_CREDENTIALS", "https://iamcredentials.googleapis.com/v1/"),
    "serviceusage": ("SERVICE_USAGE", "https://serviceusage.googleapis.com/v1/"),
}
"""Maps each service to its default URL and to its name in GOOGLE_..._CUSTOM_ENDPOINT, which the
Pulumi provider reads too."""
USER_FILE = "application_default_credentials.json"
MACHINE_NAME = Path("/sys/class/dmi/id/product_name")
LOG_IN = (
    "log in with `gcloud auth application-default login`, or set GOOGLE_APPLICATION_CREDENTIALS"
)


class GoogleError(Exception):
    """`status` is None if there was no response, for example without credentials."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status


@dataclass(frozen=True)
class Google:
    session: Any
    environment: Environment

    def get(self, service: str, path: str, **query: Any) -> Mapping[str, Any]:
        return self.call("GET", service, path, params=query)

    def post(self, service: str, path: str, body: Mapping[str, Any]) -> Mapping[str, Any]:
        return self.call("POST", service, path, json=body)

    def find(self, service: str, path: str, **query: Any) -> Mapping[str, Any] | None:
        """Returns None if the resource does not exist."""
        try:
            return self.get(service, path, **query)
        except GoogleError as error:
            if error.status == 404:
                return None
            raise

    def call(self, method: str, service: str, path: str, **given: Any) -> Mapping[str, Any]:
        name, public = ENDPOINTS[service]
        root = self.environment.get(f"GOOGLE_{name}_CUSTOM_ENDPOINT") or public
        from google.auth.exceptions import GoogleAuthError
        from requests import RequestException

        try:
            answer = self.session.request(method, f"{root}{path}", timeout=TIMEOUT_S, **given)
        except (GoogleAuthError, RequestException) as error:
            raise GoogleError(str(error)) from error
        try:
            document = answer.json()
        except ValueError:
            document = {}
        if not answer.ok:
            said = (document.get("error") or {}).get("message") or answer.reason
            raise GoogleError(f"{answer.status_code} {said}", answer.status_code)
        found: Mapping[str, Any] = document
        return found


def google_in(environment: Environment, service_account: str | None = None) -> Google:
    """Uses the environment's credentials, or those of a service account that it impersonates."""
    try:
        from google.oauth2.credentials import Credentials
    except ImportError as error:
        raise GoogleError(f"{error}; install clickhouse-byoc with the extra gcp") from error
    own = Google(session_of(credentials_in(environment)), environment)
    if service_account is None:
        return own
    path = f"projects/-/serviceAccounts/{service_account}:generateAccessToken"
    token = own.post("iamcredentials", path, {"scope": SCOPES})["accessToken"]
    return Google(session_of(Credentials(token)), environment)


def session_of(credentials: Any) -> Any:
    """Repeats calls while a service is busy. All calls here may be repeated."""
    from google.auth.transport.requests import AuthorizedSession
    from requests.adapters import HTTPAdapter
    from urllib3.util.retry import Retry

    retry = Retry(
        total=3,
        connect=0,
        read=0,
        status_forcelist=TRANSIENT_STATUSES,
        allowed_methods=None,
        backoff_factor=0.3,
        raise_on_status=False,
    )
    session = AuthorizedSession(credentials)
    for scheme in ("https://", "http://"):
        session.mount(scheme, HTTPAdapter(max_retries=retry))
    return session


def credentials_in(environment: Environment) -> Any:
    """Uses the same sources, in the same order, as the Pulumi provider."""
    from google.oauth2.credentials import Credentials

    if token := environment.get("GOOGLE_OAUTH_ACCESS_TOKEN"):
        return Credentials(token)
    file = credentials_file(environment)
    if not file.is_file():
        is_named = bool(environment.get("GOOGLE_APPLICATION_CREDENTIALS"))
        if not is_named and (host := metadata_host(environment)):
            return Credentials(machine_token(host))
        raise GoogleError(f"there are no credentials; {LOG_IN}")
    from google.auth import load_credentials_from_file
    from google.auth.exceptions import GoogleAuthError

    try:
        return load_credentials_from_file(str(file), scopes=SCOPES)[0]
    except GoogleAuthError as error:
        raise GoogleError(str(error)) from error


def metadata_host(environment: Environment) -> str | None:
    """Returns None outside Google Cloud, where a request would only wait for its timeout."""
    if environment.get("NO_GCE_CHECK", "").lower() == "true":
        return None
    if host := environment.get("GCE_METADATA_HOST"):
        return host
    with suppress(OSError):
        if MACHINE_NAME.read_text().startswith("Google"):
            return "metadata.google.internal"
    return None


def machine_token(host: str) -> str:
    """Returns a token of the VM's service account, or of the pod's in GKE."""
    import requests

    url = f"http://{host}/computeMetadata/v1/instance/service-accounts/default/token"
    try:
        with requests.Session() as session:
            session.trust_env = False  # never through a proxy
            answer = session.get(url, headers={"Metadata-Flavor": "Google"}, timeout=TIMEOUT_S)
        answer.raise_for_status()
        return str(answer.json()["access_token"])
    except (requests.RequestException, KeyError) as error:
        raise GoogleError(f"the metadata server gave no token ({error}); {LOG_IN}") from error


def credentials_file(environment: Environment) -> Path:
    if named := environment.get("GOOGLE_APPLICATION_CREDENTIALS"):
        return expand_home(named, environment)
    folder = environment.get("CLOUDSDK_CONFIG") or "~/.config/gcloud"
    return expand_home(folder, environment) / USER_FILE
