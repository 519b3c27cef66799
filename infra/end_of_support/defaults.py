"""Checks that the defaults of this release are supported for another 90 days.

    python -m clickhouse_byoc.infra.end_of_support.defaults

A workflow runs it every night. It is the only check that fails because time has passed.
"""

import sys
from collections.abc import Iterator
from datetime import date, timedelta

from clickhouse_byoc.components.aws.eks_releases import CHECKED, minor, today
from clickhouse_byoc.components.kubernetes.images import IMAGES
from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.contract.releases import CLICKHOUSE_VERSION
from clickhouse_byoc.infra.config.azure.cluster import ClusterConfig as AzureClusterConfig
from clickhouse_byoc.infra.config.cluster import NEW_CLUSTERS
from clickhouse_byoc.infra.end_of_support import dates
from clickhouse_byoc.infra.end_of_support.dates import (
    SupportEnd,
    clickhouse_end,
    image_end,
    kubernetes_end,
)

MAX_AGE = timedelta(days=180)
"""The maximum age of the tables, and so of the images whose publishers announce no dates."""


def main() -> int:
    found = list(problems(today()))
    for problem in found:
        sys.stderr.write(f"{problem}\n")
    if found:
        sys.stderr.write("docs/decisions/0088-end-of-support.md says what to update.\n")
    else:
        sys.stdout.write(
            f"The defaults are supported for more than {dates.NOTICE_PERIOD.days} days.\n"
        )
    return 1 if found else 0


def problems(day: date) -> Iterator[str]:
    for subject, end in default_ends().items():
        if end is None:
            yield f"{subject}: the end of its support is not in the table."
        elif end.is_near(day):
            yield f"{subject}: {end.describe(day)}."
    if day - CHECKED > MAX_AGE:
        yield f"The versions were last compared with their sources on {CHECKED}."


def default_ends() -> dict[str, SupportEnd | None]:
    """GKE chooses the version of a new cluster, so only its table can become outdated."""
    newest_gke = max(dates.KUBERNETES["GKE"], key=minor)
    aks = AzureClusterConfig.model_construct().wanted_version
    return {
        "The default of byoc:cluster.version": kubernetes_end("EKS", NEW_CLUSTERS),
        "The newest known version of GKE": kubernetes_end("GKE", newest_gke),
        "The default version of AKS": kubernetes_end("AKS", aks),
        "The default version of ClickHouse": clickhouse_end(CLICKHOUSE_VERSION),
        **{
            f"The image {name}": image_end(name, IMAGES[ImageName(name)].tag)
            for name in dates.IMAGES
        },
    }


if __name__ == "__main__":
    sys.exit(main())
