"""Metrics of services in Prometheus' text format, without the labels that have a meaning in the
cluster only."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from functools import lru_cache

from clickhouse_byoc.common.lines import split_lines

SAMPLE = re.compile(r"^([A-Za-z_:][\w:]*)\{(.*)\} (\S+)(?: \d+)?$")
LABEL = re.compile(r'([A-Za-z_]\w*)="((?:[^"\\]|\\.)*)"')
OURS = frozenset(
    (
        "app", "deployment", "instance", "job", "namespace", "node", "pod", "prometheus_replica",
        "region", "replica", "service", "warehouse",
    )
)  # fmt: skip
"""Labels that Prometheus adds in the cluster. The others come from the server."""
COUNTERS = ("ClickHouseProfileEvents_", "ClickHouseErrorMetric_")
DURATIONS = "byoc_query_duration_seconds_"
"""This histogram covers a whole service. The controller exports it, because ClickHouse has none."""
HISTOGRAMS = ("ClickHouseHistogramMetrics_", DURATIONS)

FILTERED = (
    "ClickHouseAsyncMetrics_(FilesystemCacheBytes|Jitter|LoadAverage1"
    "|MaxPartCountForPartition|MemoryResident|NumberOfDatabases|NumberOfTables"
    "|OS(Idle|IOWait|System|User)TimeNormalized|OSMemory(Available|Total)"
    "|Network(Receive|Send)Bytes|ReplicasMax(AbsoluteDelay|QueueSize)|TotalBytesOfMergeTreeTables"
    "|TotalPartsOfMergeTreeTables|TotalRowsOfMergeTreeTables|Uptime)",
    "ClickHouseMetrics_(BackgroundMergesAndMutationsPoolTask|DelayedInserts|HTTPConnection"
    "|MarkCacheBytes|MemoryTracking|Merge|PartMutation|Query|ReadonlyReplica|Replicated(Fetch|Send)"
    "|(S3|Azure)Requests|TCPConnection)",
    "ClickHouseProfileEvents_(AsyncInsertQuery|DelayedInserts|Failed(Insert|Select)?Query"
    "|FileOpen|Initial(Select)?Query|Insert(Query|QueryTimeMicroseconds|edBytes|edRows)"
    "|Merge|Merged(Rows|UncompressedBytes)|OSCPU(VirtualTime|Wait)Microseconds"
    "|Query|QueryMemoryLimitExceeded|QueryTimeMicroseconds|RejectedInserts"
    "|(S3|Azure)(Read|Write)Requests(Count|Errors)"
    "|Select(Query|QueryTimeMicroseconds|edBytes|edRows)"
    "|ZooKeeper(HardwareExceptions|Transactions))",
)
"""Metrics that dashboards and alerts usually need, out of more than 3,000 series of a replica."""

MAX_CACHED_LABEL_SETS = 8192
"""Most metrics of a replica have the same labels, so they are translated once."""

PrefixOf = Callable[[str, str], str | None]
"""Warehouse and service -> the labels that name the service; None to leave it out."""


class ServiceSamples:
    """The format requires all samples of a metric to be together."""

    def __init__(self) -> None:
        self._samples: dict[str, bytearray] = {}

    def add_lines(self, metric: str, lines: list[str]) -> None:
        for line in lines:
            if metric not in self._samples:
                self._samples[metric] = bytearray(f"# TYPE {metric} {kind_of(metric)}\n".encode())
            self._samples[metric] += f"{line}\n".encode()

    def add_from(self, text: str, prefix_of: PrefixOf) -> None:
        """`text` comes from the cluster's Prometheus."""
        self.add_each(split_lines(text), prefix_of)

    def add_each(self, lines: Iterable[str], prefix_of: PrefixOf) -> None:
        translated = lru_cache(MAX_CACHED_LABEL_SETS)(public_labels)
        for line in lines:
            match = SAMPLE.match(line)
            if match is None:
                continue
            metric, listed, value = match.groups()
            shown = translated(listed, prefix_of, of_server=not metric.startswith(DURATIONS))
            if shown is not None:
                self.add_lines(metric, [f"{metric}{{{shown}}} {value}"])

    @property
    def as_bytes(self) -> bytes:
        return b"".join(self._samples.values())

    @property
    def text(self) -> str:
        return self.as_bytes.decode()


def public_labels(listed: str, prefix_of: PrefixOf, *, of_server: bool) -> str | None:
    found = dict(LABEL.findall(listed))
    prefix = prefix_of(found.get("warehouse", ""), found.get("service", ""))
    if prefix is None:
        return None
    pod = found.get("pod", "")
    own = "".join(f',{k}="{v}"' for k, v in found.items() if k not in OURS)
    server = f',hostname="{pod}",instance="{pod}"' if of_server else ""
    return f"{prefix}{server}{own}"


def kind_of(metric: str) -> str:
    if metric.startswith(HISTOGRAMS):
        return "untyped"  # its parts have names of their own
    return "counter" if metric.startswith(COUNTERS) else "gauge"


def selector(warehouse: str | None = None, service: str | None = None, *, filtered: bool) -> str:
    """Selects all services of the cluster unless both names are given."""
    chosen = ['app=~"clickhouse-server|controller"']
    if warehouse is not None and service is not None:
        chosen += [f'warehouse="{warehouse}"', f'service="{service}"']
    names = "|".join((*(FILTERED if filtered else ("ClickHouse.+",)), f"{DURATIONS}.+"))
    return f'{{{",".join(chosen)},__name__=~"{names}"}}'


def labels(**values: str) -> str:
    return ",".join(f'{name}="{escape_label(value)}"' for name, value in values.items())


def escape_label(value: str) -> str:
    return value.replace("\\", r"\\").replace('"', r"\"").replace("\n", r"\n")
