"""A service as the API shows it, from the objects in its cluster."""

from __future__ import annotations

from collections.abc import Iterator

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.mysql import MYSQL_ENDPOINT, mysql_user
from clickhouse_byoc.contract.objects import requested_warehouse, service_from
from clickhouse_byoc.contract.ports import MYSQL_TLS_PORT
from clickhouse_byoc.contract.service_status import ServiceStatus, service_status_of
from clickhouse_byoc.contract.warehouse_spec import Retention
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of
from clickhouse_byoc.operations.services.allowlist import shown_networks
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.operations.warehouses.bucket_role import server_role
from clickhouse_byoc.operations.warehouses.role_request import Place
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.services.progress_document import progress_document, restore_document
from clickhouse_byoc.server.services.scaling_document import scaling_fields
from clickhouse_byoc.server.services.service_state import state_inputs, state_of

PROTOCOLS = {
    "ingress-https": "https",
    "ingress-native-tls": "nativesecure",
    "https": "https",
    "native-tls": "nativesecure",
    "http": "http",
    "native": "native",
}
"""Protocols by endpoint name, best first. The last two lack TLS; ClickHouse Cloud has neither."""


def service_document(
    infrastructure: Infrastructure, service: Document, warehouse: Document | None
) -> Document:
    """Fields without a value are left out."""
    spec, shared = service_from(service), requested_warehouse(warehouse or {})
    status = service_status_of(service)
    state = state_of(state_inputs(spec, status))
    place = Place(
        name=infrastructure.deployment,
        region=infrastructure.region_id,
        account=infrastructure.account_id,
    )
    found: Document = {
        "id": spec.uid,
        "name": spec.shown_name,
        "objectName": spec.name,  # not in the cloud's API: for commands
        "warehouseName": spec.warehouse,  # likewise
        "provider": infrastructure.cloud_provider,
        "region": infrastructure.region_id,
        "byocId": str(infrastructure.id),
        "state": state.value,
        "progress": progress_document(spec, service_view(service), state),
        "restore": restore_document(warehouse) if warehouse and shared.restore_from else None,
        "clickhouseVersion": status.version or None,
        "endpoints": [*endpoints(status), *mysql_endpoint(spec, status)],
        "mysqlEnabled": spec.mysql,  # not in the cloud's API: known before there are endpoints
        "createdAt": service["metadata"]["creationTimestamp"],
        "isPrimary": spec.is_primary,
        "hasSecondaries": spec.is_primary and has_several_services(warehouse),
        "isReadonly": spec.read_only,
        "dataWarehouseId": shared.uid or None,
        "keepsData": shared.retention is Retention.RETAIN,  # not in the cloud's API: at a deletion
        "iamRole": server_role(infrastructure.cloud_provider, place, shared),
        "releaseChannel": shared.channel.value,
        "hasTransparentDataEncryption": shared.encryption is not None,
        "enableCoreDumps": False,
        "ipAccessList": [
            {"source": each.source, "description": each.description}
            for each in shown_networks(spec.allowlist)
        ],
        "privateEndpointIds": list(spec.private_endpoint_ids),
        "availablePrivateEndpointIds": [],
        "tags": [{"key": key, "value": value} for key, value in spec.tags],
        **scaling_fields(spec, status),
    }
    return {name: value for name, value in found.items() if value is not None}


def endpoints(status: ServiceStatus) -> Iterator[Document]:
    """Yields one endpoint for each protocol. Clients use the first that fits."""
    found = {each.name: each for each in status.endpoints}
    shown = set()
    for name, protocol in PROTOCOLS.items():
        if name in found and protocol not in shown:
            shown.add(protocol)
            yield {
                "protocol": protocol,
                "host": found[name].host,
                "port": found[name].port,
                "username": "default",
            }


def mysql_endpoint(service: Service, status: ServiceStatus) -> Iterator[Document]:
    """Reflects a change at once, because the Terraform provider reads it back to see the switch."""
    hosts = {each.name: each.host for each in status.endpoints}
    is_current = status.observed_generation >= service.generation
    host = hosts.get(MYSQL_ENDPOINT if is_current else "ingress-https")
    if service.mysql and host:
        user = mysql_user(service.name)
        yield {"protocol": "mysql", "host": host, "port": MYSQL_TLS_PORT, "username": user}


def has_several_services(warehouse: Document | None) -> bool:
    return (warehouse_status_of(warehouse).services or 0) > 1
