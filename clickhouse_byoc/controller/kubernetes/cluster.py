"""The cluster, accessed through the Kubernetes API."""

import base64
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from typing import Any

from clickhouse_byoc.collector.manifests import collector_selector
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.names import FACTS, FINALIZER, SYSTEM_NAMESPACE, WAREHOUSE_LABEL
from clickhouse_byoc.contract.objects import deployment_from, service_from, warehouse_from
from clickhouse_byoc.contract.server_cloud import ServerCloud
from clickhouse_byoc.contract.warehouse_spec import Retention
from clickhouse_byoc.controller.cluster import Key, Login, ReplicaObservation, WarehouseObservation
from clickhouse_byoc.controller.kubernetes import database_catalog
from clickhouse_byoc.controller.kubernetes.awaited_nodes import AwaitedNodes
from clickhouse_byoc.controller.kubernetes.client import (
    SERVICE,
    WAREHOUSE,
    KubeClient,
    KubeConflictError,
)
from clickhouse_byoc.controller.kubernetes.credentials import KubeCredentials
from clickhouse_byoc.controller.kubernetes.earlier_replicas import record_requests
from clickhouse_byoc.controller.kubernetes.events import event_document
from clickhouse_byoc.controller.kubernetes.failed_starts import KubeFailedStarts
from clickhouse_byoc.controller.kubernetes.identities import KubeIdentities
from clickhouse_byoc.controller.kubernetes.indexes import of_warehouse, with_activator_port
from clickhouse_byoc.controller.kubernetes.keeper_documents import is_rolling, members_from
from clickhouse_byoc.controller.kubernetes.operator_login import operator_login
from clickhouse_byoc.controller.kubernetes.own_configs import KubeOwnConfigs
from clickhouse_byoc.controller.kubernetes.parsed_objects import ParsedObjects
from clickhouse_byoc.controller.kubernetes.replica_documents import replicas_from
from clickhouse_byoc.controller.kubernetes.replica_settings import ReplicaSettings
from clickhouse_byoc.controller.kubernetes.replica_volumes import KubeReplicaVolumes
from clickhouse_byoc.controller.kubernetes.replicas import KubeReplicas
from clickhouse_byoc.controller.kubernetes.seeds import KubeSeeds
from clickhouse_byoc.controller.kubernetes.server_passwords import ServerPasswords
from clickhouse_byoc.controller.kubernetes.warehouse_objects import KEEPER_KINDS, WarehouseObjects
from clickhouse_byoc.controller.last_results import LastResults
from clickhouse_byoc.scaling.database_catalog import Catalog
from clickhouse_byoc.scaling.replicas import DatabaseChanges
from clickhouse_byoc.warehouses.admission import warehouses_of_namesakes
from clickhouse_byoc.warehouses.keeper.manifests import keeper_manifests
from clickhouse_byoc.warehouses.lifecycle.status import Reported, ReportedWarehouse, reported_from
from clickhouse_byoc.warehouses.manifests.data_keys import (
    keyring_data,
    keyring_manifest,
    keyring_name,
)
from clickhouse_byoc.warehouses.manifests.parts import keeper_selector, service_selector
from clickhouse_byoc.warehouses.manifests.service import service_manifests
from clickhouse_byoc.warehouses.server.data_keys import WRAPPED_FILE, DataKey, keyring_from

REPLICA_KINDS = ("StatefulSet", "ConfigMap", "PersistentVolumeClaim")
"""Other kinds that belong to a replica. Its pod is listed separately, because it is also read for
others."""

Clock = Callable[[], datetime]
CloudOf = Callable[[str], ServerCloud]
"""Returns how servers in a region use the cloud."""


