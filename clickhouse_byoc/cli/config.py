"""`byoc config`: the configuration's schema, reference and check. Needs no cloud and no stack."""

from __future__ import annotations

import json
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.errors import EXIT_BAD_USAGE
from clickhouse_byoc.cli.local_environment import find_local_environment
from clickhouse_byoc.common.folders import SHARED

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig

StackFileOption = Annotated[
    str | None,
    typer.Option(
        "--stack",
        "-s",
        metavar="NAME",
        envvar="BYOC_STACK",
        help="Stack name or stack file. Default: the only stack.",
        show_default=False,
    ),
]

app = typer.Typer(
    name="config",
    help="Document and check the configuration of a deployment.",
    no_args_is_help=True,
    add_completion=False,
)


@app.command()
def schema() -> None:
    """Print the JSON schema of a stack file."""
    from clickhouse_byoc.infra.config.reference import json_schema

    typer.echo(json.dumps(json_schema(), indent=2))


@app.command()
def docs() -> None:
    """Print the table of all keys as Markdown."""
    from clickhouse_byoc.infra.config.reference import markdown

    typer.echo(markdown(), nl=False)


@app.command()
def check(
    stack: Annotated[
        str | None,
        typer.Argument(
            metavar="STACK", help="Stack name or stack file. Default: all stacks of the project."
        ),
    ] = None,
    stack_option: Annotated[
        str | None, typer.Option("--stack", "-s", metavar="NAME", help="The same as STACK.")
    ] = None,
) -> None:
    """Check the configuration of a stack, without planning or changing anything."""
    from clickhouse_byoc.components.aws.eks_releases import today
    from clickhouse_byoc.infra.config.file_problems import check_file
    from clickhouse_byoc.infra.config.notes import notes
    from clickhouse_byoc.infra.open_internet import find_open_database

    if stack and stack_option:
        raise typer.BadParameter("name the stack either as an argument or with --stack")
    failed = False
    for path in stack_files(stack or stack_option, Path.cwd()):
        if isinstance(found := check_file(path), str):
            failed = True
            typer.echo(found, err=True)
            continue
        document, config = found
        refusals = list(find_open_database(config))
        failed = failed or bool(refusals)
        if not refusals:
            typer.echo(f"{path.name}: ok")
        for words in (*refusals, *document.warnings(), *notes(config, today())):
            typer.echo(f"{path.name}: {words}", err=True)
    if failed:
        raise typer.Exit(EXIT_BAD_USAGE)


def read_stack(stack: str | None) -> tuple[Path, AnyConfig]:
    """The stack file and its configuration. Exits if the file is not valid."""
    from clickhouse_byoc.infra.config import ConfigError, load_file

    file = stack_file(stack, Path.cwd())
    try:
        return file, load_file(file)
    except ConfigError as error:
        typer.echo(str(error), err=True)
        raise typer.Exit(EXIT_BAD_USAGE) from None


def stack_file(stack: str | None, folder: Path) -> Path:
    """The file of the named or only stack. Every project also has the stack files of the local
    cloud, which count only while it runs."""
    files = stack_files(stack, folder)
    own = [each for each in files if each.name not in SHARED]
    if len(files) > 1 and len(own) == 1 and find_local_environment(folder) is None:
        return own[0]
    if len(files) != 1:
        there = ", ".join(each.name for each in files) or "none"
        raise typer.BadParameter(f"choose a stack with --stack; stack files: {there}")
    return files[0]


def stack_files(stack: str | None, folder: Path) -> list[Path]:
    """The files for `stack` in the nearest project folder, starting at `folder`."""
    if stack is not None and (stack.endswith((".yaml", ".yml")) or "/" in stack):
        return [Path(stack)]
    project = next((f for f in (folder, *folder.parents) if (f / "Pulumi.yaml").is_file()), None)
    if project is None:
        raise typer.BadParameter(
            f"no Pulumi.yaml in {folder} or its parents; pass a stack file instead"
        )
    files = sorted(project.glob("Pulumi.*.yaml"))
    if stack is None:
        return files
    file = project / f"Pulumi.{stack}.yaml"
    if file not in files:
        there = ", ".join(each.name for each in files) or "none"
        raise typer.BadParameter(f"there is no stack file {file.name}; stack files: {there}")
    return [file]
