"""Keeps the record of each replica on its volume claim, and rebuilds the objects around it.

The claim holds no definition, so that the right to annotate it cannot be used to run a pod.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.contract import names
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.controller.cluster import ReplicaObservation
from clickhouse_byoc.controller.kubernetes.backups import ensure_role_secrets
from clickhouse_byoc.controller.kubernetes.client import KubeClient, KubeError
from clickhouse_byoc.controller.kubernetes.earlier_replicas import UNKNOWN
from clickhouse_byoc.controller.kubernetes.replica_documents import (
    CLAIM,
    annotations_of,
    is_terminating,
    notes_on_claim,
)
from clickhouse_byoc.scaling.repair import OUTDATED
from clickhouse_byoc.scaling.replicas import PodPhase, ReplicaSeen
from clickhouse_byoc.warehouses.manifests.own_config import own_secret_name
from clickhouse_byoc.warehouses.manifests.parts import service_selector
from clickhouse_byoc.warehouses.manifests.replica import replica_manifests, volume_of

USUAL_START = timedelta(seconds=30)
RECORDED = (
    names.ADMITTED_AT,
    names.DRAINING_SINCE,
    names.REMOVING_SINCE,
    names.ABANDONED,
    names.REQUEST,
    names.SEED,
    names.DATABASES,
)


@dataclass(frozen=True, kw_only=True)
class KubeReplicaVolumes:
    kube: KubeClient
    clock: Callable[[], datetime]

    def record(self, service: Service) -> None:
        for main in self.kube.list("StatefulSet", service.namespace, service_selector(service)):
            name = service.claim_name(main["metadata"]["labels"][names.REPLICA_LABEL])
            claim = self.kube.find(CLAIM, service.namespace, name)
            if claim is None or is_terminating(claim):
                continue
            notes = {key: annotations_of(main).get(key) for key in RECORDED}
            notes[names.ON_RECORD] = "true"
            if any(annotations_of(claim).get(key) != value for key, value in notes.items()):
                change = {"metadata": {"annotations": notes}}
                self.kube.patch(CLAIM, service.namespace, name, change)

    def with_prospect(
        self, service: Service, warehouse: Warehouse | None, one: ReplicaObservation
    ) -> ReplicaObservation:
        """Adds whether it can be rebuilt. A claim that is older than the warehouse belongs to an
        earlier one of that name."""
        seen = one.seen
        born, founded = seen.volume_created_at, warehouse.created_at if warehouse else None
        foreign = born is not None and founded is not None and born < founded
        if warehouse is None or foreign:
            return replace(one, seen=replace(seen, rebuildable=False))
        if seen.whole and seen.rebuildable and self.is_torn(service, seen):
            return replace(one, seen=replace(seen, whole=False))
        return one

    def is_torn(self, service: Service, replica: ReplicaSeen) -> bool:
        """Returns whether a pod that does not get ready has an earlier definition, or lacks its
        Secret. Secrets cannot be watched, so this is checked only for such a pod, and during the
        deletion of the service, which may take the Secret before the server's last start."""
        if service.deleting and self.lacks_secret(service, replica.rid):
            return True
        born = replica.pod_created_at
        if replica.pod is not PodPhase.STARTING or not born or self.clock() - born < USUAL_START:
            return False
        pod = self.kube.find("Pod", service.namespace, service.pod_name(replica.rid))
        if pod and hash_of(pod) != replica.spec_hash.removesuffix(OUTDATED):
            return True
        return self.lacks_secret(service, replica.rid)

    def lacks_secret(self, service: Service, rid: str) -> bool:
        name, namespace = own_secret_name(service, rid), service.namespace
        main = self.kube.read("StatefulSet", namespace, service.replica_name(rid))
        volumes = main["spec"]["template"]["spec"]["volumes"] if main else ()
        sources = (one for each in volumes for one in each.get("projected", {}).get("sources", ()))
        mounted = any(source.get("secret", {}).get("name") == name for source in sources)
        return mounted and self.kube.read("Secret", namespace, name) is None

    def rebuild(
        self, deployment: Deployment, warehouse: Warehouse, service: Service, replica: ReplicaSeen
    ) -> None:
        """Creates the objects of a replica again, with the present definition.

        A server that runs is left alone. A pod that has not started is deleted, because it may wait
        for objects of another definition.
        """
        rid, namespace = replica.rid, service.namespace
        claim = self.kube.read(CLAIM, namespace, service.claim_name(rid))
        if claim is None:
            return
        pod = self.kube.find("Pod", namespace, service.pod_name(rid))
        *files, main = replica_manifests(deployment, warehouse, service, rid, replica.seed)
        meta = main["metadata"]
        existing = self.kube.find("StatefulSet", namespace, meta["name"])
        before = annotations_of(existing) if existing else notes_on_claim(claim)
        runs = pod is not None and replica.pod is PodPhase.READY
        wanted = meta["labels"][names.SPEC_HASH_LABEL]
        same_pod = hash_of(pod) == wanted
        size_gib, storage_class = volume_of(deployment, warehouse, service)
        if (runs and not same_pod) or not has_volume(claim, size_gib, storage_class):
            meta["labels"] = meta["labels"] | {names.SPEC_HASH_LABEL: wanted + OUTDATED}
            if before.get(names.REQUEST) != meta["annotations"][names.REQUEST]:
                meta["annotations"][names.REQUEST] = UNKNOWN
        kept = {key: before[key] for key in RECORDED if key in before}
        meta["annotations"] = kept | meta["annotations"]
        self.expand_claim(claim, size_gib)
        ensure_role_secrets(self.kube, deployment, warehouse)
        if existing is not None:
            change = {"metadata": meta, "spec": {"template": main["spec"]["template"]}}
            self.kube.patch("StatefulSet", namespace, meta["name"], change)
        self.write_files(service, rid, files)
        if existing is None:
            # The rules that start replicas know whether the service sleeps or is stopped.
            main["spec"]["replicas"] = int(replica.pod not in (PodPhase.ABSENT, PodPhase.ENDING))
            self.kube.create(main)
        if pod is not None and not (runs or same_pod):
            self.kube.delete("Pod", namespace, pod["metadata"]["name"])

    def expand(self, service: Service, rid: str, size_gib: int) -> None:
        if claim := self.kube.read(CLAIM, service.namespace, service.claim_name(rid)):
            self.expand_claim(claim, size_gib)

    def expand_claim(self, claim: Document, size_gib: int) -> None:
        """Enlarges the claim if it is smaller, because a server needs space to start and to hand
        over its data. A storage class may forbid that, and the replica is replaced in any case."""
        meta, wanted = claim["metadata"], f"{size_gib}Gi"
        if size_of(claim) < quantity(wanted):
            change = {"spec": {"resources": {"requests": {"storage": wanted}}}}
            with suppress(KubeError):  # its successor gets the larger volume
                self.kube.patch(CLAIM, meta["namespace"], meta["name"], change)

    def write_files(self, service: Service, rid: str, files: list[Document]) -> None:
        """The Secret is immutable. The ConfigMap comes last, because it completes the replica."""
        config, *secrets = files
        for secret in secrets:
            self.kube.delete("Secret", service.namespace, own_secret_name(service, rid))
            self.kube.apply(secret)
        self.kube.apply(config)


def hash_of(pod: Document | None) -> str:
    return str(pod["metadata"]["labels"].get(names.SPEC_HASH_LABEL, "")) if pod else ""


def has_volume(claim: Document, size_gib: int, storage_class: str) -> bool:
    same_class = storage_class in ("", claim["spec"].get("storageClassName"))
    return same_class and size_of(claim) == quantity(f"{size_gib}Gi")


def size_of(claim: Document) -> float:
    return float(quantity(claim["spec"]["resources"]["requests"]["storage"]))
