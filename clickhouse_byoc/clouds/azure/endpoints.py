"""Addresses of Azure's services. Variables replace them with those of an emulator."""

import os
import re
from collections.abc import Mapping

BLOB = "BYOC_AZURE_BLOB_ENDPOINT"
QUEUE = "BYOC_AZURE_QUEUE_ENDPOINT"
VAULT = "BYOC_AZURE_VAULT_ENDPOINT"
"""These three hold a URL with {name} in place of the storage account or the vault."""
AUTHORITY = "AZURE_AUTHORITY_HOST"
RESOURCE_MANAGER = "ARM_METADATA_HOSTNAME"
PUBLIC = {
    BLOB: "https://{name}.blob.core.windows.net",
    QUEUE: "https://{name}.queue.core.windows.net",
    VAULT: "https://{name}.vault.azure.net",
    AUTHORITY: "https://login.microsoftonline.com",
    RESOURCE_MANAGER: "management.azure.com",
}
CHILD = re.compile(r"([a-z0-9]{3,24})\.([a-z0-9][a-z0-9-]{2,62})")
"""A container or a queue, after the name of its account."""


def endpoint(service: str, name: str = "", environment: Mapping[str, str] = os.environ) -> str:
    """Returns the URL without a trailing slash."""
    url = (environment.get(service) or PUBLIC[service]).replace("{name}", name).rstrip("/")
    return url if "://" in url else f"https://{url}"


def child_url(service: str, name: str, environment: Mapping[str, str] = os.environ) -> str:
    """Returns the URL of a container or a queue. Raises ValueError."""
    if not (found := CHILD.fullmatch(name)):
        raise ValueError(f"{name!r} is not of the form ACCOUNT.NAME, such as acmedata.backups")
    return f"{endpoint(service, found[1], environment)}/{found[2]}"
