"""`byoc docs`: read the manual in a terminal."""

import sys
from typing import Annotated

import typer

from clickhouse_byoc.cli.output import column, print_line, print_table, say
from clickhouse_byoc.operations.manual import page_titles, read_page

Page = Annotated[
    str | None,
    typer.Argument(
        metavar="[PAGE]",
        help="A page such as costs or docs/costs.md, or a section such as costs#prices.",
        show_default=False,
    ),
]


def docs(page: Page = None) -> None:
    """Print a page of the manual, or list the pages.

    Messages name these pages as docs/NAME.md. In a pipe, the page is printed as Markdown.
    """
    if page is None:
        rows = [row for row in page_titles().items() if not row[0].startswith("decisions/0")]
        print_table([column("page"), column("title")], rows)
        say("`byoc docs PAGE` prints one of them. README lists them by task.")
    elif sys.stdout.isatty():
        print_formatted(read_page(page))
    else:
        print_line(read_page(page))


def print_formatted(text: str) -> None:
    """Lays out tables for the terminal, and shows the targets of links for the next `byoc docs`."""
    from rich.console import Console

    from clickhouse_byoc.cli.manual_layout import ManualPage

    Console().print(ManualPage(text, hyperlinks=False))
