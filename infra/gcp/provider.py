"""The Google Cloud provider of a stack."""

import pulumi_gcp

from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig


def gcp_provider(config: GcpStackConfig) -> pulumi_gcp.Provider:
    """Restricted to the deployment's project; with the access account's permissions, if set."""
    return pulumi_gcp.Provider(
        "gcp",
        project=config.project,
        region=config.region,
        impersonate_service_account=config.access.service_account,
    )
