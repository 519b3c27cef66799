"""The `byoc` command. Each subcommand's module is imported only when that subcommand runs."""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import dataclass
from difflib import get_close_matches
from importlib import import_module
from typing import Any

import typer
from typer.core import TyperGroup

from clickhouse_byoc.cli.errors import exit_on_error
from clickhouse_byoc.operations.deployments.environment import DEPLOYMENT_VARIABLE


@dataclass(frozen=True, kw_only=True)
class Command:
    """`place` is the module:attribute of a function or of a typer.Typer with subcommands."""

    name: str
    place: str
    help: str


COMMANDS = (
    Command(
        name="new",
        place="clickhouse_byoc.cli.new:new",
        help="Create a project folder for a new deployment.",
    ),
    Command(
        name="config",
        place="clickhouse_byoc.cli.config:app",
        help="Check the configuration and list its keys.",
    ),
    Command(
        name="preflight",
        place="clickhouse_byoc.cli.preflight:app",
        help="Check the account before the first deployment.",
    ),
    Command(
        name="preview",
        place="clickhouse_byoc.cli.deployments.deploy:preview",
        help="Show what `up` would do, without changing anything.",
    ),
    Command(
        name="up",
        place="clickhouse_byoc.cli.deployments.deploy:up",
        help="Create or update the deployment: show the plan, ask, apply it.",
    ),
    Command(
        name="status",
        place="clickhouse_byoc.cli.deployments.status:status",
        help="Show the layers, cluster, workloads, warehouses and services.",
    ),
    Command(
        name="cost",
        place="clickhouse_byoc.cli.cost:cost",
        help="Show the monthly bill and the largest saving.",
    ),
    Command(
        name="verify",
        place="clickhouse_byoc.cli.verify.command:verify",
        help="Test the deployment in a scratch warehouse, and remove that again.",
    ),
    Command(
        name="refresh",
        place="clickhouse_byoc.cli.deployments.deploy:refresh",
        help="Update the recorded state to match the cloud.",
    ),
    Command(
        name="drift",
        place="clickhouse_byoc.cli.deployments.drift:drift",
        help="Show changes made outside the deployment, and who made them.",
    ),
    Command(
        name="upgrade-plan",
        place="clickhouse_byoc.cli.upgrade_plan:app",
        help="Show the steps of a Kubernetes upgrade.",
    ),
    Command(
        name="destroy",
        place="clickhouse_byoc.cli.deployments.destroy:destroy",
        help="Delete the deployment and list anything left in the account.",
    ),
    Command(
        name="orphans",
        place="clickhouse_byoc.cli.orphans:app",
        help="List resources that a deployment left in the account.",
    ),
    Command(
        name="warehouse",
        place="clickhouse_byoc.cli.warehouses.commands:app",
        help="Manage warehouses: the data that services share.",
    ),
    Command(
        name="service",
        place="clickhouse_byoc.cli.services.commands:app",
        help="Manage services: create, list, scale, stop, start, delete.",
    ),
    Command(
        name="replica",
        place="clickhouse_byoc.cli.services.replica:app",
        help="Inspect replicas, and discard a lost one.",
    ),
    Command(
        name="sql",
        place="clickhouse_byoc.cli.sql.command:sql",
        help="Run SQL on a service.",
    ),
    Command(
        name="user",
        place="clickhouse_byoc.cli.users:app",
        help="Manage database users: list, create, rotate-password, drop.",
    ),
    Command(
        name="query",
        place="clickhouse_byoc.cli.queries:app",
        help="Find slow queries, and cancel running ones.",
    ),
    Command(
        name="pipe",
        place="clickhouse_byoc.cli.pipes.commands:app",
        help="Load data from buckets, Kafka and PostgreSQL: create, list, show, stop, start,"
        " delete.",
    ),
    Command(
        name="backup",
        place="clickhouse_byoc.cli.backups.commands:app",
        help="Make backups, and restore a table, a database or a warehouse.",
    ),
    Command(
        name="simulate",
        place="clickhouse_byoc.cli.simulate.command:simulate",
        help="Simulate scaling policies on recorded or generated load.",
    ),
    Command(
        name="access",
        place="clickhouse_byoc.cli.access.commands:app",
        help="Show, compare and revoke the operator's permissions.",
    ),
    Command(
        name="policy",
        place="clickhouse_byoc.cli.policy:app",
        help="List policy rules and check a deployment against them.",
    ),
    Command(
        name="ci",
        place="clickhouse_byoc.cli.ci.commands:app",
        help="Preview pull requests and apply exactly the approved plan.",
    ),
    Command(
        name="image",
        place="clickhouse_byoc.cli.image:app",
        help="Build the control image and mirror images to your registry.",
    ),
    Command(
        name="server",
        place="clickhouse_byoc.cli.server.commands:app",
        help="Run the control plane, an API for many deployments.",
    ),
    Command(
        name="docs",
        place="clickhouse_byoc.cli.docs:docs",
        help="Read the manual, such as a page that a message names as docs/NAME.md.",
    ),
    Command(
        name="local",
        place="clickhouse_byoc.local.command:app",
        help="Run a whole deployment on this machine, without an account.",
    ),
)


