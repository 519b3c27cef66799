"""`byoc access request | approve | deny | sessions | credentials | end | allow`."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Annotated

import typer

from clickhouse_byoc.cli.amounts import length, moment
from clickhouse_byoc.cli.completion import complete_service
from clickhouse_byoc.cli.options import JsonOption, WaitOption
from clickhouse_byoc.cli.output import print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.access_scopes import Scope

OPEN_TIMEOUT = timedelta(minutes=2)
SCOPES = ", ".join(Scope)
RequestArgument = Annotated[str, typer.Argument(metavar="REQUEST", help="Name of the request.")]
ReasonOption = Annotated[
    str, typer.Option("--reason", metavar="TEXT", help="Reason, for the log.", show_default=False)
]


def request(
    service: Annotated[
        str | None,
        typer.Argument(
            metavar="[SERVICE]",
            autocompletion=complete_service,
            help="Service to examine. Default: the infrastructure.",
        ),
    ] = None,
    scopes: Annotated[
        list[Scope],
        typer.Option("--scope", metavar="SCOPE", help=f"One of {SCOPES}; can be repeated."),
    ] = [],  # noqa: B006 - typer's way to say that an option can be repeated
    reason: Annotated[
        str, typer.Option("--reason", metavar="TEXT", help="Why access is needed.")
    ] = "",
    duration: Annotated[
        timedelta,
        typer.Option(
            "--for",
            metavar="TIME",
            parser=length,
            help="Duration, such as 30m, 2h or 1h30m; at most 48h.",
        ),
    ] = "1h",  # type: ignore[assignment]
    stack: StackOption = None,
    as_json: JsonOption = False,
) -> None:
    """Ask for time-limited access to a service or to the infrastructure."""
    from clickhouse_byoc.cli.access.tables import print_requests
    from clickhouse_byoc.cli.connection import access_requests_of
    from clickhouse_byoc.cli.errors import UsageError

    if not reason:
        raise UsageError("The request has no reason.", 'Add one: --reason "queries are slow".')
    requests = access_requests_of(stack)
    view = requests.request(scopes, reason, duration, service)
    if as_json:
        print_json(view)
        return
    print_requests([view])
    if requests.policy().allowed:
        say("Requests are approved in advance at the moment.")
    else:
        say(f"Someone else must approve it: `byoc access approve {view.name}`.")
    say(f"Then get the credentials: `byoc access credentials {view.name}`.")


def approve(
    name: RequestArgument,
    reason: ReasonOption = "",
    stack: StackOption = None,
    wait: WaitOption = True,
) -> None:
    """Approve another person's request. Access starts now."""
    from clickhouse_byoc.cli.access.tables import time_text
    from clickhouse_byoc.cli.connection import access_requests_of
    from clickhouse_byoc.cli.errors import CliError
    from clickhouse_byoc.cli.waiting import progress_lines

    requests = access_requests_of(stack)
    requests.approve(name, reason)
    if not wait:
        print_line(f"{name} is approved.")
        return
    with progress_lines() as progress:
        view = requests.wait(name, ["Active"], OPEN_TIMEOUT, progress)
    if view.phase != "Active":
        raise CliError(f"{name} was not opened: {view.message or view.phase}.")
    print_line(f"{view.requester} has access until {time_text(view.expires_at)}.")
    say(f"End it early with `byoc access end {name}`.")


def deny(name: RequestArgument, reason: ReasonOption = "", stack: StackOption = None) -> None:
    """Deny another person's request."""
    from clickhouse_byoc.cli.connection import access_requests_of

    access_requests_of(stack).deny(name, reason)
    print_line(f"{name} is denied.")


def end(
    name: RequestArgument,
    reason: ReasonOption = "",
    stack: StackOption = None,
    wait: WaitOption = True,
) -> None:
    """End access at once, or withdraw a request."""
    from clickhouse_byoc.cli.connection import access_requests_of
    from clickhouse_byoc.cli.waiting import progress_lines

    requests = access_requests_of(stack)
    requests.end(name, reason)
    if wait:
        with progress_lines() as progress:
            requests.wait(name, [], OPEN_TIMEOUT, progress)
    print_line(f"{name} is over." if wait else f"{name} is being ended.")


