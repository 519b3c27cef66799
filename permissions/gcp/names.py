"""Names of a deployment in a project, as used in permissions."""

import base64
import hashlib
from dataclasses import dataclass

from clickhouse_byoc.permissions.names import BucketPurpose

MAX_ACCOUNT_ID_LENGTH = 30
MAX_SUFFIX_LENGTH = len("deprovision")
MAX_NAME_LENGTH = MAX_ACCOUNT_ID_LENGTH - MAX_SUFFIX_LENGTH - len("-")


@dataclass(frozen=True, kw_only=True)
class Scope:
    name: str
    """Unique in the project, because service accounts and buckets have no region in their names."""
    region: str
    """The Google Cloud region."""
    project: str
    """The ID of the project."""

    @property
    def prefix(self) -> str:
        return f"{self.name}-{self.region}"

    @property
    def cluster_name(self) -> str:
        return f"clickhouse-cloud-{self.name}"

    @property
    def workload_pool(self) -> str:
        """One for the whole project: pods of all its clusters share it."""
        return f"{self.project}.svc.id.goog"

    def account_id(self, suffix: str) -> str:
        return f"{self.name}-{suffix}"

    def account_email(self, suffix: str) -> str:
        return self.email(self.account_id(suffix))

    def email(self, account_id: str) -> str:
        return f"{account_id}@{self.project}.iam.gserviceaccount.com"

    def role_id(self, suffix: str) -> str:
        """Role IDs have underscores instead of hyphens."""
        return f"byoc_{self.name}_{suffix}".replace("-", "_")

    def bucket_name(self, purpose: BucketPurpose, warehouse: str | None = None) -> str:
        """Globally unique, because it includes the project's ID; at most 63 characters."""
        shared = f"{self.name}-{self.project}-{purpose.value}"
        return shared if warehouse is None else f"{shared}-{short_name(warehouse)}"

    def warehouse_account_id(self, warehouse: str) -> str:
        return self.account_id(f"wh-{short_name(warehouse)}")


def short_name(warehouse: str) -> str:
    """Six characters in place of a name that would be too long for Google Cloud."""
    digest = hashlib.sha256(warehouse.encode()).digest()
    return base64.b32encode(digest).decode()[:6].lower()