STANDALONE_COMMANDS = (
    ("kube-token", "Print a token for the cluster. Run by kubectl."),
    ("aws-session", "Print a role's credentials. Run by AWS SDKs for a profile."),
)
"""`main` runs these without importing this module."""
SECTIONS = {
    "Start here": ("local", "new", "up", "status", "sql", "docs"),
    "Work with data": ("service", "warehouse", "user", "query", "pipe", "backup", "replica"),
    "Check and plan": ("config", "preflight", "preview", "verify", "cost", "simulate"),
    "Maintain a deployment": ("drift", "refresh", "upgrade-plan", "image", "destroy", "orphans"),
    "Work in a team": ("access", "policy", "ci", "server"),
    "Run by other programs": tuple(name for name, _ in STANDALONE_COMMANDS),
}


class Commands(TyperGroup):
    """The commands above, each imported on demand."""

    def list_commands(self, ctx: Any) -> list[str]:
        return [command.name for command in COMMANDS]

    def get_command(self, ctx: Any, cmd_name: str) -> Any:
        found = (load_command(command) for command in COMMANDS if command.name == cmd_name)
        return next(found, None)

    def format_commands(self, ctx: Any, formatter: Any) -> None:
        texts = {command.name: command.help for command in COMMANDS} | dict(STANDALONE_COMMANDS)
        width = max(map(len, texts))
        for title, names in SECTIONS.items():
            with formatter.section(title):
                formatter.write_dl([(name.ljust(width), texts[name]) for name in names])

    def resolve_command(self, ctx: Any, args: list[str]) -> Any:
        names = self.list_commands(ctx)
        if args[0] not in names and (similar := get_close_matches(args[0], names, 2)):
            ctx.fail(
                f"No such command {args[0]!r}. Did you mean {' or '.join(map(repr, similar))}?"
            )
        return super().resolve_command(ctx, args)

    def invoke(self, ctx: Any) -> Any:
        with exit_on_error():
            return super().invoke(ctx)


def load_command(command: Command) -> Any:
    module, _, attribute = command.place.partition(":")
    found: typer.Typer | Callable[..., None] = getattr(import_module(module), attribute)
    if isinstance(found, typer.Typer):
        return command_of(found)
    single = typer.Typer(add_completion=False, rich_markup_mode=None)
    single.command(name=command.name)(found)
    return typer.main.get_command(single)


def command_of(found: typer.Typer) -> Any:
    """Gives commands from every package the same help format."""
    found.rich_markup_mode = None
    for group in found.registered_groups:
        if group.typer_instance is not None:
            group.typer_instance.rich_markup_mode = None
    return with_whole_summaries(typer.main.get_command(found))


def with_whole_summaries(group: Any) -> Any:
    """Makes command lists wrap each first sentence, where click would cut it off."""
    for command in getattr(group, "commands", {}).values():
        paragraph = " ".join((command.help or "").split("\n\n")[0].split())
        command.short_help = command.short_help or paragraph.split(". ")[0].rstrip(".") + "."
        with_whole_summaries(command)
    return group


app = typer.Typer(
    name="byoc",
    cls=Commands,
    help="Run ClickHouse in your own cloud account.",
    no_args_is_help=True,
    rich_markup_mode=None,
    pretty_exceptions_enable=False,
    context_settings={"help_option_names": ["-h", "--help"]},
)


def print_version(asked: bool) -> None:
    if asked:
        from importlib.metadata import version

        typer.echo(version("clickhouse-byoc"))
        raise typer.Exit


@app.callback()
def options(
    version: bool = typer.Option(
        False, "--version", help="Print the version.", is_eager=True, callback=print_version
    ),
    deployment: str | None = typer.Option(
        None,
        metavar="NAME",
        envvar=DEPLOYMENT_VARIABLE,
        help="Which Deployment resource to use, if a program has several.",
        show_default=False,
    ),
) -> None:
    """Options of `byoc` itself."""
    if deployment:
        os.environ[DEPLOYMENT_VARIABLE] = deployment
