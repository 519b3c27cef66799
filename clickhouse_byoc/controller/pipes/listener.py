"""Asks the listener of a Kafka pipe for the fields of the newest messages."""

from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import partial

from clickhouse_byoc.contract.pipes.sources import KafkaSource
from clickhouse_byoc.controller.clickhouse.sql_client import Row, Sql, SqlError
from clickhouse_byoc.controller.cluster import Peer
from clickhouse_byoc.controller.pipes.queue_tables import QueueTables
from clickhouse_byoc.controller.pipes.recent import Recent
from clickhouse_byoc.warehouses.pipes import new_fields

INTERVAL = timedelta(seconds=15)
"""A server closes a consumer that has not been used for a minute."""
BUSY_INTERVAL = timedelta(minutes=1)
FAILURE_INTERVAL = timedelta(minutes=5)


@dataclass(frozen=True, kw_only=True)
class Listener:
    sql: Sql
    """Waits until the brokers have assigned partitions."""
    heard: Recent[set[str]] = field(default_factory=Recent)
    resting_until: dict[str, datetime] = field(default_factory=dict)

    def note(self, queues: QueueTables, peer: Peer) -> dict[str, str]:
        """A field stays in the note, because a later sample may lack it."""
        pipe, now = queues.site.pipe, queues.site.now
        assert isinstance(pipe.source, KafkaSource)
        names = set(new_fields.noted_fields(pipe))
        is_due = now >= self.resting_until.get(pipe.uid, now)
        if is_due and pipe.source.format in new_fields.FINDINGS:
            listen = partial(self.listen, queues, peer, pipe.source)
            names |= self.heard.of(pipe.uid, queues.digest, now, INTERVAL, listen)
        return new_fields.ignored_note(pipe, names)

    def listen(self, queues: QueueTables, peer: Peer, source: KafkaSource) -> set[str]:
        """After a query that has found messages, it listens again only after two more: the first
        gives up its partitions, and the second gets them back."""
        pipe, now, found = queues.site.pipe, queues.site.now, set[str]()

        def rows(query: str) -> list[Row]:
            return self.sql.rows(queues.login, peer.address, query)

        def has_heard() -> bool:
            [row] = rows(new_fields.listen_query(pipe, source))
            found.update(row["found"])
            return bool(row["messages"])

        try:
            if has_heard() and (has_heard() or has_heard()):
                self.resting_until[pipe.uid] = now + BUSY_INTERVAL
        except SqlError:  # the queue reports the faults of the source
            self.resting_until[pipe.uid] = now + FAILURE_INTERVAL
        if source.format == "JSONEachRow":
            return found
        names = set[str]()
        for start in found:
            with suppress(SqlError):  # such a message goes to the error table, or waits
                query = new_fields.schema_query(source, queues.site.credentials, start)
                names.update(row["name"] for row in rows(query))
        return names

    def forget(self, uid: str) -> None:
        self.heard.forget(uid)
        self.resting_until.pop(uid, None)
