"""Short descriptions of a pipe, for tables and pages."""

from __future__ import annotations

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource, KafkaSource
from clickhouse_byoc.contract.pipes.status import Figures


def source_text(pipe: Pipe) -> str:
    source = pipe.source
    if isinstance(source, BucketSource):
        return f"{source.url} ({source.format}, {'continuous' if source.continuous else 'once'})"
    if isinstance(source, KafkaSource):
        return f"{', '.join(source.topics)} at {', '.join(source.brokers)} ({source.format})"
    return f"{source.database} at {source.addresses[0]}"


def destination_text(pipe: Pipe) -> str:
    return ".".join(filter(None, (pipe.destination.database, pipe.destination.table)))


def lag_text(figures: Figures) -> str:
    """Formats the lag in the source's own unit, or returns "" if it is unknown."""
    lags = {
        "messages": figures.lag_messages,
        "files": figures.files_waiting,
        "s": figures.lag_seconds,
    }
    return next((f"{value:,} {unit}" for unit, value in lags.items() if value is not None), "")
