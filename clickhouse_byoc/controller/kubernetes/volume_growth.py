"""Expand volumes of the deployment's own StatefulSets in place.

Kubernetes does not allow changing the size of the claims in a StatefulSet, and a new StatefulSet
would start with empty volumes. So the wanted size is an annotation, and each claim is expanded to
it.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.controller.kubernetes.client import KubeClient
from clickhouse_byoc.controller.kubernetes.lease import Lease

NAMESPACES = ("byoc-monitoring",)
PART_OF = {"app.kubernetes.io/part-of": "clickhouse-byoc"}
SIZE_ANNOTATION_PREFIX = f"volume.{GROUP}/"
"""Prefix of the annotation with the size of a volume, followed by the name of its claim
template."""

CHECK_INTERVAL = timedelta(seconds=30)

log = structlog.get_logger("volumes")


@dataclass(frozen=True, kw_only=True)
class Expansion:
    claim: str
    before: str
    after: str


def pending_expansions(
    sets: Iterable[Mapping[str, Any]], claims: Iterable[Mapping[str, Any]]
) -> Iterator[Expansion]:
    """Yields the claims that are smaller than their StatefulSet wants. Claims never shrink."""
    wanted = dict(wanted_sizes(sets))
    for claim in claims:
        name = claim["metadata"]["name"]
        after = wanted.get(name.rpartition("-")[0])
        before = claim["spec"]["resources"]["requests"]["storage"]
        if after is not None and quantity(before) < quantity(after):
            yield Expansion(claim=name, before=before, after=after)


def wanted_sizes(sets: Iterable[Mapping[str, Any]]) -> Iterator[tuple[str, str]]:
    """Yields each claim's name, without the number of the pod, and its size."""
    for each in sets:
        metadata = each["metadata"]
        for name, size in (metadata.get("annotations") or {}).items():
            if name.startswith(SIZE_ANNOTATION_PREFIX):
                yield f"{name.removeprefix(SIZE_ANNOTATION_PREFIX)}-{metadata['name']}", size


def expand_volumes(kube: KubeClient) -> None:
    for namespace in NAMESPACES:
        sets = kube.list("StatefulSet", namespace, PART_OF)
        claims = kube.list("PersistentVolumeClaim", namespace, {}) if sets else []
        for growth in pending_expansions(sets, claims):
            change = {"spec": {"resources": {"requests": {"storage": growth.after}}}}
            kube.patch("PersistentVolumeClaim", namespace, growth.claim, change)
            log.info(
                "expanding volume", claim=growth.claim, before=growth.before, after=growth.after
            )


async def expand_forever(kube: KubeClient, lease: Lease) -> None:
    while True:
        try:
            if lease.is_held:
                await asyncio.to_thread(expand_volumes, kube)
        except ClusterError as error:
            log.warning("cannot check volumes", error=str(error))
        except Exception:
            log.exception("unexpected error while checking volumes")
        await asyncio.sleep(CHECK_INTERVAL.total_seconds())
