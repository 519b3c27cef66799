"""Projects: their numbers, and which services are enabled in each."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import TYPE_CHECKING

from clickhouse_byoc.local.gcp.access.identity import OWNER
from clickhouse_byoc.local.gcp.discovery import Match
from clickhouse_byoc.local.gcp.errors import ApiError

if TYPE_CHECKING:
    from clickhouse_byoc.local.gcp.cloud import Cloud

ON_AT_FIRST = (
    *("bigquery", "cloudapis", "cloudresourcemanager", "cloudtrace", "datastore", "logging"),
    *("monitoring", "servicemanagement", "serviceusage", "sql-component", "storage"),
    *("storage-api", "storage-component"),
)
"""Google's defaults for a project, and the API that lists projects."""

TITLES = {
    "cloudbilling": "Cloud Billing API",
    "cloudkms": "Cloud Key Management Service (KMS) API",
    "compute": "Compute Engine API",
    "container": "Kubernetes Engine API",
    "dns": "Cloud DNS API",
    "iam": "Identity and Access Management (IAM) API",
    "iamcredentials": "IAM Service Account Credentials API",
    "pubsub": "Cloud Pub/Sub API",
}
PROJECT_FREE = frozenset({"cloudresourcemanager", "serviceusage"})


class Projects:
    def __init__(self, cloud: Cloud) -> None:
        self.cloud = cloud
        self.by_number: dict[str, str] = {}

    def create(self, project: str) -> None:
        number = number_of(project)
        self.by_number[number] = project
        self.cloud.store.add(
            f"cloudresourcemanager/projects/{project}",
            "cloudresourcemanager.projects",
            {
                "projectId": project,
                "projectNumber": number,
                "name": project,
                "lifecycleState": "ACTIVE",
                "createTime": self.cloud.store.now(),
            },
        )
        self.cloud.store.add(
            f"cloudresourcemanager/projects/{project}:policy",
            "policies",
            {
                "bindings": [{"role": "roles/owner", "members": [OWNER]}],
                "etag": "BwAAAAAAAAE=",
                "version": 1,
            },
        )
        for service in ON_AT_FIRST:
            self.enable(project, f"{service}.googleapis.com")

    def enable(self, project: str, service: str) -> None:
        name = f"serviceusage/projects/{project}/services/{service}"
        self.cloud.store.add(name, "serviceusage.services", {"state": "ENABLED"})

    def is_enabled(self, project: str, service: str) -> bool:
        return f"serviceusage/projects/{project}/services/{service}" in self.cloud.store.entries

    def id_of(self, project: str) -> str:
        """The id, where a number or an id is given."""
        return self.by_number.get(project, project)

    def number_of(self, project: str) -> str:
        found = self.cloud.store.entries[f"cloudresourcemanager/projects/{project}"]
        return str(found.document["projectNumber"])

    def project_of(self, service: str, found: Match, query: Mapping[str, str]) -> str:
        """The project that a call is about."""
        if service == "storage":
            bucket = self.cloud.store.find(f"storage/b/{found.names.get('bucket')}")
            number = bucket.document["projectNumber"] if bucket else query.get("project", "")
            return self.id_of(number or self.cloud.settings.project)
        first, _, rest = found.path.partition("/")
        return rest.partition("/")[0] if first == "projects" else ""

    def require_enabled(self, project: str, service: str) -> None:
        """Google's refusals of a project that does not exist, and of a service that is not on."""
        if service in PROJECT_FREE or not project:
            return
        if not self.cloud.store.find(f"cloudresourcemanager/projects/{project}"):
            if service == "compute":
                raise ApiError(404, f"The resource 'projects/{project}' was not found")
            raise ApiError(403, f"Permission denied on resource project {project}.")
        if self.is_enabled(project, f"{service}.googleapis.com"):
            return
        title = TITLES.get(service, service)
        address = f"https://console.developers.google.com/apis/api/{service}.googleapis.com"
        raise ApiError(
            403,
            f"{title} has not been used in project {project} before or it is disabled. Enable it by"
            f" visiting {address}/overview?project={project} then retry. If you enabled this API"
            " recently, wait a few minutes for the action to propagate to our systems and retry.",
            reason="accessNotConfigured",
            details=[
                {
                    "@type": "type.googleapis.com/google.rpc.ErrorInfo",
                    "reason": "SERVICE_DISABLED",
                    "domain": "googleapis.com",
                    "metadata": {
                        "service": f"{service}.googleapis.com",
                        "consumer": f"projects/{project}",
                    },
                }
            ],
        )


def number_of(project: str) -> str:
    """Twelve digits, the same for the same id."""
    digest = int.from_bytes(hashlib.sha256(project.encode()).digest()[:8])
    return str(100_000_000_000 + digest % 900_000_000_000)
