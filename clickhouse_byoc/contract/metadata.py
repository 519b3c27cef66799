"""The metadata that the types of all custom resources have."""

from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.documents import DRAFT, ReadOnlyDocument
from clickhouse_byoc.contract.names import FINALIZER
from clickhouse_byoc.contract.timestamps import parse_timestamp


@dataclass(frozen=True, kw_only=True)
class Metadata:
    name: str
    namespace: str
    uid: str
    generation: int = 1
    deleting: bool = False
    finalizing: bool = False
    """Our finalizer is set."""


def metadata_fields(document: ReadOnlyDocument) -> dict[str, Any]:
    """Returns the arguments for `Metadata`, and `created_at`."""
    meta = DRAFT | document.get("metadata", {})
    return {
        "name": meta["name"],
        "namespace": meta["namespace"],
        "uid": meta["uid"],
        "generation": meta.get("generation", 1),
        "deleting": "deletionTimestamp" in meta,
        "finalizing": FINALIZER in meta.get("finalizers", ()),
        "created_at": parse_timestamp(meta["creationTimestamp"]),
    }
