"""Follows the services in the cluster and knows how to reach each of them."""

from __future__ import annotations

import threading
from dataclasses import replace
from datetime import timedelta

import httpx2

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Front
from clickhouse_byoc.contract.names import APP_LABEL, GROUP, SERVICE_LABEL, VERSION
from clickhouse_byoc.contract.outline import ROUTING_FIELDS
from clickhouse_byoc.contract.stored_spec import (
    stored_fields,
    stored_spec,
)
from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.routes import RoutedService, routed_service, running_replica
from clickhouse_byoc.object_cache.informer import Informer, Scope
from clickhouse_byoc.object_cache.object_store import Change, ObjectStore
from clickhouse_byoc.warehouses.manifests.parts import SERVER_APP
from clickhouse_byoc.warehouses.manifests.service import ACTIVATOR_SELECTOR, CLOSED, FRONT

OURS, KUBERNETES = "our Service", "Service"
HEADLESS = "None"


class Services:
    def __init__(self, http: httpx2.Client, namespace: str) -> None:
        self.changed = threading.Event()
        self.routed: dict[str, RoutedService] = {}
        self.addresses: dict[str, str] = {}
        """Cluster addresses by name of the Kubernetes Service."""
        self.asleep: dict[str, bool] = {}
        """Kubernetes Services that lead to the activator, other than for a move of clients."""
        self.replicas: dict[str, Replica] = {}
        own = f"/apis/{GROUP}/{VERSION}/namespaces/{namespace}/services"
        plain = f"/api/v1/namespaces/{namespace}/services"
        self.informers = (
            Informer(
                Scope(kind=OURS, namespace=namespace),
                ObjectStore(kind=OURS, keep=trim_own_service),
                http,
                own,
                self.on_service_change,
            ),
            Informer(
                Scope(kind=KUBERNETES, namespace=namespace, labels=SERVICE_LABEL),
                ObjectStore(kind=KUBERNETES, keep=trim_kubernetes_service),
                http,
                plain,
                self.on_address_change,
            ),
            Informer(
                Scope(
                    kind="Pod",
                    namespace=namespace,
                    labels=f"{APP_LABEL}={SERVER_APP},{SERVICE_LABEL}",
                ),
                ObjectStore(kind="Pod", keep=trim_server_pod),
                http,
                f"/api/v1/namespaces/{namespace}/pods",
                self.on_pod_change,
            ),
        )

    def start(self) -> None:
        for informer in self.informers:
            informer.start()

    def stop(self) -> None:
        for informer in self.informers:
            informer.stop()

    @property
    def is_synced(self) -> bool:
        return all(informer.synced.is_set() for informer in self.informers)

    @property
    def silent_for(self) -> timedelta:
        """Time since the API server last sent anything."""
        return max(informer.silent_for for informer in self.informers)

    @property
    def alive(self) -> bool:
        return all(informer.thread.is_alive() for informer in self.informers)

    def on_service_change(self, change: Change) -> None:
        """Most changes are of the status, and do not matter here."""
        name = change.document["metadata"]["name"]
        found = None if change.event == "DELETED" else routed_service(change.document)
        if change_entry(self.routed, name, found):
            self.changed.set()

    def on_address_change(self, change: Change) -> None:
        name = change.document["metadata"]["name"]
        address = change.document["spec"].get("clusterIP", "")
        gone = change.event == "DELETED" or address in ("", HEADLESS)
        gone |= change.document.get("front") == CLOSED  # no host name leads to it then
        selector = change.document["spec"].get("selector") or {}
        asleep = not gone and selector.get(APP_LABEL) == ACTIVATOR_SELECTOR[APP_LABEL]
        asleep &= change.document.get("front") != Front.HELD
        moved = change_entry(self.addresses, name, None if gone else address)
        if change_entry(self.asleep, name, asleep or None) or moved:
            self.changed.set()

    def on_pod_change(self, change: Change) -> None:
        found = None if change.event == "DELETED" else running_replica(change.document)
        if change_entry(self.replicas, change.document["metadata"]["name"], found):
            self.changed.set()

    def all_replicas(self) -> list[Replica]:
        """A service gives its clients to the activator before its replicas stop."""
        read_only = {each.client_service for each in list(self.routed.values()) if each.read_only}
        return sorted(
            replace(
                each,
                serving=each.serving and each.client_service not in self.asleep,
                read_only=each.client_service in read_only,
            )
            for each in list(self.replicas.values())
        )


def change_entry[T](entries: dict[str, T], name: str, value: T | None) -> bool:
    """Removes the entry if `value` is None. Returns whether anything changed."""
    if entries.get(name) == value:
        return False
    if value is None:
        del entries[name]
    else:
        entries[name] = value
    return True


def trim_own_service(document: Document) -> Document:
    spec = stored_fields(stored_spec(document), ROUTING_FIELDS)
    status = stored_fields(document.get("status") or {}, ["placement"])
    return {"metadata": kept_metadata(document), "spec": spec, "status": status}


def trim_kubernetes_service(document: Document) -> Document:
    spec = {key: document["spec"].get(key, "") for key in ("clusterIP", "selector")}
    front = (document["metadata"].get("annotations") or {}).get(FRONT)
    return {"metadata": kept_metadata(document), "spec": spec, "front": front}


def trim_server_pod(document: Document) -> Document:
    status = document.get("status") or {}
    return {
        "metadata": kept_metadata(document) | {"labels": document["metadata"]["labels"]},
        "status": {key: status.get(key) for key in ("podIP", "phase", "conditions")},
    }


def kept_metadata(document: Document) -> Document:
    kept = ("name", "uid", "resourceVersion", "deletionTimestamp")
    return {key: value for key, value in document["metadata"].items() if key in kept}
