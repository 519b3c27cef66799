"""Names of a deployment in a subscription, as used in permissions."""

import base64
import hashlib
import uuid
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from clickhouse_byoc.permissions.names import BucketPurpose

MAX_NAME_LENGTH = 20
MAX_CREDENTIALS = 20
"""Federated credentials of one identity."""
ACCOUNT_SUFFIXES = {
    BucketPurpose.DATA: "data",
    BucketPurpose.BACKUP: "bkup",
    BucketPurpose.MONITORING: "mon",
}


@dataclass(frozen=True, kw_only=True)
class Scope:
    name: str
    """Unique in the subscription, because resource groups have no region in their names."""
    region: str
    subscription: str
    global_prefix: str | None = None
    """Replaces the generated beginning of the names that are unique in all of Azure."""

    @property
    def group(self) -> str:
        """The resource group of the deployment, and the only one where the operator has a role."""
        return f"clickhouse-byoc-{self.name}"

    @property
    def access_group(self) -> str:
        """Holds the operator's identities, so that none of them can add a credential to another."""
        return f"{self.group}-access"

    @property
    def node_group(self) -> str:
        """AKS creates it for nodes, volumes and load balancers, and deletes it with the cluster."""
        return f"{self.group}-nodes"

    @property
    def subscription_id(self) -> str:
        return f"/subscriptions/{self.subscription}"

    @property
    def group_id(self) -> str:
        return f"{self.subscription_id}/resourceGroups/{self.group}"

    @property
    def access_group_id(self) -> str:
        return f"{self.subscription_id}/resourceGroups/{self.access_group}"

    @property
    def cluster_name(self) -> str:
        return f"clickhouse-cloud-{self.name}"

    @property
    def prefix(self) -> str:
        """The prefix has at most 20 letters and digits: storage accounts and vaults have at most
        24."""
        unique = digest(f"{self.subscription}/{self.name}/{self.region}", 8)
        return self.global_prefix or f"{self.name.replace('-', '')[:12]}{unique}"

    @property
    def vault_name(self) -> str:
        return f"{self.prefix}keys"

    @property
    def encryption_set_name(self) -> str:
        return f"{self.name}-disks"

    @property
    def public_address_name(self) -> str:
        """Returns the name of the public load balancer's address."""
        return f"{self.name}-public"

    @property
    def assignment_description(self) -> str:
        """Role assignments have no tags, and outlive their identity."""
        return f"clickhouse-byoc/{self.name}"

    def resource_id(self, type_: str, name: str) -> str:
        return f"{self.group_id}/providers/{type_}/{name}"

    def identity_name(self, suffix: str) -> str:
        return f"{self.name}-{suffix}"

    def account_name(self, purpose: BucketPurpose) -> str:
        return f"{self.prefix}{ACCOUNT_SUFFIXES[purpose]}"

    def container_name(self, purpose: BucketPurpose, warehouse: str | None = None) -> str:
        return purpose.value if warehouse is None else f"{purpose.value}-{digest(warehouse, 6)}"

    def bucket_name(self, purpose: BucketPurpose, warehouse: str | None = None) -> str:
        """A bucket on Azure is written as account.container."""
        return f"{self.account_name(purpose)}.{self.container_name(purpose, warehouse)}"


class ResourceId(NamedTuple):
    subscription: str
    group: str
    names: tuple[str, ...]
    """The names of the resource's parents, followed by its own."""

    @classmethod
    def parse(cls, text: str) -> ResourceId:
        parts = text.split("/")
        return cls(parts[2], parts[4], tuple(parts[8::2]))


def assignment_name(parts: Sequence[str]) -> str:
    """Derives the name from the scope, the role and the principal. It is the same on every run, so
    that an interrupted creation can be looked up."""
    return str(uuid.uuid5(uuid.NAMESPACE_URL, "|".join(parts).lower()))


def digest(text: str, length: int) -> str:
    return base64.b32encode(hashlib.sha256(text.encode()).digest()).decode()[:length].lower()
