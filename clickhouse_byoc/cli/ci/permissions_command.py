"""`byoc ci permissions`: compare the permissions of two releases."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.output import print_json, print_line

if TYPE_CHECKING:
    from clickhouse_byoc.operations.plans.permissions.diff import PermissionChange

OldArgument = Annotated[
    Path, typer.Argument(metavar="OLD", help="File or folder with the old permissions.")
]
NewArgument = Annotated[
    Path, typer.Argument(metavar="NEW", help="File or folder with the new permissions.")
]
JsonOption = Annotated[bool, typer.Option("--json", help="Print a JSON list.")]
OutFileOption = Annotated[
    Path | None,
    typer.Option(
        "--out", metavar="FILE", help="Also write the Markdown to this file.", show_default=False
    ),
]


def permissions(
    old: OldArgument, new: NewArgument, out: OutFileOption = None, as_json: JsonOption = False
) -> None:
    """Show which permissions differ between two states or policy documents.

    OLD and NEW are exports from `pulumi stack export`, IAM policy documents, or any JSON that
    contains such documents, for example templates.
    """
    from clickhouse_byoc.cli.ci.reports.result_files import results_folder, write
    from clickhouse_byoc.operations.plans.permissions.files import compare_holders, read_holders
    from clickhouse_byoc.operations.plans.review import permission

    changes = compare_holders(read_holders(old), read_holders(new))
    text = markdown(changes)
    if out:
        write(results_folder(out.parent) / out.name, text)
    if as_json:
        print_json([permission(change) for change in changes])
    else:
        print_line(text.rstrip())


def markdown(changes: Sequence[PermissionChange]) -> str:
    from clickhouse_byoc.operations.plans.markdown import code
    from clickhouse_byoc.operations.plans.permissions.wording import lines

    if not changes:
        return "## Permissions: no change\n"
    wider = sum(1 for change in changes if change.widens)
    head = f"## Permissions: {len(changes)} changed, {wider} of them widened"
    ordered = sorted(changes, key=lambda change: not change.widens)
    body = [
        line
        for change in ordered
        for line in (f"### {code(change.holder)}", "", *lines(change), "")
    ]
    return "\n".join([head, "", *body])
