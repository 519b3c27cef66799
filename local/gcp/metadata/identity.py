"""Maps a pod's Kubernetes service account to its Google identity."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

USER = "roles/iam.workloadIdentityUser"


@dataclass(frozen=True, kw_only=True)
class PodAccount:
    namespace: str
    name: str
    google_account: str = ""
    """Its annotation iam.gke.io/gcp-service-account."""


@dataclass(frozen=True, kw_only=True)
class Project:
    id: str
    number: str

    @property
    def pool(self) -> str:
        return f"{self.id}.svc.id.goog"


class NotBoundError(Exception):
    """The Google service account does not let this pod act as it."""


def email_of(account: PodAccount, project: Project) -> str:
    return account.google_account or project.pool


def member_of(account: PodAccount, project: Project, policy: Mapping[str, Any]) -> str:
    """Returns the member in IAM's notation. `policy` is that of the Google service account. A pod
    without one acts under its own name."""
    itself = (
        f"principal://iam.googleapis.com/projects/{project.number}/locations/global"
        f"/workloadIdentityPools/{project.pool}/subject/ns/{account.namespace}/sa/{account.name}"
    )
    if not account.google_account:
        return itself
    wanted = {itself, f"serviceAccount:{project.pool}[{account.namespace}/{account.name}]"}
    for binding in policy.get("bindings") or ():
        if binding["role"] == USER and wanted & set(binding.get("members") or ()):
            return f"serviceAccount:{account.google_account}"
    raise NotBoundError(
        "Unable to generate access token; IAM returned 403 Forbidden: Permission"
        " 'iam.serviceAccounts.getAccessToken' denied on resource (or it may not exist)."
    )
