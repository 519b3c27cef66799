"""Copies the system logs of a departing replica to a remaining one, in batches."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from clickhouse_byoc.controller.clickhouse.sql_client import Sql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.warehouses.server import log_statements
from clickhouse_byoc.warehouses.server.log_statements import Columns, Hour, Span

MAX_ROWS_PER_BATCH = 500_000
MAX_STATEMENTS_PER_BATCH = 20
REQUIRED_COLUMNS = {"hostname", "event_date"}


@dataclass(frozen=True, kw_only=True)
class PendingRows:
    """Rows that still have to be copied."""

    host: str
    columns: Columns
    spans: Sequence[Span]


@dataclass(frozen=True, kw_only=True)
class LogCopier:
    sql: Sql

    def pending_rows(self, login: Login, source: Peer, target: Peer) -> PendingRows:
        """Compares row counts for each hour and host, to find those for which the target has fewer
        rows."""
        about = self.sql.rows(login, source.address, log_statements.SELF)[0]
        born = int(about["born"])
        theirs = self.columns(login, source)
        ours = self.columns(login, target)
        leaving = self.row_counts(login, source, theirs, born)
        held = self.row_counts(login, target, ours, born)
        spans = log_statements.missing_spans(leaving, held, born, MAX_ROWS_PER_BATCH)
        return PendingRows(host=about["host"], columns=theirs, spans=spans)

    def copy(self, login: Login, source: Peer, target: Peer) -> None:
        """Copies one batch; the next check finds what remains."""
        load = self.pending_rows(login, source, target)
        wanted = {span.table for span in load.spans}
        ours = self.ensure_tables(login, source, target, wanted)
        for span in load.spans[:MAX_STATEMENTS_PER_BATCH]:
            both = [name for name in load.columns[span.table] if name in ours[span.table]]
            statement = log_statements.copy(span, both, load.host)
            # A statement that timed out on our side may still run. Its ID prevents a second one.
            named = {"query_id": f"carry-{source.rid}-{span.table}-{span.begin}"}
            settings = log_statements.REMOTE_SETTINGS | named
            self.sql.run(login, target.address, statement, settings)

    def ensure_tables(self, login: Login, source: Peer, target: Peer, wanted: set[str]) -> Columns:
        """Creates the missing log tables on `target`. A server creates a log table with its first
        row, or on SYSTEM FLUSH LOGS."""
        ours = self.columns(login, target)
        if wanted <= set(ours):
            return ours
        self.sql.run(login, target.address, log_statements.FLUSH)
        for table in sorted(wanted - set(self.columns(login, target))):
            found = self.sql.rows(login, source.address, log_statements.definition(table))
            if not found:
                raise SqlError(f"replica {source.rid} no longer has system.{table}")
            self.sql.run(login, target.address, found[0]["statement"])
        return self.columns(login, target)

    def columns(self, login: Login, peer: Peer) -> Columns:
        rows = self.sql.rows(login, peer.address, log_statements.COLUMNS)
        return {row["table"]: row["names"] for row in rows if set(row["names"]) >= REQUIRED_COLUMNS}

    def row_counts(
        self, login: Login, peer: Peer, columns: Columns, born: int
    ) -> Mapping[Hour, int]:
        if not columns:
            return {}
        rows = self.sql.rows(login, peer.address, log_statements.holdings(columns, born))
        return {
            Hour(table=row["table"], begin=row["begin"], host=row["host"]): row["rows"]
            for row in rows
        }
