"""Service accounts of a deployment: who uses each one, and the roles that it gets."""

from dataclasses import dataclass, field, replace
from enum import StrEnum

from clickhouse_byoc.permissions.names import BucketPurpose
from clickhouse_byoc.permissions.names import KubernetesAccount as KubernetesAccount


class Needs(StrEnum):
    """The feature that requires an account or a role."""

    DNS = "dns"
    LONG_TERM_METRICS = "long-term-metrics"
    DATA_KEYS = "data-keys"
    REGISTRY = "registry"


class IdentityKind(StrEnum):
    """The principal by which grants refer to a pod: the service account that it acts as, or its own
    Kubernetes account."""

    SERVICE_ACCOUNT = "serviceAccount"
    DIRECT = "direct"


@dataclass(frozen=True, kw_only=True)
class DeploymentAccount:
    suffix: str
    purpose: str
    used_by: tuple[KubernetesAccount, ...] = ()
    """This is empty if nodes or other accounts use the account."""
    project_roles: tuple[str, ...] = ()
    zone_roles: tuple[str, ...] = ()
    """The roles on the domain's zone in Cloud DNS."""
    buckets: tuple[BucketPurpose, ...] = field(default=())
    """The buckets whose objects it reads, writes and deletes."""
    needs: Needs | None = None

    def display_name(self, deployment: str) -> str:
        return f"{deployment}: {self.purpose}"


NODE_ROLE = "roles/container.defaultNodeServiceAccount"
REGISTRY_ROLE = "roles/artifactregistry.reader"
"""Lets nodes pull images from the project's repositories."""
USE_ROLE = "roles/iam.serviceAccountUser"
"""Lets an account create nodes that run as a service account."""
DNS_ROLE = "roles/dns.admin"
BUCKET_ROLES = ("roles/storage.objectUser", "roles/storage.legacyBucketReader")
"""The second one reads the settings of the bucket, which the first one does not."""
IDENTITY_ROLE = "roles/iam.workloadIdentityUser"
"""Lets pods, and other service accounts, act as a service account."""
KEY_ROLE = "roles/cloudkms.cryptoKeyEncrypterDecrypter"
DATA_KEY_OPENER_ROLE = "roles/cloudkms.cryptoKeyDecrypter"
DATA_KEY_MAKER_ROLES = ("roles/cloudkms.cryptoKeyEncrypter", "roles/cloudkms.viewer")
"""The second one shows whether the key is enabled."""
OPENER = "tde"
"""Suffix of the account that decrypts data keys."""
COLLECTOR, CONTROLLER, NODE, SERVER = "collector", "controller", "node", "server"

DEPLOYMENT_ACCOUNTS = (
    DeploymentAccount(
        suffix=NODE, purpose="logs and metrics of nodes", project_roles=(NODE_ROLE, REGISTRY_ROLE)
    ),
    DeploymentAccount(
        suffix=SERVER,
        purpose="data and backups of ClickHouse",
        used_by=(KubernetesAccount(namespace="clickhouse", name="clickhouse-server"),),
        buckets=(BucketPurpose.DATA, BucketPurpose.BACKUP),
    ),
    DeploymentAccount(
        suffix=CONTROLLER,
        purpose="removal of expired backups, and of data whose owner asked for it",
        used_by=(KubernetesAccount(namespace="byoc-system", name="controller"),),
        buckets=(BucketPurpose.DATA, BucketPurpose.BACKUP),
    ),
    DeploymentAccount(
        suffix=COLLECTOR,
        purpose="objects that no replica refers to",
        used_by=(KubernetesAccount(namespace="clickhouse", name="clickhouse-collector"),),
        buckets=(BucketPurpose.DATA,),
    ),
    DeploymentAccount(
        suffix="metrics",
        purpose="long-term metrics",
        used_by=(KubernetesAccount(namespace="byoc-monitoring", name="prometheus"),),
        buckets=(BucketPurpose.MONITORING,),
        needs=Needs.LONG_TERM_METRICS,
    ),
    DeploymentAccount(
        suffix="dns",
        purpose="certificate of the endpoints",
        used_by=(KubernetesAccount(namespace="cert-manager", name="cert-manager"),),
        zone_roles=(DNS_ROLE,),
        needs=Needs.DNS,
    ),
    DeploymentAccount(
        suffix=OPENER, purpose="decryption of data keys, by servers", needs=Needs.DATA_KEYS
    ),
)


def collector_condition(role: str) -> dict[str, str] | None:
    """Limits the role for objects to two folders of each warehouse. The other role lists the
    bucket, which no condition on names can limit."""
    if role != BUCKET_ROLES[0]:
        return None
    within = (
        f"resource.name.extract('/objects/ch-s3-{{warehouse}}/{folder}/') != ''"
        for folder in ("replicas", "collector")
    )
    return {"title": "folders_of_the_collector", "expression": " || ".join(within)}


def needed_accounts(features: frozenset[Needs]) -> tuple[DeploymentAccount, ...]:
    unused = () if Needs.REGISTRY in features else (REGISTRY_ROLE,)
    return tuple(
        replace(each, project_roles=tuple(r for r in each.project_roles if r not in unused))
        for each in DEPLOYMENT_ACCOUNTS
        if each.needs is None or each.needs in features
    )


def created_accounts(
    features: frozenset[Needs], identity: IdentityKind
) -> tuple[DeploymentAccount, ...]:
    """Pods with a direct identity need no service account."""
    accounts = needed_accounts(features)
    if identity is IdentityKind.SERVICE_ACCOUNT:
        return accounts
    return tuple(each for each in accounts if not each.used_by)
