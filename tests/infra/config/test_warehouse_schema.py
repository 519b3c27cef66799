"""The stack file and the controller's model follow the schemas of Warehouse and Service."""

from enum import StrEnum

import pytest

from clickhouse_byoc.contract import model
from clickhouse_byoc.contract.releases import Channel
from clickhouse_byoc.contract.schemas.defaults import field_of
from clickhouse_byoc.contract.schemas.parts import Schema
from clickhouse_byoc.contract.service_spec import SPEC as SERVICE
from clickhouse_byoc.contract.warehouse_spec import SPEC as WAREHOUSE
from clickhouse_byoc.infra.config import warehouses as config

CHOICES = [
    (SERVICE, "role", model.Role),
    (SERVICE, "access", model.Access),
    (SERVICE, "desired", model.Desired),
    (WAREHOUSE, "channel", Channel),
    (WAREHOUSE, "disk", model.Disk),
    (WAREHOUSE, "dataRetention", model.Retention),
    (WAREHOUSE, "dataRetention", config.DataRetention),
    (WAREHOUSE, "storageProfile", config.StorageProfile),
    (WAREHOUSE, "maintenanceWindow.weekday", config.Day),
]


@pytest.mark.parametrize(("schema", "path", "choices"), CHOICES, ids=[row[1] for row in CHOICES])
def test_choices_are_those_of_the_schema(schema: Schema, path: str, choices: type[StrEnum]) -> None:
    assert set(choices) == set(field_of(schema, path)["enum"])


def test_defaults_are_those_of_the_schema() -> None:
    warehouse = config.WarehouseConfig.model_validate(
        {"name": "main", "services": [{"name": "primary", "role": "primary"}]}
    )
    [service] = warehouse.services
    defaults = [
        (SERVICE, "access", service.access),
        (SERVICE, "idle.enabled", service.idle.enabled),
        (SERVICE, "idle.timeoutMinutes", service.idle.timeout_minutes),
        (WAREHOUSE, "channel", warehouse.channel),
        (WAREHOUSE, "storageProfile", warehouse.storage_profile),
        (WAREHOUSE, "acceptExperimental", warehouse.accept_experimental),
        (WAREHOUSE, "seeding", warehouse.seeding),
        (WAREHOUSE, "garbage", warehouse.garbage),
        (WAREHOUSE, "disk", warehouse.disk),
        (WAREHOUSE, "dataRetention", warehouse.data_retention),
        (WAREHOUSE, "keeper.replicas", warehouse.keeper.replicas),
        (WAREHOUSE, "keeper.replicas", model.KeeperSize().replicas),
        (WAREHOUSE, "keeper.memoryGib", model.KeeperSize().memory_gib),
        (WAREHOUSE, "keeper.volumeGib", model.KeeperSize().volume_gib),
        (WAREHOUSE, "replicaVolume.sizeGib", model.Volume().size_gib),
    ]
    assert [path for of, path, value in defaults if field_of(of, path)["default"] != value] == []
