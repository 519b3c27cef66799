"""Creates a service from a display name, with a warehouse of its own unless it joins one.

The service is written before its warehouse. Interrupted at any point, this leaves either nothing,
a service that waits for its warehouse, or a complete one:

| interrupted | what is left | a repeat |
|---|---|---|
| before the service | nothing | creates both |
| before the warehouse | a service that waits; it uses no resources | replaces it |
| before the password | both; the controller generates a password | is refused: the name is taken |
"""

from __future__ import annotations

import base64
import re
import time
import unicodedata
from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Any

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.limits import DEFAULT_REPLICAS
from clickhouse_byoc.contract.names import GROUP, MAX_SERVICE_NAME_LENGTH, NAMESPACE
from clickhouse_byoc.contract.new_warehouse import new_warehouse_spec
from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.contract.outline import outline_from, warehouse_name_of
from clickhouse_byoc.contract.routing import Routing
from clickhouse_byoc.errors import (
    AlreadyExistsError,
    OperationError,
    UnreachableError,
)
from clickhouse_byoc.operations.cluster import SECRET, SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.operations.existing_objects import existing_object
from clickhouse_byoc.operations.services.allowlist import Network, allowlist
from clickhouse_byoc.operations.services.changes import new_spec, object_document
from clickhouse_byoc.operations.services.scaling import Scaling, clamp
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.warehouses.server.credentials import credentials_manifest

WITH_WAREHOUSE = f"{GROUP}/created-with-warehouse"
"""Annotation on a service whose warehouse is created right after it."""
FALLBACK_NAME = "service"
MAX_ATTEMPTS = 5
COLLECTION_TIMEOUT_S, RETRY_S = 10, 0.1
PASSWORD = "default_password"  # noqa: S105 - a key


@dataclass(frozen=True, kw_only=True)
class ServiceRequest:
    display_name: str
    scaling: Scaling = field(default_factory=Scaling)
    admits: Sequence[Network] = ()
    """If empty, no client may connect."""
    tags: Mapping[str, str] = field(default_factory=dict)
    warehouse: str | None = None
    """The name of an existing warehouse. None creates a new one."""
    read_only: bool = False
    mysql: bool = False
    routing: Routing | None = None
    warehouse_spec: Mapping[str, Any] = field(default_factory=dict)
    """Applies only to a new warehouse."""


@dataclass(frozen=True, kw_only=True)
class CreatedService:
    service: Document
    warehouse: Document
    password: str | None
    """The password of the user `default`, if the warehouse is new."""


