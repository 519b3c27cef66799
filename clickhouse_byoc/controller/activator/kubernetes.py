"""Kubernetes API calls of the activator: watch services and request their wake-up."""

import asyncio

from lightkube import AsyncClient
from lightkube.types import PatchType

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import API_VERSION, WAKE
from clickhouse_byoc.contract.stored_spec import stored_fields
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.controller.activator.directory import Directory
from clickhouse_byoc.controller.activator.target import target_from
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.client import (
    RESOURCES,
    SERVICE,
    connection_for,
    translate_errors,
)
from clickhouse_byoc.object_cache.informer import Informer, Scope
from clickhouse_byoc.object_cache.object_store import Change, ObjectStore

SLICE = "EndpointSlice"
SYNC_POLL_S = 0.05
INGRESS_SERVICES = ["ingress-public", "ingress-private"]
INGRESS_LABELS = f"kubernetes.io/service-name in ({','.join(INGRESS_SERVICES)})"


class Kubernetes:
    def __init__(self, client: AsyncClient, namespace: str, ingress_namespace: str = "") -> None:
        """`ingress_namespace` is empty if the deployment has no ingress."""
        self.client = client
        self.namespace = namespace
        self.ingress_namespace = ingress_namespace

    async def wake(self, key: Key, sleep: str) -> None:
        change = {"metadata": {"annotations": {WAKE: sleep}}}
        with translate_errors(f"wake service {key}"):
            await self.client.patch(
                RESOURCES[SERVICE],
                key.name,
                change,
                namespace=key.namespace,
                patch_type=PatchType.MERGE,
            )

    async def follow(self, directory: Directory) -> None:
        """Runs until cancelled. The informers have threads, and hand changes to the event loop."""
        loop = asyncio.get_running_loop()

        def on_service_change(change: Change) -> None:
            loop.call_soon_threadsafe(apply_change, directory, change)

        def on_ingress_change(_: Change) -> None:
            loop.call_soon_threadsafe(update_ingress)

        def update_ingress() -> None:
            if ingress.synced.is_set() or not self.ingress_namespace:
                slices = ingress.store.select({})
                directory.ingress = frozenset().union(*(each["addresses"] for each in slices))

        with connection_for(self.client) as http:
            services = Informer(
                Scope(kind=SERVICE, namespace=self.namespace),
                ObjectStore(kind=SERVICE, keep=keep_target),
                http,
                f"/apis/{API_VERSION}/namespaces/{self.namespace}/services",
                on_service_change,
            )
            ingress = Informer(
                Scope(kind=SLICE, namespace=self.ingress_namespace, labels=INGRESS_LABELS),
                ObjectStore(kind=SLICE, keep=keep_addresses),
                http,
                f"/apis/discovery.k8s.io/v1/namespaces/{self.ingress_namespace}/endpointslices",
                on_ingress_change,
            )
            informers = [services, ingress] if self.ingress_namespace else [services]
            try:
                for each in informers:
                    each.start()
                while not all(each.synced.is_set() for each in informers):
                    await asyncio.sleep(SYNC_POLL_S)
                await asyncio.sleep(0)  # lets the changes of the first lists be applied
                update_ingress()
                directory.mark_synced()
                await asyncio.Event().wait()
            finally:
                for each in informers:
                    each.stop()


def apply_change(directory: Directory, change: Change) -> None:
    meta = change.document["metadata"]
    if change.event != "DELETED" and (targets := change.document["targets"]):
        directory.put(targets[0])
    else:
        directory.drop(Key(meta["namespace"], meta["name"]))


def keep_target(service: Document) -> Document:
    """`targets` is empty for a service that cannot be read."""
    return {"metadata": identity_of(service), "targets": parse_readable(target_from, [service])}


def keep_addresses(endpoint_slice: Document) -> Document:
    """Also keeps the addresses of pods that are not ready or are terminating, because they may
    still have open connections."""
    ends = endpoint_slice.get("endpoints") or ()
    found = [address for end in ends for address in end["addresses"]]
    return {"metadata": identity_of(endpoint_slice), "addresses": found}


def identity_of(document: Document) -> Document:
    return stored_fields(document["metadata"], ("name", "namespace", "uid", "resourceVersion"))
