"""A deployment on AWS with one warehouse and one service."""

import pulumi

from clickhouse_byoc.aws import (
    Deployment,
    DeploymentArgs,
    Service,
    ServiceArgs,
    Warehouse,
    WarehouseArgs,
)

config = pulumi.Config()

byoc = Deployment(
    "acme",
    DeploymentArgs(
        region="us-east-1",
        account=config.require("account"),
        network={"zones": ["us-east-1a", "us-east-1b", "us-east-1c"]},
        # The network from which you run `pulumi up`.
        cluster={"api_allowed_cidrs": [config.require("adminCidr")]},
        platform={"images": {"control": config.require("controlImage")}},
    ),
)
sales = Warehouse("sales", WarehouseArgs(deployment=byoc))
Service("ingest", ServiceArgs(warehouse=sales, role="primary", memory_gib=8))

pulumi.export("clusterName", byoc.cluster_name)
pulumi.export("dataBucket", byoc.buckets["data"])
