"""Writes the objects of services that have been running for a while, with their pods and claims.

The controller adds the status, and anything else that it misses.
"""

import ipaddress
import itertools
import json
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import timedelta

from benchmarks.simulated_cluster import FACTS, service_document, warehouse_document
from benchmarks.simulated_controller import DATABASES_OF_ALL, PRELOADED
from clickhouse_byoc.clouds.cloud import DEFAULT, find_cloud
from clickhouse_byoc.contract import names
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.keeper_ensemble import Standing, first_members
from clickhouse_byoc.contract.objects import deployment_from, service_from, warehouse_from
from clickhouse_byoc.contract.timestamps import format_timestamp
from clickhouse_byoc.controller.__main__ import now
from clickhouse_byoc.controller.kubernetes.client import KubeClient
from clickhouse_byoc.controller.kubernetes.server_passwords import ServerPasswords
from clickhouse_byoc.warehouses.admission import MAX_SERVICES
from clickhouse_byoc.warehouses.keeper.manifests import keeper_manifests
from clickhouse_byoc.warehouses.manifests.replica import replica_manifests
from clickhouse_byoc.warehouses.manifests.service import service_manifests
from clickhouse_byoc.warehouses.server.credentials import credentials_manifest
from tests.controller.memory_kube import pod_names
from tests.controller.pod_faker import NODE, ready_status

THREADS = 6


class Preloader:
    def __init__(self, kube: KubeClient, replicas: int, block: int) -> None:
        self.kube, self.replicas = kube, replicas
        self.first_address = ipaddress.ip_address(f"127.{block}.64.1")
        self.deployment = deployment_from(FACTS, find_cloud(DEFAULT).servers(FACTS["region"]))
        self.numbers = itertools.count()

    def load(self, services: int) -> None:
        account = {"name": "default", "namespace": names.NAMESPACE}
        self.kube.create({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": account})
        groups = [range(services)[n : n + MAX_SERVICES] for n in range(0, services, MAX_SERVICES)]
        with ThreadPoolExecutor(THREADS) as threads:
            list(threads.map(self.load_warehouse, groups))

    def load_warehouse(self, services: range) -> None:
        name = f"w{services[0] // MAX_SERVICES}"
        warehouse = warehouse_from(self.create_guarded(warehouse_document(name)))
        members = first_members(warehouse.keeper.replicas, Standing.MEMBER)
        self.kube.create(credentials_manifest(warehouse))
        passwords = ServerPasswords(kube=self.kube, clock=now, services_of=lambda _: ())
        self.kube.create(passwords.desired_secret(warehouse) or {})
        for document in keeper_manifests(self.deployment, replace(warehouse, recorded=members)):
            self.kube.create(document)
            if document["kind"] == "StatefulSet":
                self.create_pods(document, {})
        for number in services:
            asked = service_document(
                f"s{number}", name, self.replicas, primary=number == services[0]
            )
            service = service_from(self.create_guarded(asked))
            for document in service_manifests(service):
                self.kube.create(document)
            for _ in range(self.replicas):
                rid = f"{PRELOADED}{next(self.numbers):05}"
                files, main = replica_manifests(self.deployment, warehouse, service, rid)
                self.kube.create(files)
                self.create_pods(main, {names.SERVING_LABEL: "true"})
                main["metadata"]["annotations"] |= notes_of_serving_replica()
                self.kube.create(main)

    def create_guarded(self, document: Document) -> Document:
        document["metadata"]["finalizers"] = [names.FINALIZER]
        return self.kube.create(document)

    def create_pods(self, document: Document, pod_labels: dict[str, str]) -> None:
        """The claims and ready pods of a StatefulSet."""
        template = document["spec"]["template"]
        for name in pod_names(document):
            volumes = list(template["spec"]["volumes"])
            for claim in document["spec"]["volumeClaimTemplates"]:
                volume, labels = claim["metadata"]["name"], claim["metadata"]["labels"]
                self.create_core("PersistentVolumeClaim", f"{volume}-{name}", labels, claim["spec"])
                source = {"claimName": f"{volume}-{name}"}
                volumes.append({"name": volume, "persistentVolumeClaim": source})
            spec = template["spec"] | {"nodeName": NODE, "volumes": volumes}
            self.create_core("Pod", name, template["metadata"]["labels"] | pod_labels, spec)
            address = str(self.first_address + next(self.numbers))
            self.kube.patch_status("Pod", names.NAMESPACE, name, ready_status(address))

    def create_core(self, kind: str, name: str, labels: dict[str, str], spec: Document) -> None:
        meta = {"name": name, "namespace": names.NAMESPACE, "labels": labels}
        self.kube.create({"apiVersion": "v1", "kind": kind, "metadata": meta, "spec": spec})


def notes_of_serving_replica() -> dict[str, str]:
    """The controller would recheck databases that were recorded before the pod started."""
    moment = format_timestamp(now() + timedelta(seconds=1))
    return {
        names.SERVED_AT: moment,
        names.ADMITTED_AT: moment,
        names.DATABASES: json.dumps({name: uuid for uuid, name in DATABASES_OF_ALL.items()}),
        names.DATABASES_RECORDED: json.dumps({"at": moment, "revision": 0}),
    }