class KubernetesCluster(KubeReplicas):
    def __init__(
        self, kube: KubeClient, *, clock: Clock, server_cloud: CloudOf, cloud: str = ""
    ) -> None:
        """`cloud` names the only cloud that this controller knows."""
        super().__init__(kube)
        self.clock = clock
        self.server_cloud = server_cloud
        self.cloud = cloud
        self.parse_service = ParsedObjects(service_from)
        self.parse_reported = ParsedObjects(reported_in)
        self.parse_warehouse = ParsedObjects(warehouse_from)
        self.parse_deployment = ParsedObjects(self.deployment_in)
        self.keeper_manifests = LastResults(keeper_manifests)
        self.awaited_nodes = AwaitedNodes(kube, clock)
        self.passwords = ServerPasswords(kube=kube, clock=clock, services_of=self.services_of)
        self.credentials = KubeCredentials(kube)
        self.own_configs = KubeOwnConfigs(kube, self.passwords)
        self.failed_starts = KubeFailedStarts(kube=kube, own_configs=self.own_configs)
        self.warehouse_objects = WarehouseObjects(kube)
        self.identities = KubeIdentities(kube)
        self.seeds = KubeSeeds(kube, clock)
        self.volumes = KubeReplicaVolumes(kube=kube, clock=clock)
        self.settings = ReplicaSettings(kube=kube, clock=clock)

    def deployment(self) -> Deployment:
        found = self.kube.find("ConfigMap", SYSTEM_NAMESPACE, FACTS)
        return self.parse_deployment(found) if found else self.deployment_in({})

    def deployment_in(self, document: Document) -> Deployment:
        facts: Mapping[str, str] = document.get("data") or {}
        named = facts.get("cloud", self.cloud)
        if self.cloud and named != self.cloud:
            raise ClusterError(
                f"the deployment is on {named}, but this controller is for {self.cloud}: use the"
                f" control image for {named}"
            )
        return deployment_from(facts, self.server_cloud(facts.get("region", "")))

    def warehouse(self, key: Key) -> tuple[Warehouse, ReportedWarehouse] | None:
        found = self.kube.find(WAREHOUSE, key.namespace, key.name)
        return (
            (self.parse_warehouse(found), ReportedWarehouse(found.get("status") or {}))
            if found
            else None
        )

    def service(self, key: Key) -> tuple[Service, Reported] | None:
        found = self.kube.find(SERVICE, key.namespace, key.name)
        return (self.parse_service(found), self.parse_reported(found)) if found else None

    def services(self, namespace: str) -> Sequence[Service]:
        return [self.parse_service(found) for found in self.kube.list(SERVICE, namespace, {})]

    def services_of(self, warehouse: Key) -> Sequence[Service]:
        found = self.kube.look_up(SERVICE, warehouse.namespace, of_warehouse(warehouse.name))
        return [self.parse_service(each) for each in found]

    def neighbours(self, service: Service) -> Sequence[Service]:
        namespace, port = service.namespace, service.activator_port
        if port is None:
            needs_port = service.needs_activator
        else:
            holders = self.kube.look_up(SERVICE, namespace, with_activator_port(port))
            needs_port = any(each["metadata"]["name"] != service.name for each in holders)
        if needs_port:
            return self.services(namespace)
        warehouses = (Key(namespace, name) for name in warehouses_of_namesakes(service))
        return [each for warehouse in warehouses for each in self.services_of(warehouse)]

    def report(self, subject: Service | Warehouse, status: Mapping[str, Any]) -> None:
        self.kube.patch_status(kind_of(subject), subject.namespace, subject.name, dict(status))

    def announce(
        self, subject: Service | Warehouse, reason: str, message: str, *, warning: bool = False
    ) -> None:
        self.kube.create(event_document(subject, reason, message, self.clock(), warning=warning))

    def set_finalizer(self, subject: Service | Warehouse, *, present: bool) -> None:
        """Another pass may update the same object at the same time."""
        try:
            self.try_to_set_finalizer(subject, present=present)
        except KubeConflictError:
            self.try_to_set_finalizer(subject, present=present)

    def try_to_set_finalizer(self, subject: Service | Warehouse, *, present: bool) -> None:
        kind = kind_of(subject)
        found = self.kube.find(kind, subject.namespace, subject.name)
        if found is None:
            return
        meta = found["metadata"]
        others = [name for name in meta.get("finalizers") or () if name != FINALIZER]
        change = {
            "resourceVersion": meta["resourceVersion"],
            "finalizers": [*others, FINALIZER] if present else others,
        }
        self.kube.patch(kind, subject.namespace, subject.name, {"metadata": change})

    def change_spec(
        self,
        subject: Service | Warehouse,
        spec: Mapping[str, Any],
        annotations: Mapping[str, str] | None = None,
    ) -> bool:
        kind = kind_of(subject)
        found = self.kube.find(kind, subject.namespace, subject.name)
        if found is None or found["metadata"].get("generation", 1) != subject.generation:
            return False
        meta = {"resourceVersion": found["metadata"]["resourceVersion"]}
        change = {"metadata": meta | ({"annotations": annotations} if annotations else {})}
        self.kube.patch(kind, subject.namespace, subject.name, change | {"spec": dict(spec)})
        return True

    def login(self, warehouse: Warehouse) -> Login | None:
        return operator_login(self.kube, warehouse.namespace, warehouse.secret_name)

    def observe_warehouse(
        self, deployment: Deployment, warehouse: Warehouse
    ) -> WarehouseObservation:
        namespace = warehouse.namespace
        selector, name = keeper_selector(warehouse), warehouse.keeper_name
        pods = self.kube.list("Pod", namespace, selector)
        claims = self.kube.list("PersistentVolumeClaim", namespace, selector)
        documents = self.keeper_manifests.of(warehouse.uid, deployment, warehouse)
        return WarehouseObservation(
            members=members_from(name, pods, claims),
            rolling=is_rolling(self.kube.find("StatefulSet", namespace, name)),
            credentials=self.credentials.observe(warehouse),
            passwords_differ=self.passwords.differ(warehouse),
            objects_differ=any(True for _ in self.kube.outdated_documents(documents)),
            objects_left=any(self.kube.exists(document) for document in documents),
            pods_left=bool(pods or self.kube.list("Pod", namespace, collector_selector(warehouse))),
        )

    def refresh_warehouse_cache(self, warehouse: Warehouse) -> bool:
        namespace = warehouse.namespace
        self.kube.refresh_object(WAREHOUSE, namespace, warehouse.name)
        self.kube.refresh_cache("Pod", namespace, keeper_selector(warehouse))
        return self.kube.refresh_cache(
            "PersistentVolumeClaim", namespace, keeper_selector(warehouse)
        )

    def refresh_services(self, namespace: str) -> None:
        self.kube.refresh_cache(SERVICE, namespace, {})

    def update_copies(self, warehouse: Warehouse) -> None:
        self.credentials.update_copy(warehouse)
        database_catalog.repair_catalog(self.kube, warehouse)

    def ensure_passwords(self, warehouse: Warehouse) -> None:
        self.passwords.ensure(warehouse)

    def data_keys(self, warehouse: Warehouse) -> tuple[tuple[DataKey, ...], str]:
        name = keyring_name(warehouse)
        found = self.kube.find("Secret", warehouse.namespace, name)
        if found is None:
            return (), ""
        coded = (found.get("data") or {}).get(WRAPPED_FILE, "")
        try:
            keys = keyring_from(base64.b64decode(coded).decode())
        except ValueError as error:
            raise ClusterError(f"Secret {warehouse.namespace}/{name}: {error}") from error
        return keys, found["metadata"]["resourceVersion"]

    def store_data_keys(self, warehouse: Warehouse, keys: Sequence[DataKey], version: str) -> None:
        if not version:
            self.kube.create(keyring_manifest(warehouse, keys))
            return
        change = {"metadata": {"resourceVersion": version}, "data": keyring_data(keys)}
        self.kube.patch("Secret", warehouse.namespace, keyring_name(warehouse), change)

    def catalog(self, warehouse: Warehouse) -> Catalog:
        return database_catalog.read_catalog(self.kube, warehouse)

    def record_changes(self, warehouse: Warehouse, made: DatabaseChanges) -> None:
        database_catalog.record_changes(self.kube, warehouse, made)

    def keeper_pods(self, warehouse: Warehouse) -> int | None:
        found = self.kube.find("StatefulSet", warehouse.namespace, warehouse.keeper_name)
        return found["spec"]["replicas"] if found else None

    def ensure_keeper(self, deployment: Deployment, warehouse: Warehouse) -> None:
        for document in self.kube.outdated_documents(keeper_manifests(deployment, warehouse)):
            self.kube.apply(document)

    def delete_keeper_volume(self, warehouse: Warehouse, number: int) -> None:
        claim = f"data-{warehouse.keeper_name}-{number}"
        self.kube.delete("PersistentVolumeClaim", warehouse.namespace, claim)

    def delete_warehouse_objects(self, warehouse: Warehouse) -> None:
        namespace, name = warehouse.namespace, warehouse.keeper_name
        for kind in KEEPER_KINDS:
            self.kube.delete(kind, namespace, name)
        if warehouse.retention is Retention.DELETE:
            claims = self.kube.list("PersistentVolumeClaim", namespace, keeper_selector(warehouse))
            for claim in claims:
                self.kube.delete("PersistentVolumeClaim", namespace, claim["metadata"]["name"])
            self.kube.delete("Secret", namespace, warehouse.secret_name)
            if warehouse.encryption:
                self.kube.delete("Secret", namespace, keyring_name(warehouse))

    def take_over_objects(self, warehouse: Warehouse) -> None:
        self.warehouse_objects.take_over(warehouse)

    def delete_last_objects(self, warehouse: Warehouse) -> None:
        self.warehouse_objects.delete(warehouse)

    def service_objects_differ(self, service: Service) -> bool:
        return any(True for _ in self.kube.outdated_documents(service_manifests(service)))

    def ensure_service_objects(self, service: Service) -> None:
        for document in self.kube.outdated_documents(service_manifests(service)):
            self.kube.apply(document)

    def settings_differ(
        self, deployment: Deployment, warehouse: Warehouse, service: Service
    ) -> bool:
        return self.settings.differ(deployment, warehouse, service)

    def ensure_settings(
        self, deployment: Deployment, warehouse: Warehouse, service: Service
    ) -> None:
        self.settings.ensure(deployment, warehouse, service)

    def record_requests(
        self, deployment: Deployment, warehouse: Warehouse, service: Service, reported: Reported
    ) -> None:
        record_requests(self.kube, deployment, warehouse, service, reported.status)

    def observe(self, service: Service) -> Sequence[ReplicaObservation]:
        labels = service_selector(service)
        kinds = ("Pod", *REPLICA_KINDS)
        found = {kind: self.kube.list(kind, service.namespace, labels) for kind in kinds}
        replicas = replicas_from(found, self.awaited_nodes.of(service.namespace, found["Pod"]))
        warehouse, _ = self.warehouse(Key(service.namespace, service.warehouse)) or (None, None)
        judged = (self.volumes.with_prospect(service, warehouse, one) for one in replicas)
        explained = (self.failed_starts.with_cause(service, one) for one in judged)
        return [self.seeds.with_packer(service, one) for one in explained]

    def refresh_cache(self, service: Service) -> bool:
        namespace = service.namespace
        if not self.kube.refresh_cache("Pod", namespace, {WAREHOUSE_LABEL: service.warehouse}):
            return False
        for kind in REPLICA_KINDS:
            self.kube.refresh_cache(kind, namespace, service_selector(service))
        self.kube.refresh_object(WAREHOUSE, namespace, service.warehouse)
        for sibling in self.services_of(Key(namespace, service.warehouse)):
            self.kube.refresh_object(SERVICE, namespace, sibling.name)
        return True


def reported_in(document: Document) -> Reported:
    return reported_from(document.get("status") or {})


def kind_of(subject: Service | Warehouse) -> str:
    return SERVICE if isinstance(subject, Service) else WAREHOUSE
