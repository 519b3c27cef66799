"""The interface to Kubernetes, in the terms of the controller."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.server_config import ReplicaConfig
from clickhouse_byoc.scaling.database_catalog import Catalog
from clickhouse_byoc.scaling.replicas import DatabaseChanges, ReplicaSeen
from clickhouse_byoc.scaling.seeds import SeedRecord
from clickhouse_byoc.seeding.contract_results import Results
from clickhouse_byoc.warehouses.keeper.members import MemberSeen
from clickhouse_byoc.warehouses.lifecycle.status import Reported, ReportedWarehouse
from clickhouse_byoc.warehouses.server.credentials import CredentialsSeen
from clickhouse_byoc.warehouses.server.data_keys import DataKey


@dataclass(frozen=True, order=True)
class Key:
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}"


@dataclass(frozen=True, kw_only=True)
class Peer:
    """A replica that can be queried."""

    rid: str
    service: str
    address: str
    read_only: bool = False
    image: str = field(default="", compare=False)
    """The image is empty unless the peer was read from its pod."""


@dataclass(frozen=True, kw_only=True)
class Login:
    user: str
    password: str = field(repr=False)


@dataclass(frozen=True, kw_only=True)
class ReplicaObservation:
    """State of one replica in Kubernetes."""

    seen: ReplicaSeen
    pod: str = ""
    address: str = ""


@dataclass(frozen=True, kw_only=True)
class WarehouseObservation:
    members: Mapping[int, MemberSeen]
    """Keeper members by number, as Kubernetes reports them."""
    rolling: bool
    credentials: CredentialsSeen
    passwords_differ: bool
    """The servers accept other passwords than those in the credentials Secret."""
    objects_differ: bool
    objects_left: bool
    pods_left: bool


class Credentials(Protocol):
    def generate(self, warehouse: Warehouse) -> None: ...

    def restore(self, warehouse: Warehouse) -> None:
        """Fills in the missing entries of the credentials Secret from its copy."""
        ...


class Seeds(Protocol):
    def contract_results(self) -> Results:
        """Returns the results that `byoc verify` has recorded. It is cheap enough for every
        pass."""
        ...

    def start_packer(
        self, deployment: Deployment, warehouse: Warehouse, service: Service, rid: str, source: str
    ) -> bool:
        """Starts the pod that packs the seed. Returns False if the source does not serve."""
        ...

    def delete_packer(self, service: Service, rid: str) -> None: ...

    def close(self, service: Service, rid: str, verified: SeedRecord) -> None:
        """Records that the replica is verified."""
        ...


class OwnConfigs(Protocol):
    def wanted(self, warehouse: Warehouse, service: Service) -> ReplicaConfig:
        """Returns the configuration for new replicas. It is cheap enough for every pass."""
        ...

    def of_replica(self, service: Service, rid: str) -> ReplicaConfig: ...


class ReplicaVolumes(Protocol):
    def record(self, service: Service) -> None:
        """Copies to each claim what has to outlast the other objects of its replica."""
        ...

    def rebuild(
        self, deployment: Deployment, warehouse: Warehouse, service: Service, replica: ReplicaSeen
    ) -> None: ...

    def expand(self, service: Service, rid: str, size_gib: int) -> None: ...


class FailedStarts(Protocol):
    def begin_repair(self, deployment: Deployment, service: Service, replica: ReplicaSeen) -> None:
        """Replaces its pod with one that first applies the repair for its unloadable table."""
        ...

    def end_repair(self, service: Service, rid: str) -> None: ...


@dataclass(frozen=True, kw_only=True)
class Ledger:
    """The holders of the identities for warehouses, and the warehouses that exist."""

    namespace: str
    version: str
    holders: Mapping[str, str]
    warehouses: tuple[Warehouse, ...]


class Identities(Protocol):
    def read(self, namespace: str, *, fresh: bool) -> Ledger: ...

    def write(self, before: Ledger, holders: Mapping[str, str]) -> None:
        """Raises ClusterError, and changes nothing, if the ledger has changed meanwhile."""
        ...

    def account_of_replicas(self, warehouse: Warehouse) -> str:
        """Returns the account of the replicas of a warehouse of this name, if any exist."""
        ...


class Cluster(Protocol):
    @property
    def identities(self) -> Identities: ...

    @property
    def failed_starts(self) -> FailedStarts: ...

    @property
    def volumes(self) -> ReplicaVolumes: ...

    @property
    def own_configs(self) -> OwnConfigs: ...

    @property
    def seeds(self) -> Seeds: ...

    def deployment(self) -> Deployment: ...

    def warehouse(self, key: Key) -> tuple[Warehouse, ReportedWarehouse] | None: ...

    def service(self, key: Key) -> tuple[Service, Reported] | None: ...

    def services(self, namespace: str) -> Sequence[Service]: ...

    def services_of(self, warehouse: Key) -> Sequence[Service]: ...

    def neighbours(self, service: Service) -> Sequence[Service]:
        """Returns the services of the same warehouse, and those that may have the same name. If the
        service needs a free port of the activator, returns all services."""
        ...

    def report(self, subject: Service | Warehouse, status: Mapping[str, Any]) -> None: ...

    def announce(
        self, subject: Service | Warehouse, reason: str, message: str, *, warning: bool = False
    ) -> None: ...

    def set_finalizer(self, subject: Service | Warehouse, *, present: bool) -> None: ...

    def change_spec(
        self,
        subject: Service | Warehouse,
        spec: Mapping[str, Any],
        annotations: Mapping[str, str] | None = None,
    ) -> bool:
        """Returns False, and changes nothing, if someone else has changed the spec meanwhile."""
        ...

    def login(self, warehouse: Warehouse) -> Login | None: ...

    # One warehouse
    def observe_warehouse(
        self, deployment: Deployment, warehouse: Warehouse
    ) -> WarehouseObservation: ...

    def refresh_warehouse_cache(self, warehouse: Warehouse) -> bool:
        """Does the same as `refresh_cache`, for a warehouse and its Keeper."""
        ...

    def refresh_services(self, namespace: str) -> None:
        """Lists all services again, because the API server cannot select those of one warehouse."""
        ...

    @property
    def credentials(self) -> Credentials: ...

    def update_copies(self, warehouse: Warehouse) -> None:
        """Updates the copies of the warehouse's credentials and catalog. A missing catalog is
        created from its copy."""
        ...

    def ensure_passwords(self, warehouse: Warehouse) -> None:
        """Makes the servers accept the passwords in the credentials Secret."""
        ...

    def data_keys(self, warehouse: Warehouse) -> tuple[tuple[DataKey, ...], str]:
        """Returns the stored keys and their version. Both are empty before the first key."""
        ...

    def store_data_keys(self, warehouse: Warehouse, keys: Sequence[DataKey], version: str) -> None:
        """Replaces the keys read with this version, or fails if they have changed since."""
        ...

    def catalog(self, warehouse: Warehouse) -> Catalog: ...

    def record_changes(self, warehouse: Warehouse, made: DatabaseChanges) -> None:
        """Adds dropped and renamed databases to its catalog."""
        ...

    def keeper_pods(self, warehouse: Warehouse) -> int | None:
        """Returns the replica count of Keeper's StatefulSet, or None if that does not exist."""
        ...

    def ensure_keeper(self, deployment: Deployment, warehouse: Warehouse) -> None: ...

    def delete_keeper_volume(self, warehouse: Warehouse, number: int) -> None: ...

    def delete_warehouse_objects(self, warehouse: Warehouse) -> None: ...

    def take_over_objects(self, warehouse: Warehouse) -> None:
        """Keeps the garbage collector from deleting Keeper and the Secrets of the warehouse."""
        ...

    def delete_last_objects(self, warehouse: Warehouse) -> None:
        """Deletes the passwords and records of a warehouse whose pods are gone."""
        ...

    # One service
    def service_objects_differ(self, service: Service) -> bool: ...

    def ensure_service_objects(self, service: Service) -> None: ...

    def settings_differ(
        self, deployment: Deployment, warehouse: Warehouse, service: Service
    ) -> bool: ...

    def ensure_settings(
        self, deployment: Deployment, warehouse: Warehouse, service: Service
    ) -> None: ...

    def record_requests(
        self, deployment: Deployment, warehouse: Warehouse, service: Service, reported: Reported
    ) -> None:
        """Records what users had asked for, on the replicas of releases that did not record it."""
        ...

    def observe(self, service: Service) -> Sequence[ReplicaObservation]: ...

    def refresh_cache(self, service: Service) -> bool:
        """Ensure that observations are no older than this call; False if the cluster has no
        cache."""
        ...

    def peers(self, services: Sequence[Service]) -> Sequence[Peer]:
        """Returns the serving replicas of these services, which belong to one warehouse."""
        ...

    # One replica
    def ensure_replica(
        self,
        deployment: Deployment,
        warehouse: Warehouse,
        service: Service,
        rid: str,
        seed: SeedRecord | None = None,
    ) -> None: ...

    def set_serving(self, service: Service, rid: str, *, serving: bool) -> None: ...

    def note(self, service: Service, rid: str, notes: Mapping[str, str | None]) -> None: ...

    def stop(self, service: Service, rid: str) -> None: ...

    def start(self, service: Service, rid: str) -> None: ...

    def delete_replica(self, service: Service, rid: str, *, keep_volume: bool) -> None: ...