@dataclass(frozen=True, kw_only=True)
class ServiceCreation:
    cluster: Cluster
    namespace: str = NAMESPACE

    def create(self, asked: ServiceRequest) -> CreatedService:
        if asked.warehouse is not None:
            warehouse = existing_object(self.cluster, WAREHOUSE, asked.warehouse, self.namespace)
            service = self.create_object(asked, warehouse)
            return CreatedService(service=service, warehouse=warehouse, password=None)
        service = self.create_object(asked, None)
        name = service["metadata"]["name"]
        try:
            warehouse = self.cluster.create(WAREHOUSE, self.new_warehouse(asked, name))
        except UnreachableError:
            raise  # it may exist
        except OperationError:
            self.cluster.delete(SERVICE, name, self.namespace)
            raise
        return CreatedService(
            service=service, warehouse=warehouse, password=self.first_password(warehouse)
        )

    def new_warehouse(self, asked: ServiceRequest, name: str) -> Document:
        spec = new_warehouse_spec(asked.warehouse_spec)
        return object_document("Warehouse", name, self.namespace, spec)

    def create_object(self, asked: ServiceRequest, warehouse: Document | None) -> Document:
        """Another caller may take the name at the same time."""
        services = Services(cluster=self.cluster, namespace=self.namespace)
        for _ in range(MAX_ATTEMPTS):
            names = {
                each["metadata"]["name"] for each in self.cluster.list(WAREHOUSE, self.namespace)
            }
            found = self.without_remains(asked.display_name, services.documents(), names)
            taken = names | {each["metadata"]["name"] for each in found}
            taken |= {warehouse_name_of(each) for each in found}
            name = object_name(asked.display_name, taken)
            spec = service_spec(asked, asked.warehouse or name)
            document = object_document("Service", name, self.namespace, spec)
            if warehouse is None:
                document["metadata"]["annotations"] = {WITH_WAREHOUSE: ""}
            try:
                return services.add(document, warehouse or self.new_warehouse(asked, name))
            except AlreadyExistsError:
                if services.find(name) is None:
                    raise  # the display name is taken
        raise OperationError("Another request is creating a service with this name.", "Try again.")

    def without_remains(
        self, display_name: str, services: list[Document], warehouses: set[str]
    ) -> list[Document]:
        """Deletes what an interrupted request for the same service has left."""
        kept = []
        for each in services:
            meta, service = each["metadata"], outline_from(each)
            unfinished = WITH_WAREHOUSE in (meta.get("annotations") or {})
            if (
                unfinished
                and service.display_name == display_name
                and service.warehouse not in warehouses
            ):
                self.cluster.delete(SERVICE, meta["name"], self.namespace)
            else:
                kept.append(each)
        return kept

    def first_password(self, warehouse: Document) -> str | None:
        """The controller creates the same Secret if it is faster. A deleted warehouse of the same
        name leaves its Secret until Kubernetes collects it; returns None if that takes too long.
        """
        manifest = credentials_manifest(warehouse_from(warehouse))
        deadline = time.monotonic() + COLLECTION_TIMEOUT_S
        while time.monotonic() < deadline:
            try:
                secret: Document | None = self.cluster.create(SECRET, manifest)
            except AlreadyExistsError:
                secret = self.cluster.find(SECRET, manifest["metadata"]["name"], self.namespace)
            if secret is not None and not is_left_over(secret, warehouse):
                held = (secret.get("data") or {}).get(PASSWORD)
                return base64.b64decode(held).decode() if held else None
            time.sleep(RETRY_S)
        return None


def is_left_over(secret: Document, warehouse: Document) -> bool:
    owners = secret["metadata"].get("ownerReferences") or ()
    return any(
        each["kind"] == WAREHOUSE.name and each["uid"] != warehouse["metadata"]["uid"]
        for each in owners
    )


def service_spec(asked: ServiceRequest, warehouse: str) -> Document:
    role = "primary" if asked.warehouse is None else "secondary"
    scaling = asked.scaling
    if scaling.replicas is None:
        low, high = scaling.range or (DEFAULT_REPLICAS, DEFAULT_REPLICAS)
        scaling = replace(scaling, present_replicas=clamp(DEFAULT_REPLICAS, low, high))
    spec = new_spec(warehouse, role, scaling, read_only=asked.read_only, routing=asked.routing)
    if asked.mysql:
        spec["mysql"] = True
    if asked.tags:
        spec["tags"] = [{"key": key, "value": value} for key, value in asked.tags.items()]
    return spec | {"displayName": asked.display_name, "allowlist": allowlist(asked.admits)}


def object_name(display_name: str, taken: Container[str]) -> str:
    """Returns a name that is valid for services and warehouses, and not in `taken`."""
    plain = unicodedata.normalize("NFKD", display_name).encode("ascii", "ignore").decode().lower()
    words = re.sub(r"[^a-z0-9]+", "-", plain).strip("-")
    name = re.sub(r"^[0-9-]+", "", words) or FALLBACK_NAME
    for number in count(1):
        ending = f"-{number}" if number > 1 else ""
        candidate = name[: MAX_SERVICE_NAME_LENGTH - len(ending)].rstrip("-") + ending
        if candidate not in taken:
            return candidate
    raise AssertionError("unreachable")
