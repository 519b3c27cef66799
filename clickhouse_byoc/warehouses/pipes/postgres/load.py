"""A load is one snapshot of all tables, and the replication slot that has the changes since.

The slot is the only record of the position, so Debezium's pod has no state. A row has a version,
which makes it harmless to send it again.
"""

import hashlib
from dataclasses import dataclass

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.postgres import PostgresSource

REQUEST, BEGAN, STREAMING, REPLACES = "loadRequest", "loadBegan", "streaming", "replacesRows"
SLOT_REMOVED = "slotRemoved"
"""Notes in the status."""
LSN_BITS = 64
"""A version is the commit time in microseconds, followed by the position of the change. Positions
alone are not enough: an INSERT that waits for the DELETE of its key is logged before it."""


@dataclass(frozen=True, kw_only=True)
class Load:
    request: str
    """Digest of the fields whose change starts another load."""
    began_us: int
    """Time on the source's clock, after the last change of an earlier load and before the slot."""
    streaming: bool = False
    """The snapshot has arrived."""
    replaces_rows: bool = False
    """Rows of an earlier load that the snapshot lacks were deleted in the source."""

    @property
    def snapshot_version(self) -> int:
        return self.began_us << LSN_BITS

    def slot(self, pipe: Pipe) -> str:
        return f"{source_name(pipe)}_{self.began_us // 1_000_000}"

    @property
    def notes(self) -> dict[str, str]:
        return {
            REQUEST: self.request,
            BEGAN: str(self.began_us),
            STREAMING: "true" if self.streaming else "",
            REPLACES: "true" if self.replaces_rows else "",
        }


def recorded_load(pipe: Pipe) -> Load | None:
    notes = pipe.status.notes
    if BEGAN not in notes:
        return None
    return Load(
        request=notes[REQUEST],
        began_us=int(notes[BEGAN]),
        streaming=STREAMING in notes,
        replaces_rows=REPLACES in notes,
    )


def current_load(pipe: Pipe) -> Load | None:
    """Returns None if the spec asks for another load."""
    load = recorded_load(pipe)
    return load if load and load.request == request_of(source_of(pipe)) else None


def next_load(pipe: Pipe, now_us: int) -> Load:
    source = source_of(pipe)
    replaces = source.snapshot and recorded_load(pipe) is not None
    return Load(request=request_of(source), began_us=now_us, replaces_rows=replaces)


def request_of(source: PostgresSource) -> str:
    tables = sorted(
        (each.schema, each.table, each.target, sorted(each.excluded_columns))
        for each in source.tables
    )
    text = repr((tables, source.publication, source.resync_token))
    return hashlib.sha256(text.encode()).hexdigest()[:10]


def source_name(pipe: Pipe) -> str:
    """Names the pipe's own publication and prefixes its slot. Such names are limited to 63
    characters."""
    return f"byoc_{pipe.name[:30]}_{pipe.uid[:8]}".replace("-", "_")


def publication_of(pipe: Pipe) -> str:
    return source_of(pipe).publication or source_name(pipe)


def source_of(pipe: Pipe) -> PostgresSource:
    if not isinstance(pipe.source, PostgresSource):
        raise TypeError(f"pipe {pipe.name} does not read PostgreSQL")
    return pipe.source
