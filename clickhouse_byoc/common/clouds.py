"""The clouds that the product supports, and the modules that each one provides.

Shared code imports a cloud's modules only through `import_cloud`, so that no program loads the SDK
of a cloud that it does not use.
"""

from enum import StrEnum
from importlib import import_module
from typing import Any


class Cloud(StrEnum):
    """The console shows them in this order."""

    AWS = "aws"
    GCP = "gcp"
    AZURE = "azure"
    KUBERNETES = "kubernetes"
    """A cluster that exists already, with buckets on S3 or a compatible store."""


PUBLIC_CLOUDS = (Cloud.AWS, Cloud.GCP, Cloud.AZURE)
"""In these clouds, a deployment creates its own network, buckets and cluster."""
DEFAULT_CLOUD = Cloud.AWS
"""Applies to stack files, pods and states that name no cloud, such as those of earlier releases."""


class CloudPart(StrEnum):
    """Only the layer that holds a part may import it."""

    IN_CLUSTER = "clouds.{cloud}.cloud"
    CONFIG_CHECKS = "infra.config.{cloud}.checks"
    SUPPORT = "infra.{cloud}.support"
    ACCESS_LISTING = "infra.{cloud}.access.listing"
    ACCESS_STEPS = "infra.{cloud}.access.steps"
    ACCESS_ROWS = "infra.{cloud}.access.rows"
    STACK_FORM = "infra.{cloud}.stack_form"
    OWNERSHIP = "infra.{cloud}.ownership"
    NEW_SITE = "infra.{cloud}.preflight.site"
    BUCKET_DOCUMENTS = "infra.{cloud}.bucket_documents"
    TRAITS = "operations.{cloud}.traits"
    WIZARD = "server.console.wizard.{cloud}.wizard"
    PLAN_TABLES = "operations.plans.{cloud}.tables"
    KUBE_TOKEN = "cli.{cloud}.kube_token"  # noqa: S105 - the name of a module

    @property
    def clouds(self) -> tuple[Cloud, ...]:
        for_all = (self.IN_CLUSTER, self.CONFIG_CHECKS, self.SUPPORT, self.TRAITS, self.KUBE_TOKEN)
        return tuple(Cloud) if self in for_all else PUBLIC_CLOUDS


def import_cloud(cloud: str, part: CloudPart) -> Any:
    return import_module(f"clickhouse_byoc.{part.format(cloud=Cloud(cloud))}")
