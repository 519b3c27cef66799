"""`byoc sql SERVICE "SELECT ..."`."""

from __future__ import annotations

import re
from functools import partial
from typing import Annotated

import typer

from clickhouse_byoc.cli.completion import complete_service
from clickhouse_byoc.cli.connection import connect
from clickhouse_byoc.cli.errors import UsageError
from clickhouse_byoc.cli.options import NamespaceOption
from clickhouse_byoc.cli.sql.argument import SqlCommand
from clickhouse_byoc.cli.sql.input import STDIN, RowSource, wanted
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE

SERVICE_NAME = re.compile(r"[\w-]+")

sql = typer.Typer(add_completion=False, rich_markup_mode=None)


@sql.command(name="sql", cls=SqlCommand)
def send_sql(
    service: Annotated[
        str,
        typer.Argument(
            metavar="SERVICE", autocompletion=complete_service, help="Name of the service."
        ),
    ],
    query: Annotated[
        str | None,
        typer.Argument(
            metavar="SQL", help="Statements to run. Default, or -: read them from stdin."
        ),
    ] = None,
    output_format: Annotated[
        str | None,
        typer.Option(
            "--format",
            metavar="FORMAT",
            help="ClickHouse output format. Default: a table on a terminal, else TabSeparated.",
            show_default=False,
        ),
    ] = None,
    database: Annotated[
        str | None,
        typer.Option(
            "--database",
            "-d",
            metavar="NAME",
            help="Database. Default: default; with --replica, the user's default database.",
            show_default=False,
        ),
    ] = None,
    user: Annotated[
        str,
        typer.Option(
            "--user",
            "-u",
            metavar="NAME",
            help="User. Its password is asked for, or read from BYOC_SQL_PASSWORD.",
        ),
    ] = "default",
    rows: Annotated[
        str | None,
        typer.Option(
            "--input",
            metavar="FILE",
            help="File with rows for INSERT ... FORMAT. Default, or -: read them from stdin.",
            show_default=False,
        ),
    ] = None,
    direct: Annotated[
        bool,
        typer.Option(
            "--direct", help="Connect to the service's cluster IP, without port forwarding."
        ),
    ] = False,
    replica: Annotated[
        str | None,
        typer.Option(
            "--replica",
            metavar="ID",
            help="Run on this replica, also if it does not serve.",
            show_default=False,
        ),
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Run SQL on a service and print the rows.

    All statements share one session, so USE, SET and temporary tables apply to the following ones.
    """
    if query is None and not SERVICE_NAME.fullmatch(service):
        raise UsageError(
            f"{service[:40]!r} is not the name of a service.",
            'Name the service first: byoc sql SERVICE "SELECT 1". `byoc service list` shows them.',
        )
    statements = wanted(query, rows)
    with RowSource(statements, file=rows, stdin=query not in (None, STDIN)) as source:
        cluster = connect(stack)
        # Only now, so that httpx2 is imported while Pulumi exports the state.
        from clickhouse_byoc.cli.sql.password import password
        from clickhouse_byoc.cli.sql.session import send_all
        from clickhouse_byoc.contract.serving_state import serving_state
        from clickhouse_byoc.operations.cluster import SERVICE
        from clickhouse_byoc.operations.existing_objects import existing_object
        from clickhouse_byoc.operations.sql.target import client_for, find_target, replica_target
        from clickhouse_byoc.sql.recognition import needs_steps

        view = serving_state(existing_object(cluster, SERVICE, service, namespace))
        secret = partial(password, cluster, view, user)
        if replica is None:
            database = database or "default"
            stay = len(statements) > 1 or any(needs_steps(each.text) for each in statements)
            target = find_target(cluster, view, user, secret, direct=direct, stay=stay)
        else:  # a replica that is being removed may have dropped `default`
            target = replica_target(cluster, view, replica, user, secret, direct=direct)
        with client_for(cluster, target) as client:
            send_all(
                client,
                target,
                statements,
                source,
                database=database,
                output_format=output_format,
                may_lag=replica is not None,
            )
