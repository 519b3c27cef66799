"""The Google Cloud provider of a stack."""

import pulumi
import pulumi_gcp

from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.nesting import nested_name


def gcp_provider(
    config: GcpStackConfig, parent: pulumi.Resource | None = None
) -> pulumi_gcp.Provider:
    """Restricted to the deployment's project; with the access account's permissions, if set."""
    opts = pulumi.ResourceOptions(parent=parent)
    return pulumi_gcp.Provider(
        nested_name("gcp", opts),
        project=config.project,
        region=config.region,
        impersonate_service_account=config.access.service_account,
        opts=opts,
    )
