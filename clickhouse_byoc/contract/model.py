"""Warehouses and services with their metadata and recorded state, and the deployment."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime
from enum import StrEnum

from clickhouse_byoc.contract.destinations import Destination
from clickhouse_byoc.contract.hosting import Hosting
from clickhouse_byoc.contract.image_names import image_of
from clickhouse_byoc.contract.keeper_ensemble import Ensemble, first_members
from clickhouse_byoc.contract.keeper_recovery import Recovery, trouble_message
from clickhouse_byoc.contract.loss import Loss
from clickhouse_byoc.contract.metadata import Metadata
from clickhouse_byoc.contract.releases import Images, Release
from clickhouse_byoc.contract.restore import EarlierRestores, Restore, RestorePhase
from clickhouse_byoc.contract.routing import Routing
from clickhouse_byoc.contract.seeded_restart import SeededRestart
from clickhouse_byoc.contract.separation import account_prefix
from clickhouse_byoc.contract.server_cloud import ServerCloud
from clickhouse_byoc.contract.server_config import ReplicaConfig
from clickhouse_byoc.contract.service_spec import Access, Desired, Role, ServiceSpec, Size
from clickhouse_byoc.contract.warehouse_spec import WarehouseSpec


class Front(StrEnum):
    """Where clients of a service are routed."""

    REPLICAS = "replicas"
    ACTIVATOR = "activator"
    HELD = "held"
    """The service is awake, and the activator holds its clients until they have a replica."""


@dataclass(frozen=True, kw_only=True)
class Requests:
    """Values of the annotations with which a user or the activator makes a request."""

    wake: str = ""
    sleep: str = ""
    discard: str = ""
    skip_last_backup: bool = False
    seeded_restart: SeededRestart | None = None


@dataclass(frozen=True, kw_only=True)
class Deployment:
    """Facts about the deployment, provided by the platform layer."""

    name: str = ""
    cloud: str = ""
    region: str = ""
    account: str = ""
    data_bucket: str = ""
    backup_bucket: str = ""
    backup_expiry_days: Mapping[str, int] = field(default_factory=dict, hash=False)  # by bucket
    monitoring_bucket: str = ""
    identities: Mapping[str, tuple[str, str]] = field(default_factory=dict, hash=False)
    """The pool of accounts for warehouses, each with its data bucket and its backup bucket."""
    keeps_deleted_objects: bool = True
    """False if the stack file has turned off the versions or the soft delete of its buckets."""
    image_server: str = "clickhouse/clickhouse-server"
    image_keeper: str = "clickhouse/clickhouse-keeper"
    server_service_account: str = "default"
    keeper_service_account: str = "default"
    collector_service_account: str = ""
    """The name is empty if the collector has no identity, and therefore does not run."""
    server_cloud: ServerCloud = field(default_factory=ServerCloud)
    releases: tuple[Release, ...] = ()
    image_control: str = "clickhouse-byoc/control"
    image_debezium: str = ""
    tde_key_arn: str = ""
    """Key that encrypts the data keys of warehouses; empty if there is none."""
    tde_role_arn: str = ""
    """Identity with which servers, and nothing else, decrypt the data keys."""
    host_pattern: str = ""
    """Host name of each service outside the cluster, such as "{service}.db.example.com"; empty if
    there is no ingress."""
    hosts: Mapping[str, str] = field(default_factory=dict, hash=False)
    """Other host names of single services, by namespace/name of the client Service."""
    has_mysql_port: bool = False
    unmatched_pod_cidr: str = ""
    """The range of pods, if network policies do not match pods by their address."""
    destinations: tuple[Destination, ...] = ()
    fast_storage_classes: Mapping[int, str] = field(default_factory=dict, hash=False)  # by MiB/s
    hosting: Hosting | None = field(default=None, hash=False)
    """Settings for an existing cluster; None if the deployment has created its cluster."""

    def data_bucket_of(self, warehouse: WarehouseSpec) -> str:
        own = self.identities.get(warehouse.service_account)
        return warehouse.data_bucket or (own[0] if own else self.data_bucket)

    def backup_bucket_of(self, warehouse: WarehouseSpec) -> str:
        if warehouse.backup.own_bucket:
            return warehouse.backup.own_bucket.bucket
        own = self.identities.get(warehouse.service_account)
        return own[1] if own else self.backup_bucket


@dataclass(frozen=True, kw_only=True)
class Warehouse(WarehouseSpec, Metadata):
    images: Images = field(default_factory=Images)
    """Recorded images. Services follow these, not the wanted ones."""
    recorded: Ensemble = field(default_factory=Ensemble)
    """Recorded Keeper members; empty before the first record."""
    keeper_data_lost: bool = False
    recovery_request: str = ""
    recovery: Recovery | None = None
    loss: Loss = field(default_factory=Loss)
    loss_acknowledgement: str = ""
    parts_request: str = ""
    erase_refused_at: datetime | None = None
    restore: Restore | None = None
    """Recorded state of the restore. Servers are created once the location of the backup is
    known."""
    earlier_restore_ended_at: datetime | None = None
    earlier_restores: EarlierRestores | None = None
    activation_request: str = ""
    accepts_missing_access: bool = False
    names_system_tables: bool = True
    """The spec has the field `systemTables`."""
    created_at: datetime | None = None
    writes_packed_parts: bool = False
    """This is set for good once packed parts are wanted and every replica can read them."""
    data_format: tuple[int, ...] = ()
    """The newest release whose formats may have been written; empty before the first record."""
    scratch: bool = False
    """Created by `byoc verify`."""

    @property
    def secret_name(self) -> str:
        return self.credentials_secret or f"{self.name}-credentials"

    @property
    def keeper_name(self) -> str:
        return f"{self.name}-keeper"

    @property
    def keeper_copy_name(self) -> str:
        """The Secret with the copy of the users and other definitions in Keeper."""
        return f"{self.name}-keeper-copy"

    @property
    def recovering(self) -> bool:
        return self.recovery is not None and self.recovery.active

    @property
    def keeper_trouble(self) -> str:
        return trouble_message(self.name, self.recovery, lost=self.keeper_data_lost)

    @property
    def ensemble(self) -> Ensemble:
        return self.recorded if self.recorded.members else first_members(self.keeper.replicas)

    @property
    def source_known(self) -> bool:
        """Servers can only be created once the backup's location, which their configuration
        contains, is known."""
        return self.restore_from is None or (
            self.restore is not None and self.restore.place is not None
        )

    @property
    def is_closed(self) -> bool:
        """Whether clients are refused, because users or their restrictions are not restored yet."""
        if self.restore_from is None or self.restore is None:
            return self.restore_from is not None
        if self.restore.ended and self.accepts_missing_access:
            return False
        is_early = self.restore.phase in (RestorePhase.PENDING, RestorePhase.CHOSEN)
        return is_early or self.restore.missing_access is not None

    @property
    def has_keys(self) -> bool:
        return self.encryption is None or self.encryption.made > 0

    @property
    def prefix(self) -> str:
        """Prefix in the data bucket. A warehouse created again under the same name gets another
        one."""
        return f"{account_prefix(self.service_account)}{self.name}-{self.uid[:8]}"


@dataclass(frozen=True, kw_only=True)
class Service(ServiceSpec, Metadata):
    created_at: datetime
    size: Size
    """This is `asked_size` within the bounds, or else the smallest size."""
    schedule_id: str = ""
    """Changes whenever the schedule does. The status records it, so releases must agree on it."""
    admits_all_pods: bool = False
    """The allow-list includes all pods, and network policies need a selector to match them."""
    replica_config: ReplicaConfig = field(default_factory=ReplicaConfig)
    """The combined service and warehouse configuration for new replicas. The controller adds it."""
    requests: Requests = field(default_factory=Requests)
    awaits_quorum: bool = False
    """The service has run under a release without the default quorum, and has not got it yet."""
    activator_port: int | None = None
    front: Front = Front.REPLICAS
    front_replica: str | None = None
    """The only replica that its address leads to. Empty if none is chosen yet, and None for all."""
    is_closed: bool = False
    """Its warehouse admits no client."""
    outer_host: str = ""
    """The service's host name outside the cluster, if it has one."""
    has_mysql_port: bool = False
    """The load balancers have the MySQL port."""

    @property
    def needs_activator(self) -> bool:
        return self.idle.enabled or self.routing is not Routing.SPREAD

    @property
    def is_primary(self) -> bool:
        return self.role is Role.PRIMARY

    @property
    def read_only(self) -> bool:
        return self.access is Access.READ_ONLY

    @property
    def stop_wanted(self) -> bool:
        return self.desired is Desired.STOPPED

    @property
    def shown_name(self) -> str:
        return self.display_name or self.name

    @property
    def allowed_cidrs(self) -> tuple[str, ...]:
        return tuple(each.cidr for each in self.allowlist)

    @property
    def full_name(self) -> str:
        """Name of the client Service, and prefix of the replica names."""
        return f"{self.warehouse}-{self.name}"

    @property
    def without_tls_if_deleted(self) -> Service:
        """Replicas of a service that is being deleted run without TLS: there are no clients, and
        the certificate may already be gone."""
        return replace(self, tls=None) if self.deleting else self

    @property
    def peers_name(self) -> str:
        return f"{self.full_name}-replicas"

    def replica_name(self, rid: str) -> str:
        return f"{self.full_name}-{rid}"

    def pod_name(self, rid: str) -> str:
        return f"{self.replica_name(rid)}-0"

    def claim_name(self, rid: str) -> str:
        return f"data-{self.pod_name(rid)}"

    def host(self, rid: str) -> str:
        return f"{self.pod_name(rid)}.{self.peers_name}.{self.namespace}.svc.cluster.local"


def server_image(deployment: Deployment, warehouse: Warehouse, service: Service) -> str:
    if service.image:
        return service.image
    return warehouse.images.server or image_of(
        server_base(deployment, warehouse), warehouse.version
    )


def keeper_image(deployment: Deployment, warehouse: Warehouse) -> str:
    return warehouse.images.keeper or image_of(
        keeper_base(deployment, warehouse), warehouse.version
    )


def server_base(deployment: Deployment, warehouse: Warehouse) -> str:
    return warehouse.image or deployment.image_server


def keeper_base(deployment: Deployment, warehouse: Warehouse) -> str:
    return warehouse.keeper.image or deployment.image_keeper
