"""Prints results to stdout as tables, lines or JSON.

typer and rich are imported where they are used, since `byoc sql` usually needs neither.
"""

from __future__ import annotations

import dataclasses
import json
import re
import shutil
import sys
import textwrap
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta
from enum import Enum
from typing import Any

from clickhouse_byoc.contract.documents import UNKNOWN, camel_case

PIPE_WIDTH = 10_000
TERMINAL_CONTROL = re.compile(r"(?!\r\n)[\x00-\x08\x0b-\x1f\x7f-\x9f]")
"""Control characters, except for tabs and line breaks."""
COLOURS: Mapping[str, str] = {
    "Running": "green",
    "Ready": "green",
    "Serving": "green",
    "ready": "green",
    "Creating": "yellow",
    "Scaling": "yellow",
    "Pending": "yellow",
    "Waking": "yellow",
    "Stopping": "yellow",
    "Draining": "yellow",
    "Degraded": "red",
    "Failed": "red",
    "not ready": "red",
    UNKNOWN: "red",
}


@dataclasses.dataclass(frozen=True, kw_only=True)
class Column:
    title: str
    right: bool = False


def column(title: str, *, right: bool = False) -> Column:
    return Column(title=title, right=right)


def printable(text: str) -> str:
    """Shows control characters as escapes, so that users' text cannot control a terminal."""
    return TERMINAL_CONTROL.sub(lambda found: repr(found[0])[1:-1], text)


def say(text: str = "") -> None:
    """Prints progress and advice to stderr."""
    import typer

    typer.echo(text, err=True)


def print_line(text: str = "") -> None:
    """Prints a result to stdout."""
    import typer

    typer.echo(text)


def print_json(value: Any) -> None:
    print_line(json.dumps(json_value(value), indent=2, ensure_ascii=False))


def print_table(columns: Sequence[Column], rows: Sequence[Sequence[str]]) -> None:
    """Wraps rows to the terminal's width; in a pipe, each row is one line."""
    from rich.console import Console
    from rich.table import Table
    from rich.text import Text

    on_terminal = sys.stdout.isatty()
    table = Table(box=None, pad_edge=False, header_style="bold")
    for each in columns:
        table.add_column(
            each.title,
            justify="right" if each.right else "left",
            no_wrap=not on_terminal,
            overflow="fold",
        )
    for row in rows:
        table.add_row(*(Text(printable(cell), style=COLOURS.get(cell, "")) for cell in row))
    console = Console(width=None if on_terminal else PIPE_WIDTH, highlight=False)
    with console.capture() as captured:
        console.print(table)
    print_line("\n".join(line.rstrip() for line in captured.get().splitlines()))


def print_facts(facts: Mapping[str, str]) -> None:
    """Prints one name and value per line, wrapped on a terminal."""
    import typer

    width = max(map(len, facts), default=0)
    for name, value in facts.items():
        first, *more = wrap_lines(printable(value), width + 2)
        print_line(f"{printable(name):<{width}}  {typer.style(first, fg=COLOURS.get(first))}")
        for line in more:
            print_line(f"{'':<{width}}  {line}")


def wrap_lines(value: str, indent: int) -> list[str]:
    lines = value.splitlines() or [""]
    if not sys.stdout.isatty():
        return lines
    room = max(20, shutil.get_terminal_size().columns - indent)
    return [part for line in lines for part in textwrap.wrap(line, room) or [""]]


def heading(text: str) -> None:
    import typer

    print_line()
    print_line(typer.style(text, bold=True))


def json_value(value: Any) -> Any:
    """Converts dataclasses to objects with camelCase keys, and times and enums to text."""
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {
            camel_case(each.name): json_value(getattr(value, each.name))
            for each in dataclasses.fields(value)
        }
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, datetime):
        return value.isoformat(timespec="seconds").replace("+00:00", "Z")
    if isinstance(value, Mapping):
        return {str(key): json_value(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [json_value(item) for item in value]
    return value


def age(since: datetime | None, now: datetime | None = None) -> str:
    if since is None:
        return UNKNOWN
    return span((now or datetime.now(UTC)) - since)


def span(length: timedelta) -> str:
    """The two largest units, such as 3d 4h, 12m 5s, 8s."""
    seconds = max(0, int(length.total_seconds()))
    parts: list[str] = []
    for unit, size in (("d", 86400), ("h", 3600), ("m", 60), ("s", 1)):
        count, seconds = divmod(seconds, size)
        if count or (unit == "s" and not parts):
            parts.append(f"{count}{unit}")
    return " ".join(parts[:2])


def pluralize(count: int, noun: str) -> str:
    return f"{count} {noun}" if count == 1 else f"{count} {noun}s"
