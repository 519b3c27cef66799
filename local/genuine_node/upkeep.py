"""What EKS and its add-ons do for a cluster beside running it: volumes for claims, the name
service, rights of the API server at the nodes, and the programs of add-ons."""

from __future__ import annotations

import asyncio
import logging
from pathlib import Path

from clickhouse_byoc.local.genuine_node.addons import Document, documents
from clickhouse_byoc.local.genuine_node.plan import VOLUMES
from clickhouse_byoc.local.kubelet.cluster.client import Client
from clickhouse_byoc.local.kubelet.cluster.events import Recorder
from clickhouse_byoc.local.kubelet.cluster.ingress_certificate import IngressCertificate
from clickhouse_byoc.local.kubelet.cluster.objects import Json
from clickhouse_byoc.local.kubelet.cluster.reflector import Change, Reflector
from clickhouse_byoc.local.kubelet.errors import ApiError, ApiUnreachableError
from clickhouse_byoc.local.kubelet.runtime.images import ImageMap
from clickhouse_byoc.local.kubelet.volumes.claims import Claims

log = logging.getLogger(__name__)
APPLY = "application/apply-patch+yaml"
RETRY_S = 0.2
EVERY_NODE = {"key": "kubernetes.io/os", "operator": "In", "values": ["linux"]}


async def maintain_cluster(kubeconfig: Path, folder: Path, images: ImageMap) -> None:
    """Volumes are folders below `folder`, which every node sees at VOLUMES."""
    async with LocalVolumes(kubeconfig) as client:
        for document in documents():
            await apply(client, document)
        recorder = Recorder(client)
        claims = Claims(client, recorder, folder)
        certificate = IngressCertificate(client, kubeconfig.parent)
        await asyncio.gather(
            recorder.run(),
            claims.claims.run(),
            claims.volumes.run(),
            claims.run(),
            certificate.namespaces.run(),
            certificate.run(),
            Reflector(client, "/api/v1/pods", lambda change: pull(change, images)).run(),
        )


def pull(change: Change, images: ImageMap) -> None:
    """Containers restart until their program is there."""
    spec = (change.new or {}).get("spec", {})
    for container in (*spec.get("initContainers", ()), *spec.get("containers", ())):
        images.pull(container["image"])


class LocalVolumes(Client):
    """Turns each volume that is meant for the EBS driver into a node-local volume."""

    async def create(self, path: str, body: Json) -> Json:
        if body.get("kind") == "PersistentVolume":
            body = {**body, "spec": local_volume(body)}
        return await super().create(path, body)


def local_volume(volume: Json) -> Json:
    spec = {name: value for name, value in volume["spec"].items() if name != "csi"}
    return {
        **spec,
        "local": {"path": str(VOLUMES / volume["metadata"]["name"])},
        "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [EVERY_NODE]}]}},
    }


async def apply(client: Client, document: Document) -> None:
    """Retries until accepted: the API server creates its own namespaces and classes as it
    starts."""
    while True:
        try:
            await client.patch(f"{path_of(document)}?fieldManager=byoc-local", document, APPLY)
            return
        except (ApiError, ApiUnreachableError) as error:
            log.info("%s %s: %s", document["kind"], document["metadata"]["name"], error)
        await asyncio.sleep(RETRY_S)


def path_of(document: Document) -> str:
    version, metadata = document["apiVersion"], document["metadata"]
    root = f"/apis/{version}" if "/" in version else f"/api/{version}"
    namespace = f"/namespaces/{metadata['namespace']}" if "namespace" in metadata else ""
    return f"{root}{namespace}/{document['kind'].lower()}s/{metadata['name']}"
