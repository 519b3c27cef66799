"""`byoc local`: manage the local cloud."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import asdict
from functools import wraps
from pathlib import Path
from typing import Annotated, Any

import typer

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.common.folders import CODE, INSTALLED
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.instance import ClickHouse, Instance, Nodes, find_instance

app = typer.Typer(
    name="local",
    help="Run a complete deployment on this machine, without a cloud account.",
    no_args_is_help=True,
)


def main_checkout() -> Path:
    """The checkout that contains this package, or the current project of an installation."""
    if not INSTALLED:
        return CODE
    from clickhouse_byoc.cli.local_environment import find_project

    return find_project(Path.cwd())


def report_errors[**P](command: Callable[P, None]) -> Callable[P, None]:
    """Prints a LocalError and exits with code 1."""

    @wraps(command)
    def wrapper(*args: P.args, **kwargs: P.kwargs) -> None:
        try:
            command(*args, **kwargs)
        except LocalError as problem:
            typer.secho(f"error: {problem.problem}", fg="red", err=True)
            typer.echo(f"  {problem.remedy}", err=True)
            raise typer.Exit(1) from None
        except KeyboardInterrupt:
            typer.echo("Interrupted. Run the same command again to continue.", err=True)
            raise typer.Exit(130) from None

    return wrapper


def progress() -> Callable[[str], None]:
    started_s = time.monotonic()

    def say(line: str) -> None:
        typer.echo(f"{time.monotonic() - started_s:6.1f} s  {line}", err=True)

    return say


NodesOption = Annotated[
    Nodes | None,
    typer.Option(
        help="How to run pods: `process` (default) needs no root but enforces less; "
        "`genuine` uses a real kubelet and container runtime.",
    ),
]

CloudOption = Annotated[
    Cloud | None,
    typer.Option(
        help="Which cloud to emulate: `aws` (default), `gcp` or `azure`. Google Cloud needs"
        " port 80 of loopback addresses, and so usually root. `kubernetes` starts only a cluster"
        " with an object store.",
    ),
]

ClickHouseOption = Annotated[
    ClickHouse | None,
    typer.Option(
        envvar="BYOC_CLICKHOUSE",
        help="Which server to run: `genuine` downloads the official server and Keeper; `auto`"
        " (default) does so only where the embedded engine cannot run.",
    ),
]


@app.command()
@report_errors
def up(
    nodes: NodesOption = None, cloud: CloudOption = None, clickhouse: ClickHouseOption = None
) -> None:
    """Install missing parts and start the local cloud. Safe to run again."""
    from clickhouse_byoc.local import cloud as life
    from clickhouse_byoc.local.process import current_env

    instance = life.up(main_checkout(), current_env(), progress(), nodes, cloud, clickhouse)
    typer.echo(f"The local cloud is up at 127.{instance.block}.0.0/16.", err=True)
    typer.echo('To use pulumi and kubectl directly: eval "$(byoc local env)"', err=True)


@app.command()
@report_errors
def down() -> None:
    """Stop the local cloud and delete its files. Programs stay cached."""
    from clickhouse_byoc.local import cloud

    cloud.down(main_checkout(), progress())


@app.command()
@report_errors
def reset(
    nodes: NodesOption = None, cloud: CloudOption = None, clickhouse: ClickHouseOption = None
) -> None:
    """Restart with an empty cloud and no stack."""
    from clickhouse_byoc.local import cloud as life
    from clickhouse_byoc.local.process import current_env

    life.reset(main_checkout(), current_env(), progress(), nodes, cloud, clickhouse)


@app.command()
@report_errors
def env() -> None:
    """Print variables for `eval` that point pulumi, kubectl and clients to the local cloud."""
    from clickhouse_byoc.local.environment import export_lines, isolation_lines

    variables = recorded_environment()
    exports = export_lines(variables, os.environ.get("PATH", ""))
    typer.echo("\n".join([*isolation_lines(variables, os.environ), *exports]))


def recorded_environment() -> dict[str, str]:
    instance = find_instance(main_checkout())
    if instance is None or not instance.env_file.exists():
        raise LocalError("The local cloud is not running.", "Start it with `byoc local up`.")
    variables: dict[str, str] = json.loads(instance.env_file.read_text())
    return variables


@app.command()
@report_errors
def status(
    as_json: Annotated[bool, typer.Option("--json", help="Print JSON.")] = False,
) -> None:
    """List the parts with their address, state and memory use."""
    from clickhouse_byoc.local import status as report
    from clickhouse_byoc.local.process import current_env

    rows = report.collect(this_instance(), current_env())
    if as_json:
        typer.echo(json.dumps([asdict(row) for row in rows], indent=1))
    else:
        print_status(rows)
    dead = [row.part for row in rows if row.health == "dead"]
    if dead:
        raise LocalError(
            f"Not running any more: {', '.join(dead)}.",
            f"Check `byoc local logs {dead[0]}`, then restart them with `byoc local up`.",
        )


def this_instance() -> Instance:
    instance = find_instance(main_checkout())
    if instance is None:
        raise LocalError("The local cloud is not running.", "Start it with `byoc local up`.")
    return instance


def print_status(rows: list[Any]) -> None:
    from rich.console import Console
    from rich.table import Table

    from clickhouse_byoc.local.cache import GIB

    table = Table(box=None, pad_edge=False)
    for column in ("part", "health", "kind", "version", "from", "where"):
        table.add_column(column, overflow="fold")
    table.add_column("memory", justify="right")
    for row in rows:
        memory = f"{row.memory_bytes / 1024**2:.0f} MiB" if row.memory_bytes else ""
        table.add_row(row.part, row.health, row.kind, row.version, row.origin, row.address, memory)
    total = sum(row.memory_bytes for row in rows)
    console = Console(width=None if sys.stdout.isatty() else 200)
    console.print(table)
    console.print(f"total memory: {total / GIB:.2f} GiB")


@app.command()
@report_errors
def logs(
    part: Annotated[
        str, typer.Argument(help="Part such as aws, kubernetes or system-0-kubelet. Default: all.")
    ] = "",
    follow: Annotated[
        bool, typer.Option("--follow", "-f", help="Keep printing new lines.")
    ] = False,
    lines: Annotated[int, typer.Option(help="Number of lines from the end of each log.")] = 40,
) -> None:
    """Print the last log lines of one or all parts."""
    from clickhouse_byoc.local.instance import state_dir

    folder = state_dir(main_checkout()) / "logs"
    files = sorted(folder.glob(f"{part}.log" if part else "*.log"))
    if not files:
        known = ", ".join(sorted(file.stem for file in folder.glob("*.log"))) or "none"
        raise LocalError(f"There is no log for {part or 'any part'}.", f"Existing logs: {known}.")
    tail = shutil.which("tail") or "tail"
    argv = [tail, "-n", str(lines), *(["-F"] if follow else []), *map(str, files)]
    subprocess.run(argv, check=False)


@app.command()
@report_errors
def tailnet(
    command: Annotated[list[str], typer.Argument(help="Command and arguments, after `--`.")],
) -> None:
    """Run a command as an engineer in the local tailnet. It must honor the proxy variables."""
    from clickhouse_byoc.local.add_ons import install
    from clickhouse_byoc.local.catalog import TAILSCALE
    from clickhouse_byoc.local.internet.workstation import join_tailnet

    instance = this_instance()
    if shutil.which(command[0]) is None:
        raise LocalError(f"There is no program {command[0]}.", "Use one on PATH, such as curl.")
    programs = install(TAILSCALE, instance, os.environ, progress())
    with join_tailnet(instance, programs) as proxy:
        direct = {k: v for k, v in os.environ.items() if not k.lower().endswith("_proxy")}
        proxies = dict.fromkeys(("http_proxy", "https_proxy"), f"http://{proxy}")
        raise typer.Exit(subprocess.run(command, env=direct | proxies, check=False).returncode)


@app.command()
@report_errors
def enable_all() -> None:
    """Turn on all add-ons in the local stack file: logs, more metrics, DNS, ACME and Tailscale."""
    from clickhouse_byoc.local import optional_parts
    from clickhouse_byoc.local.environment import with_variables
    from clickhouse_byoc.local.process import without_cloud_settings

    instance = this_instance()
    variables = with_variables(recorded_environment(), without_cloud_settings(os.environ))
    optional_parts.enable_all(instance, variables)
    stack = instance.stack
    typer.echo(f"Changed Pulumi.{stack}.yaml. Apply it with `byoc up --stack {stack}`.", err=True)
