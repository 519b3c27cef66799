"""Drives a pipe from Kafka. Its position is the offsets of its consumer group."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from clickhouse_byoc.contract.destinations import DestinationError, Resolver, check_advertised
from clickhouse_byoc.contract.pipes.sources import KafkaSource
from clickhouse_byoc.contract.pipes.status import Figures
from clickhouse_byoc.controller.clickhouse.sql_client import Sql
from clickhouse_byoc.controller.cluster import Peer
from clickhouse_byoc.controller.pipes.queue_tables import QueueTables
from clickhouse_byoc.controller.pipes.recent import Recent
from clickhouse_byoc.controller.pipes.schema_audit import SchemaAudit
from clickhouse_byoc.controller.pipes.source import Site
from clickhouse_byoc.warehouses.pipes import kafka, message_schemas, tables
from clickhouse_byoc.warehouses.pipes.connection import kafka_connection
from clickhouse_byoc.warehouses.pipes.decision import FIGURES_INTERVAL
from clickhouse_byoc.warehouses.pipes.failures import find_failure
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading


@dataclass(frozen=True, kw_only=True)
class KafkaDriver:
    sql: Sql
    resolve: Resolver
    written: Recent[Figures] = field(default_factory=Recent)
    gaps: Recent[list[str]] = field(default_factory=Recent)
    audit: SchemaAudit = field(default_factory=SchemaAudit)

    def observe(self, site: Site) -> Reading:
        queues, pipe = QueueTables(sql=self.sql, site=site), site.pipe
        readers, audit = queues.readers, self.audit.check(queues)
        if not readers:
            return Reading(halted=queues.halted, failure=audit.failure)
        query = kafka.consumers_query(pipe)
        consumers = [kafka.consumer_from(row) for r in readers for row in queues.rows(r, query)]
        measure = partial(written_figures, queues, readers)
        written = self.written.of(pipe.uid, queues.digest, site.now, FIGURES_INTERVAL, measure)
        search = partial(logged_gaps, queues, readers)
        gaps = self.gaps.of(pipe.uid, queues.digest, site.now, FIGURES_INTERVAL, search)
        notes = {**kafka.gap_note(pipe, gaps), **kafka.long_note(pipe, consumers), **audit.notes}
        assert isinstance(pipe.source, KafkaSource)
        is_settled = pipe.source.from_beginning or kafka.START_NOTE in pipe.status.notes
        has_joined = is_settled and any(each.partitions for each in consumers)
        return Reading(
            in_place=queues.are_in_place(queues.mark_for(queues.read_layout())),
            starting=None if has_joined else kafka.JOINING,
            trouble=self.find_trouble(site, consumers)
            or audit.trouble
            or kafka.gap_problem(pipe, notes[kafka.GAP_NOTE]),
            notes=notes if is_settled else notes | kafka.start_note(consumers),
            failure=queues.mismatch(readers)
            or audit.failure
            or find_failure([text for _, text in kafka.errors_of(consumers)]),
            figures=replace(
                written, replicas=len(readers), lag_messages=kafka.total_lag(consumers)
            ),
            measured_at=self.written.taken_at(pipe.uid),
        )

    def find_trouble(self, site: Site, consumers: Sequence[kafka.Consumer]) -> Problem | None:
        errors = "\n".join(text for _, text in kafka.errors_of(consumers))
        try:
            check_advertised(site.deployment.destinations, errors, self.resolve)
        except DestinationError as error:
            return Problem(reason="DestinationRefused", message=f"{error.problem} {error.remedy}")
        return kafka.find_trouble(consumers)

    def start(self, site: Site) -> None:
        queues, pipe = QueueTables(sql=self.sql, site=site), site.pipe
        assert isinstance(pipe.source, KafkaSource)
        current = queues.current(queues.mark_for(queues.read_layout()))
        others = [peer for peer in queues.present if peer not in current]
        for peer in others:
            queues.clear(peer)
        shared = tables.managed_tables(pipe)
        shared[pipe.destination.error_table] = tables.create_error_table(pipe)
        shared[message_schemas.table_of(pipe)] = message_schemas.create_table(pipe)
        # A replica that has the collection of the queue then also has this earlier one.
        queues.add_collection(
            message_schemas.listener_collection(pipe, queues.digest),
            message_schemas.listener_connection(pipe, pipe.source, site.credentials),
        )
        queues.prepare(kafka_connection(pipe, pipe.source, site.credentials), shared)
        keep = queues.names.collection(queues.digest)
        queues.drop_collections(queues.answering_replica(), keep=keep)
        layout, starts = queues.read_layout(), kafka.noted_starts(pipe)
        statements = tables.kafka_tables(layout, queues.digest, queues.mark_for(layout), starts)
        if message_schemas.is_recorded(pipe):
            statements = [*message_schemas.listener_tables(layout, queues.digest), *statements]
        for peer in others:
            if peer in site.serving:
                queues.create(peer, statements)

    def halt(self, site: Site) -> None:
        QueueTables(sql=self.sql, site=site).halt()

    def remove(self, site: Site) -> bool:
        self.written.forget(site.pipe.uid)
        self.gaps.forget(site.pipe.uid)
        self.audit.forget(site.pipe.uid)
        return QueueTables(sql=self.sql, site=site).remove_collections()


def written_figures(queues: QueueTables, readers: Sequence[Peer]) -> Figures:
    bad = queues.logged(readers[0], kafka.bad_records_query(queues.site.pipe))
    return Figures(
        rows_per_minute=queues.rows_per_minute(tables.ROWS, readers),
        bad_records=bad[0]["records"] if bad else None,
    )


def logged_gaps(queues: QueueTables, readers: Sequence[Peer]) -> list[str]:
    pipe, now = queues.site.pipe, queues.site.now
    query = kafka.gap_query(pipe, (pipe.status.updated_at if pipe.is_current else None) or now)
    return [row["message"] for peer in readers for row in queues.logged(peer, query)]
