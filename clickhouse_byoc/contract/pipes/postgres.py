"""PostgreSQL as the source of a pipe."""

from dataclasses import dataclass
from typing import Annotated

from clickhouse_byoc.contract.destinations import Address
from clickhouse_byoc.contract.schemas.fields import NEGATED, Field, flag, stored
from clickhouse_byoc.contract.schemas.parts import (
    Schema,
    choice,
    record,
    rule,
    text,
)

NAME: Schema = {"minLength": 1, "maxLength": 63}
TYPES = (
    *("postgres", "supabase", "neon", "alloydb", "planetscale", "rdspostgres", "aurorapostgres"),
    *("cloudsqlpostgres", "azurepostgres", "crunchybridge", "tigerdata"),
)


@dataclass(frozen=True, kw_only=True)
class TableMapping:
    schema: Annotated[
        str, Field("Schema in PostgreSQL.", key="sourceSchemaName", defaulted=True, **NAME)
    ] = "public"
    table: Annotated[str, Field("Table in PostgreSQL.", key="sourceTable", **NAME)]
    target: Annotated[
        str, Field("Table in ClickHouse.", key="targetTable", minLength=1, maxLength=200)
    ]
    excluded_columns: Annotated[
        tuple[str, ...],
        Field("Columns to leave out.", items=text("A column.", **NAME), maxItems=200),
    ] = ()
    sorting_key: Annotated[
        tuple[str, ...],
        Field(
            "Columns before the primary key in the sorting key of a new table.",
            key="sortingKeys",
            items=text("A column.", **NAME),
            maxItems=32,
        ),
    ] = ()
    partition_by: Annotated[
        str, Field("Partition key of a new table, in SQL.", key="partitionByExpr", maxLength=1000)
    ] = ""

    @property
    def source(self) -> tuple[str, str]:
        return self.schema, self.table


@stored(
    sections={"settings": record("How to replicate.", {}, default={})},
    extra={"type": choice("Who runs the database. It has no effect.", TYPES, default="postgres")},
    rules=[
        rule("self.database == oldSelf.database", "database is fixed at creation"),
        rule(
            "self.disableTls || self.skipCertVerification || has(self.caCertificate)",
            "TLS needs caCertificate, or else skipCertVerification or disableTls",
        ),
    ],
)
@dataclass(frozen=True, kw_only=True)
class PostgresSource:
    host: Annotated[str, Field("Host name or address.", pattern=r"^[-\w.]+$", maxLength=253)]
    database: Annotated[str, Field("Database to read.", **NAME)]
    tables: Annotated[
        tuple[TableMapping, ...],
        Field(
            "Tables to replicate. A change loads all of them again.",
            key="tableMappings",
            items="One table.",
            minItems=1,
            maxItems=500,
        ),
    ]
    port: Annotated[int, Field("Port.", minimum=1, maximum=65535, defaulted=True)] = 5432
    tls: Annotated[
        bool, Field("Connect without TLS.", key="disableTls", convert=NEGATED, defaulted=True)
    ] = True
    verify: Annotated[
        bool,
        Field(
            "Accept any certificate.", key="skipCertVerification", convert=NEGATED, defaulted=True
        ),
    ] = True
    ca_certificate: Annotated[
        str, Field("Authorities of the server's certificate, as PEM.", maxLength=65536)
    ] = ""
    snapshot: Annotated[
        bool,
        Field(
            "A snapshot and then changes, or only changes.",
            key="settings.replicationMode",
            convert=flag(["cdc", "cdc_only"], true="cdc"),
            defaulted=True,
        ),
    ] = True
    publication: Annotated[
        str,
        Field(
            "An existing publication; by default the pipe creates one.",
            key="settings.publicationName",
            pattern="^[a-z_][a-z0-9_]*$",
            **NAME,
        ),
    ] = ""
    resync_token: Annotated[str, Field("A new value loads all tables again.", maxLength=64)] = ""
    keep_slot: Annotated[
        bool, Field("Leave the replication slot when the pipe is deleted.", defaulted=True)
    ] = False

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
