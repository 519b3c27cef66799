"""PostgreSQL as the source of a pipe: its schema, its type and its parser."""

from dataclasses import dataclass

from clickhouse_byoc.contract.destinations import Address
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.schemas.defaults import with_defaults
from clickhouse_byoc.contract.schemas.parts import (
    choice,
    integer,
    listing,
    record,
    rule,
    switch,
    text,
)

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
            "Columns before the primary key in the sorting key of a new table.",
            text("A column.", **NAME),
            32,
        ),
        "partitionByExpr": text("Partition key of a new table, in SQL.", maxLength=1000),
    },
    required=["sourceTable", "targetTable"],
)

SCHEMA = record(
    "A PostgreSQL database. The Secret has username and password.",
    {
        "type": choice("Who runs the database. It has no effect.", TYPES, default="postgres"),
        "host": text("Host name or address.", pattern=r"^[-\w.]+$", maxLength=253),
        "port": integer("Port.", minimum=1, maximum=65535, default=5432),
        "database": text("Database to read.", **NAME),
        "disableTls": switch("Connect without TLS.", default=False),
        "skipCertVerification": switch("Accept any certificate.", default=False),
        "caCertificate": text("Authorities of the server's certificate, as PEM.", maxLength=65536),
        "settings": record(
            "How to replicate.",
            {
                "replicationMode": choice(
                    "A snapshot and then changes, or only changes.",
                    ["cdc", "cdc_only"],
                    default="cdc",
                ),
                "publicationName": text(
                    "An existing publication; by default the pipe creates one.",
                    pattern="^[a-z_][a-z0-9_]*$",
                    **NAME,
                ),
            },
            default={},
        ),
        "tableMappings": listing(
            "Tables to replicate. A change loads all of them again.", TABLE_MAPPING, 500, minItems=1
        ),
        "resyncToken": text("A new value loads all tables again.", maxLength=64),
        "keepSlot": switch("Leave the replication slot when the pipe is deleted.", default=False),
    },
    required=["host", "database", "tableMappings"],
    rules=[
        rule("self.database == oldSelf.database", "database is fixed at creation"),
        rule(
            "self.disableTls || self.skipCertVerification || has(self.caCertificate)",
            "TLS needs caCertificate, or else skipCertVerification or disableTls",
        ),
    ],
)


@dataclass(frozen=True, kw_only=True)
class TableMapping:
    schema: str
    table: str
    target: str
    excluded_columns: tuple[str, ...] = ()
    sorting_key: tuple[str, ...] = ()
    partition_by: str = ""

    @property
    def source(self) -> tuple[str, str]:
        return self.schema, self.table


@dataclass(frozen=True, kw_only=True)
class PostgresSource:
    host: str
    database: str
    tables: tuple[TableMapping, ...]
    port: int = 5432
    tls: bool = True
    verify: bool = True
    ca_certificate: str = ""
    snapshot: bool = True
    publication: str = ""
    resync_token: str = ""
    keep_slot: bool = False

    @property
    def verifies(self) -> bool:
        return self.tls and self.verify

    @property
    def ssl_mode(self) -> str:
        return "verify-full" if self.verifies else "require" if self.tls else "disable"

    @property
    def addresses(self) -> tuple[Address, ...]:
        return (Address(self.host, self.port),)

    @property
    def credentials(self) -> tuple[str, ...]:
        return ("username", "password")


def postgres_from(section: ReadOnlyDocument) -> PostgresSource:
    """The section must already have its defaults."""
    settings = section["settings"]
    tables = (with_defaults(TABLE_MAPPING, each) for each in section["tableMappings"])
    return PostgresSource(
        host=section["host"],
        port=section["port"],
        database=section["database"],
        tls=not section["disableTls"],
        verify=not section["skipCertVerification"],
        ca_certificate=section.get("caCertificate", ""),
        snapshot=settings["replicationMode"] == "cdc",
        publication=settings.get("publicationName", ""),
        keep_slot=section["keepSlot"],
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
