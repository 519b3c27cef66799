"""`byoc orphans`: find resources that a deployment left in the account."""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Annotated, Any

import typer

from clickhouse_byoc.cli.config import StackFileOption, read_stack

app = typer.Typer(
    name="orphans",
    help="List leftover resources of a deployment and the commands to remove them.",
    invoke_without_command=True,
    add_completion=False,
)

EXIT_ORPHANS_FOUND = 1


@app.callback()
def orphans(
    stack: StackFileOption = None,
    as_json: Annotated[
        bool, typer.Option("--json", help="Print the leftover resources as JSON.")
    ] = False,
    rights: Annotated[
        bool,
        typer.Option("--rights", help="Print the IAM policy that this command needs, and exit."),
    ] = False,
) -> None:
    """Search the account by tag and by name, without changing anything.

    Uses the environment's credentials. The exit code is 0 if nothing is left, 1 if
    something is left or could not be checked, 2 for an invalid configuration or another account.
    """
    import os

    from clickhouse_byoc.infra.clouds import support_of
    from clickhouse_byoc.infra.orphans.report import as_document, lines

    file, config = read_stack(stack)
    support = support_of(config.cloud)
    if rights:
        typer.echo(json.dumps(support.rights_for_leftovers(config), indent=2))
        return
    found = support.leftovers(config, os.environ, current_resources(file))
    if as_json:
        typer.echo(json.dumps(as_document(found), indent=2))
    else:
        typer.echo("\n".join(lines(config.name, found)))
    if not found.is_clean:
        raise typer.Exit(EXIT_ORPHANS_FOUND)


def current_resources(file: Path) -> Sequence[Mapping[str, Any]]:
    """The current resources of the stack; empty if the stack does not exist."""
    from clickhouse_byoc.cli.errors import UsageError
    from clickhouse_byoc.cli.stack import open_stack

    folder = file.resolve().parent
    if not (folder / "Pulumi.yaml").is_file():
        return ()
    try:
        opened = open_stack(folder, file.name.removeprefix("Pulumi.").rpartition(".")[0])
    except UsageError:
        return ()
    return tuple(opened.state().get("resources") or ())
