"""Peak memory of the parts of monitoring for a number of services, against their limits. The
genuine programs run with the product's arguments."""

from __future__ import annotations

import argparse
import tempfile
from dataclasses import replace
from pathlib import Path

from benchmarks.monitoring_memory.bucket import (
    measure_bucket,
)
from benchmarks.monitoring_memory.chart import (
    measure_chart,
)
from benchmarks.monitoring_memory.endpoint import measure_endpoint
from benchmarks.monitoring_memory.exporters import measure_exporters
from benchmarks.monitoring_memory.scraping import measure_prometheus
from clickhouse_byoc.components.aws.cloud import s3
from clickhouse_byoc.components.kubernetes.monitoring import LongTermArgs, PrometheusArgs
from tests.components.kubernetes.baseline import (
    MONITORING,
    monitoring,
)


def main() -> None:
    measures = {
        "prometheus": measure_prometheus,
        "bucket": measure_bucket,
        "chart": lambda plan, services, folder: measure_chart(plan, services, folder, asked.days),
        "exporters": measure_exporters,
        "endpoint": lambda _, services, folder: measure_endpoint(services, folder),
    }
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=measures)
    parser.add_argument("--services", type=int, default=100)
    parser.add_argument("--days", type=int, default=14, help="length of the chart")
    parser.add_argument("--memory-gib", type=int, default=2)
    parser.add_argument("--long-term-memory-gib", type=int, default=1)
    asked = parser.parse_args()
    settings = replace(
        MONITORING,
        prometheus=PrometheusArgs(memory=f"{asked.memory_gib}Gi"),
        thanos=s3("unused", "us-east-1", None),
        long_term=LongTermArgs(memory_gib=asked.long_term_memory_gib),
    )
    with tempfile.TemporaryDirectory() as folder:
        measures[asked.part](monitoring(settings), asked.services, Path(folder))


if __name__ == "__main__":
    main()
