"""Tables of pipes."""

from __future__ import annotations

import json
from collections.abc import Sequence

from clickhouse_byoc.cli.output import age, column, heading, print_facts, print_line, print_table
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.operations.pipes.discovery import Discovery
from clickhouse_byoc.operations.pipes.wording import (
    destination_text,
    facts_of,
    lag_text,
    listings_of,
)


def print_pipes(pipes: Sequence[Pipe]) -> None:
    titles = ("pipe", "service", "source", "destination", "phase")
    titles_of_figures = ("rows a minute", "lag", "measured", "age")
    figures = [column(title, right=True) for title in titles_of_figures]
    print_table(
        [*map(column, titles), *figures],
        [
            [
                each.name,
                each.service,
                each.kind,
                destination_text(each),
                each.status.phase,
                "" if (rows := each.status.figures.rows_per_minute) is None else f"{rows:,}",
                lag_text(each.status.figures),
                measured_text(each),
                age(each.created_at),
            ]
            for each in pipes
        ],
    )


def print_pipe(pipe: Pipe) -> None:
    measured = measured_text(pipe)
    print_facts(facts_of(pipe) | ({"measured": measured} if measured else {}))
    for listing in listings_of(pipe):
        heading(listing.title)
        print_table(list(map(column, listing.columns)), listing.rows)
        if listing.note:
            print_line(listing.note)


def measured_text(pipe: Pipe) -> str:
    return f"{age(pipe.status.measured_at)} ago" if pipe.status.measured_at else ""


def print_discovery(found: Discovery) -> None:
    print_table([column("column"), column("type")], [[c.name, c.type] for c in found.columns])
    heading("First rows")
    for row in found.rows:
        print_line(json.dumps(row, ensure_ascii=False))
