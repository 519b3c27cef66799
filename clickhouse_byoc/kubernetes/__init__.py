"""Pulumi components for ClickHouse in a Kubernetes cluster that exists already.

See docs/library.md.
"""

from clickhouse_byoc.infra.library.errors import ArgumentError
from clickhouse_byoc.infra.library.pipes import Pipe, PipeArgs
from clickhouse_byoc.infra.library.warehouses import Service, ServiceArgs, Warehouse, WarehouseArgs
from clickhouse_byoc.kubernetes import inputs
from clickhouse_byoc.kubernetes.deployment import Deployment
from clickhouse_byoc.kubernetes.inputs import DeploymentArgs

__all__ = [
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
