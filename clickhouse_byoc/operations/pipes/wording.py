"""What people read about a pipe. The CLI and the console only lay it out."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource, KafkaSource
from clickhouse_byoc.contract.pipes.status import (
    FIGURES,
    IGNORED_FILES_NOTE,
    IGNORED_NOTE,
    Figures,
)

IGNORED_FACT = "fields that are not loaded"


@dataclass(frozen=True, kw_only=True)
class Listing:
    title: str
    columns: Sequence[str]
    rows: Sequence[Sequence[str]]
    note: str = ""


def facts_of(pipe: Pipe) -> dict[str, str]:
    """Returns the known facts about the pipe by their names, except for the age of its figures."""
    status = pipe.status
    figures = {name.replace("_", " "): getattr(status.figures, name) for name in FIGURES}
    figures["files identical"] = figures["files identical"] or None  # only earlier releases skipped
    ignored = status.notes.get(IGNORED_NOTE, "")
    is_unchecked = figures["files loaded"] is not None and figures["files overwritten"] is None
    facts = {
        "pipe": pipe.name,
        "service": pipe.service,
        "source": source_text(pipe),
        "destination": destination_text(pipe),
        "phase": status.phase.value,
        "reason": f"{status.reason}: {status.message}" if status.message else "",
        **{name: f"{value:,}" for name, value in figures.items() if value is not None},
        **({"files overwritten": "not checked"} if is_unchecked else {}),
        IGNORED_FACT: ignored and f"{ignored} (see docs/pipes.md#columns)",
        "error table": pipe.destination.error_table if status.figures.bad_records else "",
    }
    return {name: value for name, value in facts.items() if value}


def listings_of(pipe: Pipe) -> list[Listing]:
    """Returns the lists of fields and files that need attention, unless they are empty."""
    status = pipe.status
    listings = (
        Listing(
            title="Fields that are not loaded",
            columns=("field", "found in"),
            rows=list(json.loads(status.notes.get(IGNORED_FILES_NOTE, "{}")).items()),
        ),
        Listing(
            title="Bad files",
            columns=("file", "error"),
            rows=[(each.path, each.error) for each in status.bad_files],
        ),
        Listing(
            title="Overwritten files",
            columns=("file",),
            rows=[(key,) for key in status.overwritten_files],
            note="They have changed since they were loaded, and are not loaded again."
            " See docs/pipes.md#overwritten-files.",
        ),
    )
    return [each for each in listings if each.rows]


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
