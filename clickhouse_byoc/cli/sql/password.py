"""Finds the password of a database user: a variable, the warehouse's Secret, or a prompt."""

from __future__ import annotations

import os
import sys

from clickhouse_byoc.cli.errors import UsageError
from clickhouse_byoc.contract.credentials import PASSWORD_KEYS
from clickhouse_byoc.contract.serving_state import ServingState
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.sql.target import kept_password

PASSWORD_VARIABLE = "BYOC_SQL_PASSWORD"  # noqa: S105 - a variable's name


def password(cluster: Cluster, view: ServingState, user: str) -> str:
    given = os.environ.get(PASSWORD_VARIABLE)
    if given is not None:
        return given
    if user in PASSWORD_KEYS:
        return kept_password(cluster, view, PASSWORD_KEYS[user])
    if sys.stdin.isatty():
        import typer

        try:
            return str(typer.prompt(f"Password of {user}", hide_input=True, err=True))
        except typer.Abort:
            sys.exit("Aborted!")  # as typer does, which may not have started this command
    raise UsageError(f"There is no password for {user!r}.", f"Set {PASSWORD_VARIABLE}.")
