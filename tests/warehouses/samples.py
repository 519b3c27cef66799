"""A deployment, a warehouse and two services, from which each test changes what matters to it."""

from dataclasses import replace
from datetime import UTC, datetime

from clickhouse_byoc.clouds.aws.servers import s3_servers
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.server_config import server_config_from
from clickhouse_byoc.contract.service_spec import Access, Role, Size
from clickhouse_byoc.contract.warehouse_spec import Disk
from clickhouse_byoc.warehouses.server.replica_config import Layer, replica_config

NOW = datetime(2026, 1, 5, 12, tzinfo=UTC)

DEPLOYMENT = Deployment(
    name="acme",
    cloud="aws",
    region="eu-central-1",
    data_bucket="acme-data",
    image_server="clickhouse/clickhouse-server:26.9",
    image_keeper="clickhouse/clickhouse-keeper:26.9",
    server_service_account="clickhouse-server",
    keeper_service_account="clickhouse-keeper",
    server_cloud=s3_servers("eu-central-1", "https://s3.eu-central-1.amazonaws.com"),
)
LAKE = Warehouse(name="lake", namespace="clickhouse", uid="0a1b2c3d-4e5f", disk=Disk.VOLUME)
MAIN = Service(
    name="main",
    namespace="clickhouse",
    uid="uid-main",
    warehouse="lake",
    role=Role.PRIMARY,
    replicas=2,
    size=Size(units=2),
    smallest=Size(units=2),
    largest=Size(units=8),
    zone_safe_inserts=False,  # many tests run one server, or keep the second one behind
    created_at=NOW,
    finalizing=True,
)
READER = Service(
    name="reader",
    namespace="clickhouse",
    uid="uid-reader",
    warehouse="lake",
    role=Role.SECONDARY,
    access=Access.READ_ONLY,
    replicas=1,
    size=Size(units=2),
    smallest=Size(units=2),
    largest=Size(units=2),
    zone_safe_inserts=False,
    created_at=NOW,
    finalizing=True,
)


POSTGRES = {
    "host": "db",
    "database": "shop",
    "tableMappings": [{"sourceTable": "t", "targetTable": "t"}],
}
POSTGRES_PIPE = pipe_from(
    {
        "metadata": {"name": "shop", "namespace": "clickhouse"},
        "spec": {"service": "main", "source": {"postgres": POSTGRES}},
    }
)


def with_own_settings(settings: dict[str, object], service: Service = MAIN) -> Service:
    own = Layer(owner="warehouse", config=server_config_from({"settings": settings}))
    nothing = Layer(owner="service", config=server_config_from(None))
    return replace(service, replica_config=replica_config(own, nothing, "key"))
