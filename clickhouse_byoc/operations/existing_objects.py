"""Reads an object that a user has named."""

from __future__ import annotations

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import NotFoundError
from clickhouse_byoc.operations.cluster import Cluster, Kind


def existing_object(cluster: Cluster, kind: Kind, name: str, namespace: str) -> Document:
    """Raises NotFoundError with the names of the existing objects."""
    found = cluster.find(kind, name, namespace)
    if found is None:
        names = sorted(map(name_of, cluster.list(kind, namespace)))
        raise NotFoundError(
            f"There is no {kind.name.lower()} {name!r} in namespace {namespace}.",
            f"Existing ones: {', '.join(names) or 'none'}.",
        )
    return found


def name_of(document: Document) -> str:
    """The name, with the display name if it has one."""
    from clickhouse_byoc.contract.outline import display_name_of  # slow to import

    name, given = str(document["metadata"]["name"]), display_name_of(document)
    return f"{name} ({given})" if given not in ("", name) else name
