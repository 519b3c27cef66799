"""A service as the API shows it, from the objects in its cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.operations.services.allowlist import networks
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.services.progress_document import progress_document, restore_document
from clickhouse_byoc.server.services.scaling_document import scaling_fields
from clickhouse_byoc.server.services.service_state import signs_in, state_of

PROTOCOLS = {
    "ingress-https": "https",
    "ingress-native-tls": "nativesecure",
    "https": "https",
    "native-tls": "nativesecure",
    "http": "http",
    "native": "native",
}
"""By endpoint name, best first. The last two are without TLS, which ClickHouse Cloud lacks."""


def service_document(
    infrastructure: Infrastructure, service: Document, warehouse: Document | None
) -> Document:
    """Fields without a value are left out."""
    meta, spec = service["metadata"], service["spec"]
    status: Document = service.get("status") or {}
    shared: Document = (warehouse or {}).get("spec") or {}
    state = state_of(signs_in(service))
    found: Document = {
        "id": meta["uid"],
        "name": spec.get("displayName") or meta["name"],
        "objectName": meta["name"],  # not in the cloud's API: for commands
        "provider": infrastructure.cloud_provider,
        "region": infrastructure.region_id,
        "byocId": str(infrastructure.id),
        "state": state.value,
        "progress": progress_document(service, state),
        "restore": restore_document(warehouse),
        "clickhouseVersion": status.get("version"),
        "endpoints": list(endpoints(status)),
        "createdAt": meta["creationTimestamp"],
        "isPrimary": spec["role"] == "primary",
        "isReadonly": spec.get("access") == "readOnly",
        "dataWarehouseId": warehouse["metadata"]["uid"] if warehouse else None,
        "releaseChannel": shared.get("channel", "default"),
        "hasTransparentDataEncryption": "encryption" in shared,
        "enableCoreDumps": False,
        "ipAccessList": [
            {"source": each.source, "description": each.description}
            for each in networks(spec.get("allowlist"))
        ],
        "privateEndpointIds": [each["id"] for each in spec.get("privateEndpoints") or ()],
        "availablePrivateEndpointIds": [],
        "tags": [
            {"key": each["key"], "value": each.get("value", "")} for each in spec.get("tags") or ()
        ],
        **scaling_fields(service),
    }
    return {name: value for name, value in found.items() if value is not None}


def endpoints(status: Mapping[str, Any]) -> Iterator[Document]:
    """One for each protocol. Clients use the first that fits."""
    found = {each["name"]: each for each in status.get("endpoints") or ()}
    shown = set()
    for name, protocol in PROTOCOLS.items():
        if name in found and protocol not in shown:
            shown.add(protocol)
            yield {
                "protocol": protocol,
                "host": found[name]["host"],
                "port": found[name]["port"],
                "username": "default",
            }
