"""Services as JSON, rendered once for each change of their objects."""

from __future__ import annotations

import json
import threading
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any
from uuid import UUID

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
from clickhouse_byoc.server.clusters.cluster_state import ClusterState
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.services.service_document import service_document


@dataclass(frozen=True, eq=False)
class RenderedService:
    service: Document
    warehouse: Document | None
    document: dict[str, Any]

    @cached_property
    def id(self) -> UUID:
        return UUID(self.service["metadata"]["uid"])

    @cached_property
    def text(self) -> bytes:
        return json.dumps(self.document, ensure_ascii=False, separators=(",", ":")).encode()

    @cached_property
    def tags(self) -> dict[str, str]:
        return {each["key"]: each["value"] for each in self.document["tags"]}


@dataclass(frozen=True, eq=False)
class RenderedCluster:
    """All services of one cluster at one moment."""

    documents: object
    place: tuple[str, str]
    services: Sequence[RenderedService]

    @cached_property
    def by_id(self) -> dict[UUID, RenderedService]:
        return {each.id: each for each in self.services}

    @cached_property
    def text(self) -> bytes:
        return b",".join(each.text for each in self.services)


class RenderedServices:
    """Objects in a state are never changed in place, so the same object means the same text."""

    def __init__(self) -> None:
        self._clusters: dict[UUID, RenderedCluster] = {}
        self._lock = threading.Lock()

    def of(self, infrastructure: Infrastructure, state: ClusterState) -> RenderedCluster:
        place = (infrastructure.cloud_provider, infrastructure.region_id)
        known = self._clusters.get(infrastructure.id)
        if known is not None and known.documents is state.documents and known.place == place:
            return known
        with self._lock:
            reusable = known if known is not None and known.place == place else None
            found = rendered(infrastructure, state, place, reusable)
            self._clusters[infrastructure.id] = found
            return found


def rendered(
    infrastructure: Infrastructure,
    state: ClusterState,
    place: tuple[str, str],
    before: RenderedCluster | None,
) -> RenderedCluster:
    known = before.by_id if before else {}
    warehouses = {each["metadata"]["name"]: each for each in state.all(WAREHOUSE)}
    services = []
    for service in sorted(state.all(SERVICE), key=age):
        warehouse = warehouses.get(service["spec"]["warehouse"])
        same = known.get(UUID(service["metadata"]["uid"]))
        if same is None or same.service is not service or same.warehouse is not warehouse:
            document = service_document(infrastructure, service, warehouse)
            same = RenderedService(service, warehouse, document)
        services.append(same)
    return RenderedCluster(state.documents, place, services)


def age(service: Document) -> tuple[str, str]:
    return service["metadata"]["creationTimestamp"], service["metadata"]["name"]
