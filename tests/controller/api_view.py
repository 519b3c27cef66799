"""A service of the in-memory controller as the control plane's API shows it."""

from typing import Any

from clickhouse_byoc.contract.names import GROUP, NAMESPACE
from clickhouse_byoc.server.api.responses import json_value
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.services.service_document import service_document
from tests.controller.stage import Stage


def api_service(stage: Stage, name: str) -> dict[str, Any]:
    service = stage.kube.find(f"{GROUP}/Service", NAMESPACE, name)
    assert service is not None
    warehouse = stage.kube.find(f"{GROUP}/Warehouse", NAMESPACE, service["spec"]["warehouse"])
    infrastructure = Infrastructure(
        cloud_provider="aws", deployment="acme", region_id="us-east-1", account_id="111111111111"
    )
    return json_value(service_document(infrastructure, service, warehouse))
