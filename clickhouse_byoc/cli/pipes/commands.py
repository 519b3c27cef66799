"""`byoc pipe`: create, list, show, stop, start, retry and delete pipes."""

from __future__ import annotations

from datetime import timedelta
from typing import Annotated

import typer

from clickhouse_byoc.cli.completion import complete_service
from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    JsonOption,
    NamespaceOption,
    TimeoutOption,
    WaitOption,
)
from clickhouse_byoc.cli.output import print_json, print_line, say
from clickhouse_byoc.cli.pipes.bucket import bucket
from clickhouse_byoc.cli.pipes.creation import reading_spec, report_outcome
from clickhouse_byoc.cli.pipes.credentials import find_credentials
from clickhouse_byoc.cli.pipes.kafka import kafka
from clickhouse_byoc.cli.pipes.options import FormatOptions, PipeArgument, StrictOption
from clickhouse_byoc.cli.pipes.postgres import postgres, resync, verify
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE

app = typer.Typer(
    name="pipe",
    help="Load data from buckets, Kafka and PostgreSQL: create, list, show, stop, start, delete.",
    no_args_is_help=True,
    add_completion=False,
    rich_markup_mode=None,
)
create = typer.Typer(help="Create a pipe.", no_args_is_help=True, rich_markup_mode=None)
create.command()(bucket)
create.command()(kafka)
create.command()(postgres)
app.add_typer(create, name="create")
app.command()(resync)
app.command()(verify)


@app.command("list")
def list_pipes(
    service: Annotated[
        str | None,
        typer.Argument(
            metavar="[SERVICE]", autocompletion=complete_service, help="Only pipes of this service."
        ),
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """List pipes with their phase, throughput and lag."""
    from clickhouse_byoc.cli.connection import pipes_of
    from clickhouse_byoc.cli.pipes.tables import print_pipes

    found = pipes_of(stack, namespace).all(service)
    if as_json:
        print_json(found)
    elif found:
        print_pipes(found)
    else:
        say("No pipes" + (f" of {service}" if service else "") + f" in {namespace}.")


@app.command()
def show(
    name: PipeArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show a pipe with its figures, its last problem, and its bad and overwritten files."""
    from clickhouse_byoc.cli.connection import pipes_of

    report_outcome(pipes_of(stack, namespace), name, timeout_minutes=None, as_json=as_json)


@app.command()
def stop(
    name: PipeArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Stop reading. The pipe keeps its position in the source."""
    from clickhouse_byoc.cli.connection import pipes_of

    pipes = pipes_of(stack, namespace)
    pipes.stop(name)
    report_outcome(pipes, name, timeout_minutes=timeout if wait else None, as_json=as_json)


@app.command()
def start(
    name: PipeArgument,
    new_credentials: Annotated[
        bool,
        typer.Option(
            "--new-credentials", help="Replace the credentials first, from variables or prompts."
        ),
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Continue a stopped or failed pipe, and try its bad files again."""
    from clickhouse_byoc.cli.connection import pipes_of

    pipes = pipes_of(stack, namespace)
    if new_credentials:
        pipes.update(name, {}, find_credentials(pipes.get(name).source.credentials))
    pipes.start(name)
    report_outcome(pipes, name, timeout_minutes=timeout if wait else None, as_json=as_json)


@app.command()
def retry(
    name: PipeArgument,
    format_options: FormatOptions = None,
    strict: StrictOption = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
) -> None:
    """Load rejected files and messages again, after their cause has been removed."""
    from clickhouse_byoc.cli.connection import pipes_of

    pipes = pipes_of(stack, namespace)
    messages = pipes.retry(name, reading_spec(format_options, strict))
    if messages is None:
        pipe = report_outcome(pipes, name, timeout_minutes=timeout if wait else None, as_json=False)
        if pipe.status.figures.files_waiting:
            say(f"Files are still waiting. `byoc pipe show {name}` lists those that fail again.")
        return
    print_line(f"Messages loaded: {messages.loaded:,}. Still rejected: {messages.rejected:,}.")
    if messages.rejected:
        place = pipes.get(name).destination
        raise CliError(
            f"A message is still rejected: {messages.error}",
            f"The table {place.database}.{place.error_table} keeps these messages. Remove the"
            f" cause, and run `byoc pipe retry {name}` again.",
        )


@app.command()
def delete(
    name: PipeArgument,
    yes: YesOption = False,
    keep_slot: Annotated[
        bool, typer.Option("--keep-slot", help="Do not drop the replication slot in PostgreSQL.")
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
) -> None:
    """Delete a pipe with its credentials and its position in the source. Its tables stay."""
    from clickhouse_byoc.cli.confirmation import confirm_by_name, require_terminal
    from clickhouse_byoc.cli.connection import pipes_of
    from clickhouse_byoc.cli.waiting import progress_lines

    if not yes:
        require_terminal("byoc pipe delete")
    pipes = pipes_of(stack, namespace)
    pipes.get(name)
    if not yes:
        confirm_by_name(f"This deletes pipe {name} and its position. Its tables stay.", name)
    pipes.delete(name, keep_slot=keep_slot)
    if wait:
        with progress_lines() as progress:
            limit = timedelta(minutes=timeout)
            pipes.wait(name, lambda pipe: pipe is None, timeout=limit, progress=progress)
    print_line(f"{name} was deleted." if wait else f"{name} is being deleted.")
