"""Google service accounts of the local Google Cloud, and who may act as them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Protocol

import aiohttp

from clickhouse_byoc.local.gcp.access.identity import OWNER, new_token
from clickhouse_byoc.local.gcp.access.policies import policy
from clickhouse_byoc.local.gcp.store import Store

Policy = Mapping[str, Any]
TIMEOUT = aiohttp.ClientTimeout(total=10)


class ServiceAccounts(Protocol):
    async def policy_of(self, email: str) -> Policy:
        """The IAM policy of the account; empty if there is no such account."""


@dataclass(frozen=True)
class StoredAccounts:
    """Reads the accounts of a local Google Cloud in this process."""

    store: Store

    async def policy_of(self, email: str) -> Policy:
        return policy(self.store, f"iam/{path_of(email)}")


@dataclass(frozen=True)
class RemoteAccounts:
    """Reads the accounts of a local Google Cloud at this URL."""

    url: str

    async def policy_of(self, email: str) -> Policy:
        headers = {"Authorization": f"Bearer {new_token(OWNER, float('inf'))}"}
        url = f"{self.url}/iam/v1/{path_of(email)}:getIamPolicy"
        async with (
            aiohttp.ClientSession(timeout=TIMEOUT) as session,
            session.post(url, headers=headers) as answer,
        ):
            found: Policy = await answer.json()
            return found if answer.ok else {}


def path_of(email: str) -> str:
    """Its address names its project."""
    project = email.partition("@")[2].partition(".")[0]
    return f"projects/{project}/serviceAccounts/{email}"
