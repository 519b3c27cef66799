"""The figures of the collector's last pass over each warehouse, as metrics."""

from collections.abc import Iterator
from dataclasses import dataclass

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from clickhouse_byoc.collector.layout import has_passes
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.contract.storage import recorded_storage
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.controller.kubernetes.client import WAREHOUSE, KubeClient

FIGURES = {
    "stored_bytes": "Bytes of the warehouse in the data bucket.",
    "garbage_bytes": "Bytes in objects that no replica refers to.",
    "missing_objects": "Objects that a replica refers to and the bucket does not have.",
}
MEASURED = "last_pass_timestamp_seconds"
GAUGES = FIGURES | {MEASURED: "Start of the last complete pass, or else the warehouse's creation."}


@dataclass(frozen=True)
class StorageMetrics(Collector):
    kube: KubeClient
    namespace: str

    def collect(self) -> Iterator[GaugeMetricFamily]:
        try:
            documents = self.kube.list(WAREHOUSE, self.namespace, {})
        except ClusterError:  # this controller waits for the lease, or for the API server
            return
        warehouses = parse_readable(values_of, documents)
        for name, meaning in GAUGES.items():
            gauge = GaugeMetricFamily(f"byoc_warehouse_{name}", meaning, labels=["warehouse"])
            for warehouse, values in warehouses:
                if name in values:
                    gauge.add_metric([warehouse], values[name])
            yield gauge


def values_of(document: Document) -> tuple[str, dict[str, float]]:
    warehouse, report = warehouse_from(document), recorded_storage(document).report
    values = {name: getattr(report, name) for name in FIGURES} if report else {}
    since = report.measured_at if report else warehouse.created_at
    if since and has_passes(warehouse):
        values[MEASURED] = since.timestamp()
    return warehouse.name, values
