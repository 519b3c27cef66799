"""PostgreSQL as the source of a pipe: its schema, its type and its parser."""

from dataclasses import dataclass

from clickhouse_byoc.contract.destinations import Address
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.schemas.defaults import with_defaults
from clickhouse_byoc.contract.schemas.parts import choice, integer, listing, record, switch, text

NAME = {"minLength": 1, "maxLength": 63}
TYPES = (
    *("postgres", "supabase", "neon", "alloydb", "planetscale", "rdspostgres", "aurorapostgres"),
    *("cloudsqlpostgres", "azurepostgres", "crunchybridge", "tigerdata"),
)

TABLE_MAPPING = record(
    "One table.",
    {
        "sourceSchemaName": text("Schema in PostgreSQL.", default="public", **NAME),
        "sourceTable": text("Table in PostgreSQL.", **NAME),
        "targetTable": text("Table in ClickHouse.", minLength=1, maxLength=200),
        "excludedColumns": listing("Columns to leave out.", text("A column.", **NAME), 200),
        "sortingKeys": listing(
            "Sorting key; defaults to the primary key.", text("A column.", **NAME), 32
        ),
        "partitionByExpr": text("Partition key, as an SQL expression.", maxLength=1000),
    },
    required=["sourceTable", "targetTable"],
)

SCHEMA = record(
    "A PostgreSQL database. The Secret has username and password.",
    {
        "type": choice("Who runs the database. It has no effect.", TYPES, default="postgres"),
        "host": text("Host name or address.", minLength=1, maxLength=253),
        "port": integer("Port.", minimum=1, maximum=65535, default=5432),
        "database": text("Database to read.", **NAME),
        "disableTls": switch("Connect without TLS.", default=False),
        "skipCertVerification": switch("Accept any certificate.", default=False),
        "caCertificate": text("Authorities of the server's certificate, as PEM.", maxLength=65536),
        "settings": record(
            "How to replicate.",
            {
                "replicationMode": choice(
                    "A snapshot and then changes, only a snapshot, or only changes.",
                    ["cdc", "snapshot", "cdc_only"],
                    default="cdc",
                ),
                "publicationName": text("An existing publication.", **NAME),
                "replicationSlotName": text("An existing replication slot.", **NAME),
                "syncIntervalSeconds": integer("Longest wait for a batch.", minimum=1),
                "pullBatchSize": integer("Most rows in a batch.", minimum=1),
            },
            default={},
        ),
        "tableMappings": listing("Tables to replicate.", TABLE_MAPPING, 500, minItems=1),
        "resyncToken": text("A new value loads all tables again.", maxLength=64),
    },
    required=["host", "database", "tableMappings"],
)


@dataclass(frozen=True, kw_only=True)
class TableMapping:
    schema: str
    table: str
    target: str
    excluded_columns: tuple[str, ...] = ()
    sorting_key: tuple[str, ...] = ()
    partition_by: str = ""


@dataclass(frozen=True, kw_only=True)
class PostgresSource:
    host: str
    database: str
    tables: tuple[TableMapping, ...]
    port: int = 5432
    tls: bool = True
    verify: bool = True
    ca_certificate: str = ""
    mode: str = "cdc"
    publication: str = ""
    slot: str = ""
    resync_token: str = ""

    @property
    def addresses(self) -> tuple[Address, ...]:
        return (Address(self.host, self.port),)

    @property
    def credentials(self) -> tuple[str, ...]:
        return ("username", "password")


def postgres_from(section: ReadOnlyDocument) -> PostgresSource:
    """The section has its defaults."""
    settings = section["settings"]
    tables = (with_defaults(TABLE_MAPPING, each) for each in section["tableMappings"])
    return PostgresSource(
        host=section["host"],
        port=section["port"],
        database=section["database"],
        tls=not section["disableTls"],
        verify=not section["skipCertVerification"],
        ca_certificate=section.get("caCertificate", ""),
        mode=settings["replicationMode"],
        publication=settings.get("publicationName", ""),
        slot=settings.get("replicationSlotName", ""),
        resync_token=section.get("resyncToken", ""),
        tables=tuple(
            TableMapping(
                schema=each["sourceSchemaName"],
                table=each["sourceTable"],
                target=each["targetTable"],
                excluded_columns=tuple(each.get("excludedColumns", ())),
                sorting_key=tuple(each.get("sortingKeys", ())),
                partition_by=each.get("partitionByExpr", ""),
            )
            for each in tables
        ),
    )
