"""The figures of the collector's last pass over each warehouse, as metrics."""

from collections.abc import Iterator
from dataclasses import dataclass

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.storage import recorded_storage
from clickhouse_byoc.controller.kubernetes.client import WAREHOUSE, KubeClient

GAUGES = {
    "stored_bytes": "Bytes of the warehouse in the data bucket.",
    "garbage_bytes": "Bytes in objects that no replica refers to.",
    "missing_objects": "Objects that a replica refers to and the bucket does not have.",
}


@dataclass(frozen=True)
class StorageMetrics(Collector):
    kube: KubeClient
    namespace: str

    def collect(self) -> Iterator[GaugeMetricFamily]:
        try:
            warehouses = self.kube.list(WAREHOUSE, self.namespace, {})
        except ClusterError:  # this controller waits for the lease, or for the API server
            return
        reports = {each["metadata"]["name"]: recorded_storage(each).report for each in warehouses}
        for name, meaning in GAUGES.items():
            gauge = GaugeMetricFamily(f"byoc_warehouse_{name}", meaning, labels=["warehouse"])
            for warehouse, report in reports.items():
                if report is not None:
                    gauge.add_metric([warehouse], getattr(report, name))
            yield gauge
