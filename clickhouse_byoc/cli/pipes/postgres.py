"""`byoc pipe create postgres` and `byoc pipe resync`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Annotated

import typer

from clickhouse_byoc.cli.errors import CliError, UsageError
from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    JsonOption,
    NamespaceOption,
    TimeoutOption,
    WaitOption,
)
from clickhouse_byoc.cli.output import column, print_json, print_line, print_table
from clickhouse_byoc.cli.pipes import creation, options
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import NAMESPACE

DEFAULT_PORT, DEFAULT_SCHEMA = 5432, "public"
COLUMN = "[SCHEMA.]TABLE.COLUMN"


def postgres(
    name: options.PipeArgument,
    service: options.ServiceOption,
    host: Annotated[str, typer.Option(metavar="HOST[:PORT]", help="The primary.")],
    source_database: Annotated[str, typer.Option(metavar="NAME", help="Database to read.")],
    username: Annotated[
        str, typer.Option(metavar="NAME", help="The password comes from BYOC_PIPE_PASSWORD.")
    ],
    tables: Annotated[
        list[str],
        typer.Option("--table", metavar="[SCHEMA.]TABLE[=TARGET]", help="Can be repeated."),
    ],
    exclude: Annotated[
        list[str] | None, typer.Option(metavar=COLUMN, help="Leave out a column; repeatable.")
    ] = None,
    order_by: Annotated[
        list[str] | None,
        typer.Option(metavar=COLUMN, help="Sort by it before the primary key; repeatable."),
    ] = None,
    publication: Annotated[
        str | None, typer.Option(metavar="NAME", help="Existing publication. Default: a new one.")
    ] = None,
    snapshot: Annotated[
        bool, typer.Option("--snapshot/--no-snapshot", help="Load the existing rows first.")
    ] = True,
    tls: Annotated[bool, typer.Option("--tls/--no-tls", help="Connect with TLS.")] = True,
    authority: options.AuthorityOption = None,
    verify: Annotated[
        bool, typer.Option("--verify/--no-verify", help="Check the certificate with --ca-file.")
    ] = True,
    database: options.DatabaseOption = "default",
    stopped: options.StoppedOption = False,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Only check the source, and print the new tables.")
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Replicate tables of PostgreSQL: a snapshot, and then every change."""
    from clickhouse_byoc.cli.connection import pipes_of
    from clickhouse_byoc.contract.destinations import Address
    from clickhouse_byoc.operations.pipes.pipes import NewPipe

    if tls and verify and authority is None:
        raise UsageError(
            "The certificate of PostgreSQL cannot be checked without its authorities.",
            "Add --ca-file FILE. --no-verify encrypts without the check.",
        )
    address = Address.parse(host, DEFAULT_PORT)
    settings = {
        "replicationMode": "cdc" if snapshot else "cdc_only",
        "publicationName": publication,
    }
    fields = {
        "host": address.host,
        "port": address.port,
        "database": source_database,
        "disableTls": not tls,
        "skipCertVerification": not verify,
        "caCertificate": authority and authority.read(),
        "settings": creation.without_empty(settings),
        "tableMappings": table_mappings(tables, exclude or (), order_by or ()),
    }
    source = {"postgres": creation.without_empty(fields)}
    spec: Document = {
        "service": service,
        "desired": "Stopped" if stopped else "Running",
        "source": source,
        "destination": {"database": database},
    }
    credentials = creation.credentials_for(source, {"username": username})
    pipes, minutes = pipes_of(stack, namespace), timeout if wait else None
    if not dry_run:
        creation.create_pipe(
            pipes, name, spec, credentials, timeout_minutes=minutes, as_json=as_json
        )
        return
    statements = pipes.postgres_tables(NewPipe(name=name, spec=spec, credentials=credentials))
    if as_json:
        print_json(statements)
    else:
        print_line("\n".join(f"{each};" for each in statements))


def table_mappings(
    tables: Sequence[str], excluded: Sequence[str], sorted_by: Sequence[str]
) -> list[Document]:
    mappings: dict[tuple[str, str], Document] = {}
    for text in tables:
        source, _, target = text.partition("=")
        schema, table = split_table(source)
        if not table or (schema, table) in mappings:
            raise UsageError(f"--table {text!r} is empty or repeated.", "Name each table once.")
        default = table if schema == DEFAULT_SCHEMA else f"{schema}_{table}"
        names = {"sourceSchemaName": schema, "sourceTable": table}
        mappings[schema, table] = names | {"targetTable": target or default}
    lists = (("--exclude", "excludedColumns", excluded), ("--order-by", "sortingKeys", sorted_by))
    for option, field, columns in lists:
        for text in columns:
            source, _, column = text.rpartition(".")
            if split_table(source) not in mappings:
                raise UsageError(
                    f"{option} {text!r} is not a column of a --table.", f"Write it as {COLUMN}."
                )
            mappings[split_table(source)].setdefault(field, []).append(column)
    return list(mappings.values())


def split_table(text: str) -> tuple[str, str]:
    schema, dot, table = text.partition(".")
    return (schema, table) if dot else (DEFAULT_SCHEMA, text)


def resync(
    name: options.PipeArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Load the tables of a PostgreSQL pipe again, with a new slot. They stay readable."""
    from clickhouse_byoc.cli.connection import pipes_of

    pipes = pipes_of(stack, namespace)
    pipes.resync(name)
    minutes = timeout if wait else None
    creation.report_outcome(pipes, name, timeout_minutes=minutes, as_json=as_json)


def verify(
    name: options.PipeArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Compare the tables of a PostgreSQL pipe with the source. It reads every row of both."""
    from clickhouse_byoc.cli.connection import pipes_of

    results = pipes_of(stack, namespace).verify(name)
    if as_json:
        print_json(results)
    else:
        counts = [column(title, right=True) for title in ("source rows", "rows")]
        rows = [
            [
                r.table,
                f"{r.source_rows:,}",
                f"{r.rows:,}",
                "different" if r.different_groups else "equal",
            ]
            for r in results
        ]
        print_table([column("table"), *counts, column("result")], rows)
    if different := [each.table for each in results if each.different_groups]:
        raise CliError(
            f"These tables differ from the source: {', '.join(different)}.",
            f"If `byoc pipe show {name}` shows a running pipe without lag, run"
            f" `byoc pipe resync {name}`.",
        )
