"""The wizards by cloud. The first one is shown first."""

from clickhouse_byoc.common.clouds import Cloud, CloudPart, import_cloud
from clickhouse_byoc.server.console.wizard.questions import CloudTerms, Wizard

WIZARDS: dict[str, Wizard] = {
    cloud.value: import_cloud(cloud, CloudPart.WIZARD).WIZARD for cloud in CloudPart.WIZARD.clouds
}
EXISTING_CLUSTER = CloudTerms(
    title="Kubernetes", account_noun="context", places={}, tags_noun="Tags"
)
TERMS: dict[str, CloudTerms] = {
    cloud.value: WIZARDS.get(cloud, EXISTING_CLUSTER) for cloud in Cloud
}
"""This also covers clouds whose deployments can only be registered."""
