"""Kubernetes API calls of the activator: watch services and request their wake-up."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from datetime import timedelta
from typing import Any

import httpx
import structlog
from lightkube import AsyncClient
from lightkube.core.exceptions import ApiError
from lightkube.types import PatchType

from clickhouse_byoc.contract.names import WAKE
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.controller.activator.directory import Directory
from clickhouse_byoc.controller.activator.target import target_from
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.client import (
    RESOURCES,
    SERVICE,
    resource,
    translate_errors,
)

RETRY_DELAY = timedelta(seconds=1)
WATCH_TIMEOUT_S = 240
ENDPOINT_SLICE = resource("discovery.k8s.io", "v1", "EndpointSlice", "endpointslices")
SERVICE_NAME = "kubernetes.io/service-name"
INGRESS_SERVICES = ["ingress-public", "ingress-private"]

log = structlog.get_logger("activator")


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
        """Runs until cancelled."""
        async with asyncio.TaskGroup() as group:
            group.create_task(retry_forever("services", self._follow_services, directory))
            if self.ingress_namespace:
                group.create_task(retry_forever("the ingress", self._follow_ingress, directory))
            else:
                directory.ingress = frozenset()

    async def _follow_services(self, directory: Directory) -> None:
        resource = RESOURCES[SERVICE]
        listed = self.client.list(resource, namespace=self.namespace)
        directory.replace(parse_readable(target_from, [document async for document in listed]))
        watched = self.client.watch(
            resource,
            namespace=self.namespace,
            resource_version=listed.resourceVersion,
            server_timeout=WATCH_TIMEOUT_S,
        )
        async for event, document in watched:
            if event != "DELETED" and (targets := parse_readable(target_from, [document])):
                directory.put(targets[0])
            else:
                directory.drop(Key(document["metadata"]["namespace"], document["metadata"]["name"]))

    async def _follow_ingress(self, directory: Directory) -> None:
        listed = self.client.list(
            ENDPOINT_SLICE,
            namespace=self.ingress_namespace,
            labels={SERVICE_NAME: INGRESS_SERVICES},
        )
        slices = {each["metadata"]["name"]: addresses(each) async for each in listed}
        directory.ingress = frozenset().union(*slices.values())
        watched = self.client.watch(
            ENDPOINT_SLICE,
            namespace=self.ingress_namespace,
            labels={SERVICE_NAME: INGRESS_SERVICES},
            resource_version=listed.resourceVersion,
            server_timeout=WATCH_TIMEOUT_S,
        )
        async for event, document in watched:
            name = document["metadata"]["name"]
            slices[name] = frozenset() if event == "DELETED" else addresses(document)
            directory.ingress = frozenset().union(*slices.values())


async def retry_forever(
    what: str, follow_once: Callable[[Directory], Awaitable[None]], directory: Directory
) -> None:
    """List everything again after each interruption, because changes may have been missed."""
    while True:
        try:
            await follow_once(directory)
        except (ApiError, httpx.HTTPError) as error:
            log.warning("watch failed", what=what, why=str(error) or type(error).__name__)
            await asyncio.sleep(RETRY_DELAY.total_seconds())


def addresses(endpoint_slice: Mapping[str, Any]) -> frozenset[str]:
    """Returns the addresses of all pods, including those that are not ready or are terminating,
    because they may still have open connections."""
    ends = endpoint_slice.get("endpoints") or ()
    return frozenset(address for end in ends for address in end["addresses"])
