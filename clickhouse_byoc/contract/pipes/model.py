"""A pipe loads rows from a source outside the warehouse into its tables."""

from dataclasses import astuple, dataclass, field
from datetime import datetime
from typing import Annotated

from clickhouse_byoc.contract.metadata import Metadata
from clickhouse_byoc.contract.names import MAX_SERVICE_NAME_LENGTH
from clickhouse_byoc.contract.pipes.sources import KINDS, Source, SourceKind, SourceSection
from clickhouse_byoc.contract.pipes.status import PipePhase, PipeStatus
from clickhouse_byoc.contract.schemas.fields import SORTED_PAIRS, Conversion, Field, flag, stored
from clickhouse_byoc.contract.schemas.parts import (
    Schema,
    fixed_rules,
    integer,
    record,
    rule,
    switch,
    text,
)
from clickhouse_byoc.contract.schemas.records import schema_of

MAX_PIPE_NAME_LENGTH = 40
LOCAL_DATABASE = "_byoc_pipes"
"""Holds a pipe's queues and views on each replica that reads for it. It is not replicated."""
COLLECTION_PREFIX = "_byoc_pipe_"
SECRET_PREFIX = "pipe-"  # noqa: S105 - part of a name
"""A pipe sends its credentials to its source, so it must not be able to name other Secrets."""
ERROR_TABLE_SUFFIX = "_clickpipes_error"
ENGINES = ("MergeTree", "ReplacingMergeTree", "SummingMergeTree", "Null")
FORMAT_OPTION = "^(input_format|format_csv|format_tsv)_[a-z0-9_]+$"
MAX_COLUMNS = 1000
NAME: Schema = {"minLength": 1, "maxLength": 200}
SETTING_RANGES = {
    "streaming_max_insert_wait_ms": ("Longest wait for a batch of messages.", 500, 60_000),
    "object_storage_concurrency": ("Files that a replica reads at once.", 1, 35),
    "object_storage_polling_interval_ms": ("Longest wait between listings.", 100, 3_600_000),
    "object_storage_max_insert_bytes": ("Most bytes in a batch of files.", 500 << 20, 10 << 30),
    "object_storage_max_file_count": ("Most files in a batch.", 1, 10_000),
}
SETTINGS = record(
    "Batches and polling.",
    {
        **{
            name: integer(meaning, minimum=least, maximum=most, format="int64")
            for name, (meaning, least, most) in SETTING_RANGES.items()
        },
        "kafka_read_committed": switch("Skip messages of open and aborted transactions."),
    },
)


@dataclass(frozen=True, kw_only=True)
class Column:
    name: Annotated[str, Field("Its name.", **NAME)]
    type: Annotated[str, Field("Its type.", maxLength=4000)]


@stored(sections={"engine": record("Its engine, which is replicated.", {}, default={})})
@dataclass(frozen=True, kw_only=True)
class TableDefinition:
    engine: Annotated[
        str, Field("Name of the engine.", key="engine.type", enum=[*ENGINES], defaulted=True)
    ] = "MergeTree"
    version_column: Annotated[
        str, Field("Version column of ReplacingMergeTree.", key="engine.versionColumnId", **NAME)
    ] = ""
    summed_columns: Annotated[
        tuple[str, ...],
        Field(
            "Columns that SummingMergeTree sums.",
            key="engine.columnIds",
            items=text("A column.", **NAME),
            maxItems=MAX_COLUMNS,
        ),
    ] = ()
    sorting_key: Annotated[
        tuple[str, ...],
        Field("Sorting key.", items=text("A column or expression.", maxLength=1000), maxItems=32),
    ] = ()
    partition_by: Annotated[str, Field("Partition key, as an SQL expression.", maxLength=1000)] = ""
    primary_key: Annotated[str, Field("Primary key, as an SQL expression.", maxLength=1000)] = ""
    ttl: Annotated[str, Field("TTL, as an SQL expression.", maxLength=1000)] = ""


@stored(rules=fixed_rules("database", "table"))
@dataclass(frozen=True, kw_only=True)
class Destination:
    database: Annotated[str, Field("An existing database.", defaulted=True, **NAME)] = "default"
    table: Annotated[str, Field("Name of the table.", minLength=1, maxLength=150)] = ""
    """The name is empty for PostgreSQL, whose source names the tables."""
    managed: Annotated[
        bool,
        Field(
            "Create the table if it does not exist. It stays when the pipe is deleted.",
            key="managedTable",
            defaulted=True,
        ),
    ] = True
    columns: Annotated[
        tuple[Column, ...],
        Field("Columns that the pipe fills.", items="One column.", maxItems=MAX_COLUMNS),
    ] = ()
    definition: Annotated[
        TableDefinition,
        Field(
            "How a managed table is created. Change an existing one with ALTER TABLE.",
            key="tableDefinition",
            defaulted=True,
        ),
    ] = TableDefinition()

    @property
    def error_table(self) -> str:
        return self.table + ERROR_TABLE_SUFFIX


