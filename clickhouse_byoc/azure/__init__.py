"""Pulumi components for ClickHouse on Azure: a whole deployment, and what runs in it.

See docs/library.md.
"""

from clickhouse_byoc.azure import inputs
from clickhouse_byoc.azure.deployment import Deployment
from clickhouse_byoc.azure.inputs import DeploymentArgs
from clickhouse_byoc.infra.azure.provider import FEATURES as PROVIDER_FEATURES
from clickhouse_byoc.infra.library.errors import ArgumentError
from clickhouse_byoc.infra.library.pipes import Pipe, PipeArgs
from clickhouse_byoc.infra.library.warehouses import Service, ServiceArgs, Warehouse, WarehouseArgs

__all__ = [
    "PROVIDER_FEATURES",
    "ArgumentError",
    "Deployment",
    "DeploymentArgs",
    "Pipe",
    "PipeArgs",
    "Service",
    "ServiceArgs",
    "Warehouse",
    "WarehouseArgs",
    "inputs",
]
