"""Options that several commands on deployments share."""

from __future__ import annotations

from typing import Annotated

import typer

YesOption = Annotated[bool, typer.Option("--yes", "-y", help="Do not ask.")]
JsonOption = Annotated[bool, typer.Option("--json", help="Print the summary as JSON.")]
AllOption = Annotated[
    bool, typer.Option("--all", help="List every resource of the plan, even in a long plan.")
]
PolicyOption = Annotated[
    list[str] | None,
    typer.Option(
        "--policy-pack",
        metavar="FOLDER",
        help="Folder of a policy pack to run besides the project's own; repeatable.",
    ),
]
NoPoliciesOption = Annotated[
    bool, typer.Option("--no-policies", help="Go on without the project's policies.")
]
RefreshOption = Annotated[
    bool, typer.Option("--refresh", help="First update the recorded state to match the cloud.")
]
ParallelOption = Annotated[
    int | None,
    typer.Option(
        metavar="COUNT",
        help="Maximum number of resources to process at once.",
        min=1,
        show_default=False,
    ),
]
