"""Two deployments on Google Cloud in one stack."""

import pulumi

from clickhouse_byoc.gcp import (
    Deployment,
    DeploymentArgs,
    Service,
    ServiceArgs,
    Warehouse,
    WarehouseArgs,
)

REGIONS = {"europe": "europe-west4", "america": "us-central1"}

config = pulumi.Config()

for name, region in REGIONS.items():
    byoc = Deployment(
        name,
        DeploymentArgs(
            project=config.require("project"),
            region=region,
            platform={"images": {"control": config.require("controlImage")}},
        ),
    )
    # The names of resources are unique in the stack; `name` is unique in one deployment.
    sales = Warehouse(f"{name}-sales", WarehouseArgs(deployment=byoc, name="sales"))
    Service(f"{name}-ingest", ServiceArgs(warehouse=sales, name="ingest", role="primary"))
    pulumi.export(name, {"clusterName": byoc.cluster_name, "buckets": byoc.buckets})
