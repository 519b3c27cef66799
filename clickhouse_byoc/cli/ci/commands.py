"""`byoc ci`: the commands for pipelines."""

from __future__ import annotations

import typer

from clickhouse_byoc.cli.ci.apply_command import apply
from clickhouse_byoc.cli.ci.drift_command import drift
from clickhouse_byoc.cli.ci.permissions_command import permissions
from clickhouse_byoc.cli.ci.preview_command import preview

app = typer.Typer(
    name="ci",
    help="Preview pull requests and apply exactly the approved plan.",
    no_args_is_help=True,
    add_completion=False,
    rich_markup_mode=None,
)
for command in (preview, apply, drift, permissions):
    app.command()(command)
