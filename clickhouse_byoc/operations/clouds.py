"""The clouds that operations support."""

from __future__ import annotations

from collections.abc import Iterable

from clickhouse_byoc.operations.aws import traits as aws
from clickhouse_byoc.operations.cloud_traits import CloudTraits
from clickhouse_byoc.operations.gcp import traits as gcp

CLOUDS = (aws.TRAITS, gcp.TRAITS)
DEFAULT = aws.TRAITS
"""For deployments that do not name their cloud."""


def cloud_of_types(types: Iterable[str]) -> CloudTraits:
    """The cloud of a stack, from the types of its recorded resources."""
    providers = {type_.partition(":")[0] for type_ in types}
    return next((cloud for cloud in CLOUDS if cloud.name in providers), DEFAULT)
