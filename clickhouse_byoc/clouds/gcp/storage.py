"""Clients of Cloud Storage, and what can go wrong with them."""

from collections.abc import Callable

from google.api_core.exceptions import GoogleAPIError
from google.auth.exceptions import GoogleAuthError
from google.cloud.storage import Client
from google.cloud.storage.exceptions import DataCorruption, InvalidResponse
from google.cloud.storage.retry import DEFAULT_RETRY
from requests import RequestException

from clickhouse_byoc.clouds.gcp.rest import CredentialsOf

FAILURES = (GoogleAPIError, GoogleAuthError, RequestException, DataCorruption, InvalidResponse)
RETRIES = DEFAULT_RETRY.with_timeout(20)
TIMEOUT_S = (5, 30)
"""Timeouts for connecting and for each response."""
NewClient = Callable[[], Client]


def client_with(credentials: CredentialsOf) -> NewClient:
    """No project is needed to work with objects."""
    return lambda: Client(project=None, credentials=credentials())
