"""Checks a service before it is created, changed or deleted.

Rules that involve other services are those of the controller. The API server checks the schema.
"""

from __future__ import annotations

from collections.abc import Sequence

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.objects import service_from, warehouse_from
from clickhouse_byoc.contract.outline import outline_from, warehouse_name_of
from clickhouse_byoc.errors import AlreadyExistsError, InvalidRequestError, OperationError
from clickhouse_byoc.warehouses.admission import admit_among, admit_stop, is_older


def check_creation(service: Document, warehouse: Document, services: Sequence[Document]) -> None:
    new, shared = service_from(service), warehouse_from(warehouse)
    existing = [service_from(each) for each in services]
    if any(each.name == new.name for each in existing):
        raise AlreadyExistsError(f"The service {new.name} already exists.", "Choose another name.")
    check_name(service, services)
    if new.is_primary and new.read_only:
        raise InvalidRequestError(
            "The first service of a warehouse cannot be read-only.",
            "Name a warehouse that has a primary, or create a service that writes.",
        )
    primaries = [each for each in existing if each.warehouse == new.warehouse and each.is_primary]
    if shared.deleting or any(each.deleting for each in primaries):
        raise OperationError(f"Warehouse {new.warehouse} or its primary is being deleted.")
    verdict = admit_among(new, shared, existing)
    if not verdict.accepted:
        raise OperationError(f"Cannot create {new.name}: {verdict.message}.")


def check_name(service: Document, services: Sequence[Document]) -> None:
    own = outline_from(service)
    for other in map(outline_from, services):
        if other.name != own.name and own.shown_name in (other.name, other.display_name):
            raise AlreadyExistsError(
                f"The service {other.name} of warehouse {other.warehouse} is already called"
                f" {own.shown_name}.",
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
    """Returns whether the service is the primary. Of several, the controller accepts the oldest."""
    own = service_from(service)
    others = map(service_from, siblings(service, services))
    return own.is_primary and not any(each.is_primary and is_older(each, own) for each in others)


def is_deleting(document: Document) -> bool:
    return "deletionTimestamp" in document["metadata"]


def siblings(service: Document, services: Sequence[Document]) -> list[Document]:
    """The other services of its warehouse."""
    others = (each for each in services if each["metadata"]["name"] != service["metadata"]["name"])
    return [each for each in others if warehouse_name_of(each) == warehouse_name_of(service)]