def sessions(
    name: Annotated[
        str | None, typer.Argument(metavar="[REQUEST]", help="Show this request and its log.")
    ] = None,
    everything: Annotated[
        bool, typer.Option("--all", help="Include ended, denied and expired requests.")
    ] = False,
    stack: StackOption = None,
    as_json: JsonOption = False,
) -> None:
    """List active and pending access requests, or show the log of one."""
    from clickhouse_byoc.cli.access.tables import print_request, print_requests
    from clickhouse_byoc.cli.connection import access_requests_of
    from clickhouse_byoc.operations.access.requests import FINAL_PHASES

    requests = access_requests_of(stack)
    if name is not None:
        view = requests.get(name)
        print_json(view) if as_json else print_request(view)
        return
    found = [each for each in requests.all() if everything or each.phase not in FINAL_PHASES]
    if as_json:
        print_json(found)
    elif found:
        print_requests(found)
    else:
        say(
            "No active or pending access requests."
            + ("" if everything else " --all shows past requests.")
        )


def credentials(
    name: RequestArgument,
    kubeconfig: Annotated[
        Path | None,
        typer.Option(metavar="FILE", help="File for kubectl. Default: REQUEST.kubeconfig."),
    ] = None,
    sql: Annotated[
        Path | None,
        typer.Option(
            metavar="FILE", help="File for clickhouse-client. Default: REQUEST.clickhouse.yaml."
        ),
    ] = None,
    stack: StackOption = None,
) -> None:
    """Write your access credentials to files that only you can read."""
    from clickhouse_byoc.cli.access.credential_files import (
        client_config,
        kubeconfig_note,
        write_private,
    )
    from clickhouse_byoc.cli.access.tables import time_text
    from clickhouse_byoc.cli.connection import access_requests_of

    found = access_requests_of(stack).credentials(name)
    if found.kubeconfig is not None:
        file = kubeconfig or Path(f"{name}.kubeconfig")
        write_private(file, found.kubeconfig)
        print_line(f"kubectl --kubeconfig {file} get pods")
        if note := kubeconfig_note(found.kubeconfig):
            say(note)
    if found.sql is not None:
        file = sql or Path(f"{name}.clickhouse.yaml")
        write_private(file, client_config(found.sql))
        print_line(f"clickhouse client --config-file {file}")
    for program, url in found.monitoring.items():
        print_line(f"{url}  # {program}")
    say(f"These work until {time_text(found.expires_at)}. Delete the files afterwards.")


def allow(
    mode: Annotated[
        str | None,
        typer.Argument(metavar="[MODE]", help="always, never or window. Default: show the mode."),
    ] = None,
    start: Annotated[
        datetime | None,
        typer.Option(metavar="TIME", parser=moment, help="Start of the window. Default: now."),
    ] = None,
    duration: Annotated[
        timedelta | None,
        typer.Option(
            "--for", metavar="TIME", parser=length, help="Length of the window, at most 48h."
        ),
    ] = None,
    stack: StackOption = None,
    as_json: JsonOption = False,
) -> None:
    """Approve requests in advance: always, never or in a window."""
    from clickhouse_byoc.cli.access.tables import policy_text
    from clickhouse_byoc.cli.connection import access_requests_of
    from clickhouse_byoc.cli.errors import UsageError
    from clickhouse_byoc.contract.access_policy import Mode

    requests = access_requests_of(stack)
    if mode is None:
        view = requests.policy()
    elif mode not in set(Mode):
        raise UsageError(f"{mode!r} is not a mode.", f"Use {', '.join(Mode)}.")
    elif mode == Mode.WINDOW and duration is None:
        raise UsageError("A window needs a length.", "Add one: --for 4h.")
    else:
        view = requests.set_policy(Mode(mode), start, duration)
    print_json(view) if as_json else print_line(policy_text(view, datetime.now(UTC)))


COMMANDS = (request, approve, deny, sessions, credentials, end, allow)


def register(app: typer.Typer) -> typer.Typer:
    """Adds the commands to `byoc access`."""
    for command in COMMANDS:
        app.command()(command)
    return app
