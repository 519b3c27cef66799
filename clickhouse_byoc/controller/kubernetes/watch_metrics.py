"""Metrics about the cluster cache: size, age and interrupted watches."""

from collections.abc import Iterator

from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from clickhouse_byoc.controller.kubernetes.cached_client import CachedKube

LABELS = ["kind", "of_namespace"]
"""The label is not `namespace`, because Prometheus uses that for the namespace of the scraped
pod."""


class WatchMetrics(Collector):
    def __init__(self, kube: CachedKube) -> None:
        self.kube = kube

    def collect(self) -> Iterator[Metric]:
        objects = GaugeMetricFamily(
            "byoc_controller_objects", "Objects in the cache.", labels=LABELS
        )
        silent = GaugeMetricFamily(
            "byoc_controller_watch_silent_seconds",
            "Time since the API server last sent anything for a kind; bookmarks arrive every"
            " minute.",
            labels=LABELS,
        )
        lists = CounterMetricFamily(
            "byoc_controller_lists", "Number of full lists of a kind.", labels=LABELS
        )
        breaks = CounterMetricFamily(
            "byoc_controller_watch_breaks", "Watches that ended with an error.", labels=LABELS
        )
        for (kind, namespace), informer in self.kube.watched.items():
            about = [kind, namespace]
            objects.add_metric(about, len(informer.store.documents))
            silent.add_metric(about, informer.silent_for.total_seconds())
            lists.add_metric(about, informer.lists)
            breaks.add_metric(about, informer.breaks)
        yield from (objects, silent, lists, breaks)
