"""Which volumes of the monitoring grow, and to what."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.components.kubernetes.labels import VOLUME_ANNOTATION
from clickhouse_byoc.controller.kubernetes.volume_growth import (
    NAMESPACES,
    SIZE_ANNOTATION_PREFIX,
    Expansion,
    pending_expansions,
)
from tests.components.kubernetes.baseline import everything, workloads


def claim(name: str, size: str) -> dict[str, Any]:
    return {"metadata": {"name": name}, "spec": {"resources": {"requests": {"storage": size}}}}


def stateful_set(name: str, **sizes: str) -> dict[str, Any]:
    annotations = {f"{SIZE_ANNOTATION_PREFIX}{volume}": size for volume, size in sizes.items()}
    return {"metadata": {"name": name, "annotations": annotations | {"other": "1Ti"}}}


def test_claims_below_the_wanted_size_grow_and_none_shrinks() -> None:
    sets = [stateful_set("prometheus", data="60Gi"), stateful_set("loki", data="1Ti", log="5Gi")]
    claims = [
        claim("data-prometheus-0", "50Gi"),
        claim("data-prometheus-1", "60Gi"),
        claim("data-prometheus-10", "70Gi"),
        claim("data-loki-0", "1023Gi"),
        claim("log-loki-0", "5368709119"),
        claim("data-prometheus-backup-0", "1Gi"),
        claim("somebodys", "1Gi"),
    ]
    assert list(pending_expansions(sets, claims)) == [
        Expansion(claim="data-prometheus-0", before="50Gi", after="60Gi"),
        Expansion(claim="data-loki-0", before="1023Gi", after="1Ti"),
        Expansion(claim="log-loki-0", before="5368709119", after="5Gi"),
    ]


def test_every_stateful_set_of_the_stack_says_how_large_its_volumes_are() -> None:
    assert SIZE_ANNOTATION_PREFIX == VOLUME_ANNOTATION
    sets = [item for item in workloads(everything()) if item.inputs["kind"] == "StatefulSet"]
    names = {item.inputs["metadata"]["name"] for item in sets}
    assert names == {"prometheus", "alertmanager", "thanos-compactor", "thanos-store"}
    for item in sets:
        metadata, spec = item.inputs["metadata"], item.inputs["spec"]
        assert metadata["namespace"] in NAMESPACES
        asked = {
            f"{SIZE_ANNOTATION_PREFIX}{each['metadata']['name']}": each["spec"]["resources"][
                "requests"
            ]["storage"]
            for each in spec["volumeClaimTemplates"]
        }
        assert asked.items() <= metadata["annotations"].items()
        assert "spec.volumeClaimTemplates" in item.ignore_changes