@dataclass(frozen=True, kw_only=True)
class FieldMapping:
    source_field: Annotated[str, Field("Field of the source.", **NAME)]
    destination_field: Annotated[str, Field("Column of the destination.", **NAME)]


MAPPING_PAIRS = Conversion(tuple[FieldMapping, ...], lambda found: tuple(map(astuple, found)))
API_FIELDS = {
    "type": "object",
    "description": "Fields that the control plane accepts and returns, without an effect.",
    "x-kubernetes-preserve-unknown-fields": True,
}


@stored(
    extra={"apiFields": API_FIELDS},
    rules=[
        *fixed_rules("service"),
        rule(
            "has(self.source.postgres) || (has(self.destination.table)"
            " && has(self.destination.columns) && size(self.destination.columns) > 0)",
            "destination needs a table and its columns",
        ),
    ],
)
@dataclass(frozen=True, kw_only=True)
class PipeSpec:
    service: Annotated[
        str,
        Field(
            "Service whose replicas load the rows. It must be able to write.",
            minLength=1,
            maxLength=MAX_SERVICE_NAME_LENGTH,
        ),
    ]
    display_name: Annotated[str, Field("Name for people.", maxLength=255)] = ""
    stop_wanted: Annotated[
        bool,
        Field(
            "Whether it reads.",
            key="desired",
            convert=flag(["Running", "Stopped"], true="Stopped"),
            defaulted=True,
        ),
    ] = False
    restart_token: Annotated[
        str, Field("A new value starts a failed pipe again.", maxLength=64)
    ] = ""
    credentials_secret: Annotated[
        str,
        Field(
            f"Secret with the credentials for the source. Its name starts with {SECRET_PREFIX}.",
            pattern=f"^{SECRET_PREFIX}[-a-z0-9.]+$",
            maxLength=253,
        ),
    ] = ""
    source: Annotated[
        Source,
        Field(
            "Where the rows come from.",
            convert=Conversion(SourceSection, SourceSection.only_source),
        ),
    ]
    destination: Annotated[
        Destination, Field("Where the rows go. For PostgreSQL, only the database.", defaulted=True)
    ] = Destination()
    field_mappings: Annotated[
        tuple[tuple[str, str], ...],
        Field(
            "Columns that are filled from a field of another name, such as _offset or _path.",
            convert=MAPPING_PAIRS,
            items="One column.",
            maxItems=MAX_COLUMNS,
        ),
    ] = ()
    """Pairs of a field of the source and a column of the destination."""
    settings: Annotated[tuple[tuple[str, int], ...], Field(**SETTINGS, convert=SORTED_PAIRS)] = ()
    strict: Annotated[
        bool,
        Field(
            "Also reject a record with NULL for a column that cannot hold it or with digits that"
            " would be cut, and a file that lacks a column. Without a value, a pipe is strict"
            " unless an earlier release has run it."
        ),
    ] = False
    format_options: Annotated[
        tuple[tuple[str, str], ...],
        Field(
            "Settings of the format, such as input_format_csv_skip_first_lines.",
            convert=SORTED_PAIRS,
            maxProperties=32,
            additionalProperties={"type": "string", "maxLength": 200},
            rules=[
                rule(
                    f"self.all(name, name.matches('{FORMAT_OPTION}'))",
                    "names start with input_format_, format_csv_ or format_tsv_",
                )
            ],
        ),
    ] = ()


SPEC = schema_of(PipeSpec, description="What to load, and into which service.")


@dataclass(frozen=True, kw_only=True)
class Pipe(PipeSpec, Metadata):
    created_at: datetime
    status: PipeStatus = field(default_factory=PipeStatus)

    @property
    def kind(self) -> SourceKind:
        return KINDS[type(self.source)]

    @property
    def shown_name(self) -> str:
        return self.display_name or self.name

    @property
    def key(self) -> str:
        """The key names things in ClickHouse and in the source. A recreated pipe gets another."""
        return f"{self.name}_{self.uid[:8]}".replace("-", "_")

    @property
    def is_current(self) -> bool:
        """The status describes this spec."""
        return self.status.observed_generation == self.generation

    @property
    def has_ended(self) -> bool:
        """A failed pipe tries again after any change of its spec. A completed one never does."""
        phase = self.status.phase
        return phase is PipePhase.COMPLETED or (phase is PipePhase.FAILED and self.is_current)

    @property
    def needs_service(self) -> bool:
        """The pipe's service must not sleep."""
        return self.deleting or not (self.stop_wanted or self.has_ended)
