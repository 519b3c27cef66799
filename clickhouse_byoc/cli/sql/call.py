"""One call of `byoc sql`, and its usual command lines.

typer and the pydantic that it loads take as long as the whole query. So `main` runs the usual
command lines directly, and leaves help, mistakes and rare forms to `command.py`.
"""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from clickhouse_byoc.cli.connection import connect
from clickhouse_byoc.cli.errors import UsageError
from clickhouse_byoc.cli.sql.input import STDIN, RowSource, wanted
from clickhouse_byoc.contract.names import NAMESPACE

SERVICE_NAME = re.compile(r"[\w-]+")
OPTIONS = {
    "--format": "output_format",
    "--database": "database",
    "-d": "database",
    "--user": "user",
    "-u": "user",
    "--input": "rows",
    "--replica": "replica",
    "--stack": "stack",
    "-s": "stack",
    "--namespace": "namespace",
    "-n": "namespace",
}
"""Options that take a value. `tests/control/cli/test_sql_call.py` compares both parsers."""


@dataclass(frozen=True)
class SqlCall:
    service: str
    query: str | None = None
    output_format: str | None = None
    database: str | None = None
    user: str = "default"
    rows: str | None = None
    direct: bool = False
    replica: str | None = None
    stack: str | None = None
    namespace: str = NAMESPACE


def usual_call(arguments: Sequence[str]) -> SqlCall | None:
    """Returns None for a command line that needs the full parser."""
    options: dict[str, Any] = {"stack": os.environ.get("BYOC_STACK") or None}
    plain: list[Any] = []
    words = iter(arguments)
    for word in words:
        name, equals, value = word.partition("=")
        if not is_option(word):
            plain.append(word)
        elif word == "--direct":
            options["direct"] = True
        elif equals and value and name.startswith("--") and name in OPTIONS:
            options[OPTIONS[name]] = value
        elif word in OPTIONS and not is_option(value := next(words, "--")):
            options[OPTIONS[word]] = value
        else:
            return None
    return SqlCall(*plain, **options) if len(plain) in (1, 2) else None


def is_option(word: str) -> bool:
    return word.startswith("-") and word != STDIN


def run(call: SqlCall) -> None:
    if call.query is None and not SERVICE_NAME.fullmatch(call.service):
        raise UsageError(
            f"{call.service[:40]!r} is not the name of a service.",
            'Name the service first: byoc sql SERVICE "SELECT 1". `byoc service list` shows them.',
        )
    found = wanted(call.query, call.rows)
    with RowSource(found, file=call.rows, stdin=call.query not in (None, STDIN)) as source:
        cluster = connect(call.stack)
        # Imported late, so that httpx loads while Pulumi exports the state.
        from clickhouse_byoc.cli.sql.password import password
        from clickhouse_byoc.cli.sql.session import send_all
        from clickhouse_byoc.contract.serving_state import serving_state
        from clickhouse_byoc.operations.cluster import SERVICE
        from clickhouse_byoc.operations.existing_objects import existing_object
        from clickhouse_byoc.operations.sql.target import client_for, find_target, replica_target

        view = serving_state(existing_object(cluster, SERVICE, call.service, call.namespace))
        user, direct, database = call.user, call.direct, call.database
        secret = partial(password, cluster, view, user)
        if call.replica is None:
            database = database or "default"
            target = find_target(cluster, view, user, secret, direct=direct, stay=len(found) > 1)
        else:  # a replica that is being removed may have dropped `default`
            target = replica_target(cluster, view, call.replica, user, secret, direct=direct)
        with client_for(cluster, target) as client:
            output_format = call.output_format
            send_all(client, target, found, source, database=database, output_format=output_format)
