"""Prints a plan by layer and lists the changes worth reviewing."""

from __future__ import annotations

from collections.abc import Sequence

import typer

from clickhouse_byoc.cli.output import column, pluralize, print_line, print_table
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.deployments.progress import Changed, Progress
from clickhouse_byoc.operations.deployments.wording import WORDS, Tense

MAX_ROUTINE_CHANGES = 20
MAX_PROPERTIES = 4


def print_plan(progress: Progress, tense: Tense, *, usual: Change | None) -> None:
    """Only counts changes of the `usual` kind if there are many. None lists every change."""
    print_layers(progress, tense)
    listed, left_out = worth_naming(progress.changed, usual)
    if listed or left_out:
        print_line()
    for each in listed:
        print_line(line(each))
    if usual is not None and left_out:
        more = "and " if listed else ""
        what = WORDS[usual].in_tense(tense)
        print_line(f"  {more}{pluralize(left_out, 'resource')} {what}; --all lists them")
    print_key_changes(progress)


def print_key_changes(progress: Progress) -> None:
    for subject, changes in sorted(progress.key_changes.items()):
        print_line(f"\n{subject}")
        for change in changes:
            print_line(f"  {change}")


def print_layers(progress: Progress, tense: Tense) -> None:
    shown = [change for change in WORDS if progress.counts.get(change)]
    columns = [column("layer")]
    columns += [column(WORDS[change].in_tense(tense), right=True) for change in shown]
    rows = [
        [layer.name, *(str(layer.counts[change] or "") for change in shown)]
        for layer in progress.layers
        if layer.counts
    ]
    if rows:
        print_table(columns, rows)


def worth_naming(changes: Sequence[Changed], usual: Change | None) -> tuple[list[Changed], int]:
    """The changes to list, and the number left out."""
    many = [each for each in changes if each.change is usual]
    if len(many) <= MAX_ROUTINE_CHANGES:
        return list(changes), 0
    return [each for each in changes if each.change is not usual], len(many)


def line(changed: Changed) -> str:
    words = WORDS[changed.change]
    properties = ", ".join(changed.properties[:MAX_PROPERTIES])
    if len(changed.properties) > MAX_PROPERTIES:
        properties += f" and {len(changed.properties) - MAX_PROPERTIES} more"
    text = f"  {words.sign} {changed.resource.layer:<11} {changed.resource}"
    return typer.style(text, fg=words.colour) + (f"  ({properties})" if properties else "")
