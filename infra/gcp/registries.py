"""Which projects hold the images that a stack takes from Artifact Registry."""

import re

from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig

IN_ARTIFACT_REGISTRY = re.compile(
    r"(?:[a-z0-9-]+-docker\.pkg\.dev|(?:(?:us|eu|asia)\.)?gcr\.io)/(?P<project>[^/]+)/"
)


def registry_projects(config: GcpStackConfig) -> set[str]:
    matches = map(IN_ARTIFACT_REGISTRY.match, config.platform.images.values())
    return {match["project"] for match in matches if match}
