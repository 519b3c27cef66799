"""What is checked before a service is created, changed or deleted.

Rules that involve other services are those of the controller. The API server checks the schema.
"""

from __future__ import annotations

from collections.abc import Sequence

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.objects import service_from, warehouse_from
from clickhouse_byoc.errors import AlreadyExistsError, InvalidRequestError, OperationError
from clickhouse_byoc.warehouses.admission import admit_among, admit_stop, is_older

NOT_CREATED = {"uid": "", "creationTimestamp": "9999-01-01T00:00:00Z"}
"""Metadata of an object that will be newer than all existing ones."""


def check_creation(service: Document, warehouse: Document, services: Sequence[Document]) -> None:
    name, spec = service["metadata"]["name"], service["spec"]
    if any(each["metadata"]["name"] == name for each in services):
        raise AlreadyExistsError(f"The service {name} already exists.", "Choose another name.")
    check_name(service, services)
    if spec["role"] == "primary" and spec.get("access") == "readOnly":
        raise InvalidRequestError(
            "The first service of a warehouse cannot be read-only.",
            "Name a warehouse that has a primary, or create a service that writes.",
        )
    primaries = [each for each in siblings(service, services) if each["spec"]["role"] == "primary"]
    if any(map(is_deleting, (warehouse, *primaries))):
        raise OperationError(f"Warehouse {spec['warehouse']} or its primary is being deleted.")
    verdict = admit_among(
        service_from(service | {"metadata": service["metadata"] | NOT_CREATED}),
        warehouse_from(warehouse | {"metadata": NOT_CREATED | warehouse["metadata"]}),
        list(map(service_from, services)),
    )
    if not verdict.accepted:
        raise OperationError(f"Cannot create {name}: {verdict.message}.")


def check_name(service: Document, services: Sequence[Document]) -> None:
    own = service["metadata"]["name"]
    shown = service["spec"].get("displayName", own)
    for other in services:
        name, spec = other["metadata"]["name"], other["spec"]
        if name != own and shown in (name, spec.get("displayName")):
            raise AlreadyExistsError(
                f"The service {name} of warehouse {spec['warehouse']} is already called {shown}.",
                "Choose another name.",
            )


def check_stop(service: Document, services: Sequence[Document]) -> None:
    verdict = admit_stop(service_from(service), [*map(service_from, siblings(service, services))])
    if not verdict.accepted:
        name = service["metadata"]["name"]
        raise OperationError(f"Cannot stop {name}: {verdict.message}.", "Delete them first.")


def check_deletion(service: Document, services: Sequence[Document]) -> None:
    """A deletion cannot be taken back, and would continue when the last secondary is deleted."""
    others = siblings(service, services)
    names = [each["metadata"]["name"] for each in others if not is_deleting(each)]
    if names and owns_warehouse(service, services):
        raise OperationError(
            f"{service['metadata']['name']} is the primary of its warehouse, and other services"
            f" need it: {', '.join(names)}.",
            "Delete them first.",
        )


def owns_warehouse(service: Document, services: Sequence[Document]) -> bool:
    """Whether it is the primary. Of several, the controller accepts the oldest."""
    own = service_from(service)
    others = map(service_from, siblings(service, services))
    return own.is_primary and not any(each.is_primary and is_older(each, own) for each in others)


def is_deleting(document: Document) -> bool:
    return "deletionTimestamp" in document["metadata"]


def siblings(service: Document, services: Sequence[Document]) -> list[Document]:
    """The other services of its warehouse."""
    return [
        each
        for each in services
        if each["spec"]["warehouse"] == service["spec"]["warehouse"]
        and each["metadata"]["name"] != service["metadata"]["name"]
    ]
