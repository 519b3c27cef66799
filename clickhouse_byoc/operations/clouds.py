"""The clouds that operations support."""

from __future__ import annotations

from collections.abc import Iterable

from clickhouse_byoc.common.clouds import DEFAULT_CLOUD, Cloud, CloudPart, import_cloud
from clickhouse_byoc.operations.cloud_traits import CloudTraits

CLOUDS: list[CloudTraits] = [import_cloud(cloud, CloudPart.TRAITS).TRAITS for cloud in Cloud]
DEFAULT: CloudTraits = import_cloud(DEFAULT_CLOUD, CloudPart.TRAITS).TRAITS
"""Applies to deployments that do not name their cloud."""


def cloud_named(name: str) -> CloudTraits:
    return next((cloud for cloud in CLOUDS if cloud.name == name), DEFAULT)


def cloud_of_types(types: Iterable[str]) -> CloudTraits:
    """The cloud of a stack, from the types of its recorded resources. Every stack has Kubernetes
    objects, so that is the last choice."""
    providers = {type_.partition(":")[0] for type_ in types}
    return next((cloud for cloud in CLOUDS if cloud.name in providers), DEFAULT)
