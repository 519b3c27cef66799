"""Managed identities of a deployment: who uses each one, and its roles."""

from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.permissions.azure.roles import Role
from clickhouse_byoc.permissions.names import KubernetesAccount

CLUSTER, NODE, DNS, KEYS = "cluster", "node", "dns", "keys"
SERVER, CONTROLLER, COLLECTOR, METRICS = "server", "controller", "collector", "metrics"
OPENER = "tde"
"""The identity that decrypts data keys."""


class Needs(StrEnum):
    """The feature that requires an identity."""

    DNS = "dns"
    LONG_TERM_METRICS = "long-term-metrics"
    KEYS = "keys"
    DATA_KEYS = "data-keys"


class Place(StrEnum):
    """The scope of a role. A deployment has none, one or several of each."""

    SUBNETS = "subnets"
    PUBLIC_ADDRESS = "public-address"
    NODE_IDENTITY = "node-identity"
    GROUP = "group"
    """AKS reads the disk encryption set in it, and lists its public addresses."""
    REGISTRY = "registry"
    DNS_ZONE = "dns-zone"
    STORAGE_KEYS = "storage-keys"
    """The keys of storage accounts and disks."""
    TDE_KEY = "tde-key"
    DATA = "data"
    BACKUP = "backup"
    MONITORING = "monitoring"
    """These three are containers."""
    SERVER_ACCOUNTS = "accounts"
    """The storage accounts of data and backups. Signatures for their containers need a key of the
    account."""


ALWAYS_OUTSIDE = frozenset({Place.REGISTRY, Place.DNS_ZONE})
MAY_BE_OUTSIDE = ALWAYS_OUTSIDE | {Place.SUBNETS, Place.STORAGE_KEYS}
"""The customer's own resources, outside the deployment's resource group."""


@dataclass(frozen=True)
class Grant:
    role: Role
    place: Place
    condition: str | None = None


@dataclass(frozen=True, kw_only=True)
class DeploymentIdentity:
    suffix: str
    purpose: str
    grants: tuple[Grant, ...]
    used_by: tuple[KubernetesAccount, ...] = ()
    """This is empty if Azure's own services use the identity."""
    needs: Needs | None = None

    @property
    def is_onboarded(self) -> bool:
        """With an operator, the onboarding creates this identity and assigns its roles outside the
        group."""
        return any(grant.place in MAY_BE_OUTSIDE for grant in self.grants)


BLOBS = "Microsoft.Storage/storageAccounts/blobServices/containers/blobs"
COLLECTOR_FOLDERS = ("ch-s3-*/replicas/*", "ch-s3-*/collector/*")


def folder_condition(patterns: tuple[str, ...]) -> str:
    """Limits all access to blobs, except for listing them."""
    actions = (
        f"ActionMatches{{'{BLOBS}/read'}} AND NOT SubOperationMatches{{'Blob.List'}}",
        *(f"ActionMatches{{'{BLOBS}/{verb}'}}" for verb in ("write", "add/action", "delete")),
        f"ActionMatches{{'{BLOBS}/move/action'}}",
    )
    others = " AND ".join(f"!({action})" for action in actions)
    within = " OR ".join(f"@Resource[{BLOBS}:path] StringLike '{each}'" for each in patterns)
    return f"(({others}) OR ({within}))"


def blobs_in(*places: Place, condition: str | None = None) -> tuple[Grant, ...]:
    return tuple(Grant(Role.STORAGE_BLOB_DATA_CONTRIBUTOR, place, condition) for place in places)


SERVERS = KubernetesAccount(namespace="clickhouse", name="clickhouse-server")
IDENTITIES = (
    DeploymentIdentity(
        suffix=CLUSTER,
        purpose="nodes, load balancers and volumes of AKS",
        grants=(
            Grant(Role.NETWORK_CONTRIBUTOR, Place.SUBNETS),
            Grant(Role.NETWORK_CONTRIBUTOR, Place.PUBLIC_ADDRESS),
            Grant(Role.MANAGED_IDENTITY_OPERATOR, Place.NODE_IDENTITY),
            Grant(Role.READER, Place.GROUP),
        ),
    ),
    DeploymentIdentity(
        suffix=NODE, purpose="image pulls", grants=(Grant(Role.ACR_PULL, Place.REGISTRY),)
    ),
    DeploymentIdentity(
        suffix=KEYS,
        purpose="encryption of storage accounts, and of disks with a key of the owner",
        grants=(Grant(Role.KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER, Place.STORAGE_KEYS),),
        needs=Needs.KEYS,
    ),
    DeploymentIdentity(
        suffix=SERVER,
        purpose="data and backups of ClickHouse",
        grants=(
            *blobs_in(Place.DATA, Place.BACKUP),
            Grant(Role.STORAGE_BLOB_DELEGATOR, Place.SERVER_ACCOUNTS),
        ),
        used_by=(SERVERS,),
    ),
    DeploymentIdentity(
        suffix=CONTROLLER,
        purpose="removal of expired backups, and of data whose owner asked for it",
        grants=(*blobs_in(Place.DATA, Place.BACKUP), Grant(Role.KEY_VAULT_READER, Place.TDE_KEY)),
        used_by=(KubernetesAccount(namespace="byoc-system", name="controller"),),
    ),
    DeploymentIdentity(
        suffix=COLLECTOR,
        purpose="objects that no replica refers to",
        grants=blobs_in(Place.DATA, condition=folder_condition(COLLECTOR_FOLDERS)),
        used_by=(KubernetesAccount(namespace="clickhouse", name="clickhouse-collector"),),
    ),
    DeploymentIdentity(
        suffix=METRICS,
        purpose="long-term metrics",
        grants=blobs_in(Place.MONITORING),
        used_by=(KubernetesAccount(namespace="byoc-monitoring", name="prometheus"),),
        needs=Needs.LONG_TERM_METRICS,
    ),
    DeploymentIdentity(
        suffix=DNS,
        purpose="certificate of the endpoints",
        grants=(Grant(Role.DNS_ZONE_CONTRIBUTOR, Place.DNS_ZONE),),
        used_by=(KubernetesAccount(namespace="cert-manager", name="cert-manager"),),
        needs=Needs.DNS,
    ),
    DeploymentIdentity(
        suffix=OPENER,
        purpose="decryption of data keys, by servers",
        grants=(Grant(Role.KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER, Place.TDE_KEY),),
        used_by=(SERVERS,),
        needs=Needs.DATA_KEYS,
    ),
)
ASSIGNED_INSIDE = frozenset(
    grant.role for each in IDENTITIES for grant in each.grants if grant.place not in ALWAYS_OUTSIDE
)
"""The roles that a deployment assigns within its resource group."""


def needed_identities(features: frozenset[Needs]) -> tuple[DeploymentIdentity, ...]:
    return tuple(each for each in IDENTITIES if each.needs is None or each.needs in features)
