"""`byoc new`: create a project folder that uses this installation."""

from pathlib import Path
from typing import Annotated

import typer

from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.common.clouds import DEFAULT_CLOUD
from clickhouse_byoc.common.folders import CODE, INSTALLED
from clickhouse_byoc.operations.projects.files import create_project

Name = Annotated[
    str, typer.Argument(metavar="NAME", help="Name of the deployment, stack and folder.")
]
CloudOption = Annotated[
    str,
    typer.Option(
        "--cloud",
        metavar="aws|gcp|azure|kubernetes",
        help="Cloud provider, or a Kubernetes cluster that exists.",
    ),
]


def new(name: Name, cloud: CloudOption = DEFAULT_CLOUD.value) -> None:
    """Create a project folder with stack file, Pulumi program, policies and pipelines."""
    folder = Path(name)
    wheel = create_project(folder, name, cloud)
    print_line(f"Created the project {folder} for the deployment {name}.")
    if wheel:
        print_line(f"Its pipelines install {wheel}, a copy of this installation. Commit it too.")
    if not INSTALLED:
        say(
            f"requirements.txt names the folder {CODE}, which pipelines do not have."
            " Before you use them, name a Git address or a wheel there."
        )
    print_line(f"Next: `cd {folder}`, fill in Pulumi.{name}.yaml, then `byoc config check {name}`.")
