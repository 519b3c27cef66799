"""The clouds of ClickHouse Cloud's API, including those that are not supported yet."""

import re

from clickhouse_byoc.operations.clouds import CLOUDS

AWS, GCP, AZURE = "aws", "gcp", "azure"
CLOUD_FIELDS = {
    "external_id": AWS,
    "gcp_pod_cidr_range_names": GCP,
    "gcp_shared_vpc_host_project_id": GCP,
    "tenant_id": AZURE,
    "service_principal_client_id": AZURE,
}
"""Fields of a request that apply to one cloud only."""
OPERATOR_SETTINGS = {
    AWS: ("operatorAccount", "provisioning.{section}.access.operatorAccount, its own AWS account"),
    GCP: ("operators", "provisioning.operators, its own principals on Google Cloud"),
}
"""The setting that names this control plane in an onboarding template, and its description."""


def cloud_of(region: str) -> str:
    return next((each.name for each in CLOUDS if re.fullmatch(each.region_pattern, region)), AZURE)
