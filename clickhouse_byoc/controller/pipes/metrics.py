"""The status of each pipe, as metrics."""

from collections.abc import Iterator
from dataclasses import dataclass

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.pipes.status import FIGURES
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.controller.kubernetes.client import PIPE, KubeClient


@dataclass(frozen=True)
class PipeMetrics(Collector):
    kube: KubeClient
    namespace: str

    def collect(self) -> Iterator[GaugeMetricFamily]:
        try:
            pipes = parse_readable(pipe_from, self.kube.list(PIPE, self.namespace, {}))
        except ClusterError:  # this controller waits for the lease, or for the API server
            return
        labels = ["pipe", "service"]
        phases = GaugeMetricFamily(
            "byoc_pipe_phase", "1 for the current phase of a pipe.", labels=[*labels, "phase"]
        )
        for pipe in pipes:
            phases.add_metric([pipe.name, pipe.service, pipe.status.phase], 1)
        yield phases
        for name, meaning in FIGURES.items():
            gauge = GaugeMetricFamily(f"byoc_pipe_{name}", meaning, labels=labels)
            for pipe in pipes:
                if (value := getattr(pipe.status.figures, name)) is not None:
                    gauge.add_metric([pipe.name, pipe.service], value)
            yield gauge
