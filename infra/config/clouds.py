"""The models of all clouds: which one a document follows, and which keys only some of them have."""

from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from clickhouse_byoc.common.clouds import CloudPart, import_cloud
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.config.model_fields import Path, field_at
from clickhouse_byoc.infra.config.section import Finding, Section
from clickhouse_byoc.infra.config.stack import AwsStackConfig, Cloud

type CloudConfig = AwsStackConfig | GcpStackConfig | AzureStackConfig
"""The configuration of a deployment that creates its own cluster."""
type AnyConfig = CloudConfig | KubernetesStackConfig
Check = Callable[[Any], Iterator[Finding]]


class CloudModel(NamedTuple):
    title: str
    model: type[AnyConfig]


CLOUDS = {
    Cloud.AWS: CloudModel("AWS", AwsStackConfig),
    Cloud.GCP: CloudModel("Google Cloud", GcpStackConfig),
    Cloud.AZURE: CloudModel("Azure", AzureStackConfig),
    Cloud.KUBERNETES: CloudModel("Kubernetes", KubernetesStackConfig),
}
COUNTERPARTS = (
    {Cloud.AWS: "account", Cloud.GCP: "project", Cloud.AZURE: "subscription"},
    {Cloud.AWS: "tags", Cloud.GCP: "labels", Cloud.AZURE: "tags"},
    {Cloud.AWS: "ignoreTags", Cloud.GCP: "ignoreLabels", Cloud.AZURE: "ignoreTags"},
)
"""Keys with the same meaning."""


def model_of(document: Mapping[str, Any]) -> type[AnyConfig]:
    """AWS if the document names no cloud, or one that does not exist."""
    named = str(document.get("cloud") or "").strip().lower()
    return CLOUDS[Cloud(named) if named in set(Cloud) else Cloud.AWS].model


def checks_of(config: AnyConfig) -> tuple[Check, ...]:
    """Checks that compare fields."""
    checks: tuple[Check, ...] = import_cloud(config.cloud, CloudPart.CONFIG_CHECKS).CHECKS
    return checks


def clouds_with(path: Path) -> tuple[CloudModel, ...]:
    return tuple(each for each in CLOUDS.values() if field_at(each.model, path) is not None)


def counterpart(path: Path, model: type[Section]) -> str | None:
    """Returns the equivalent key of `model`."""
    same = (key for row in COUNTERPARTS if path[-1] in row.values() for key in row.values())
    return next((key for key in same if field_at(model, (*path[:-1], key))), None)
