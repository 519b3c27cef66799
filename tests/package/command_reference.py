"""The commands of docs/cli.md, from the application itself."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from textwrap import fill
from typing import Any

import typer

from clickhouse_byoc.cli.root import STANDALONE_COMMANDS, app

LONGEST_LINE = 120
USED_BY_MANY = 5
"""An option that so many commands take with the same text is described once."""
FACTS = re.compile(r"  \[(?P<facts>[^\[\]]+)\]$")
RANGE = re.compile(r"((?P<least>[\d.]+)<=)?x((?P<sign>[<>])=(?P<bound>[\d.]+))?")


@dataclass(frozen=True)
class Parameter:
    """An argument or option as `--help` shows it."""

    name: str
    default: str
    meaning: str

    def row(self) -> str:
        return f"| `{cell(self.name)}` | {self.default} | {cell(self.meaning)} |"


@dataclass(frozen=True, kw_only=True)
class Command:
    name: str
    help: str
    arguments: tuple[Parameter, ...]
    options: tuple[Parameter, ...]


def command_reference() -> str:
    commands = [*commands_below("byoc", typer.main.get_command(app))]
    shared = shared_options(commands)
    parts = ["## Options that many commands take\n", table(shared)]
    for command in commands[1:]:
        parts.append(section(command, shared))
    parts.append("## Commands for other programs\n")
    parts += [f"- `byoc {name}`: {text}" for name, text in STANDALONE_COMMANDS]
    return "\n".join(parts)


def shared_options(commands: list[Command]) -> list[Parameter]:
    """At most one of a name: where texts differ, the most frequent."""
    uses = Counter(option for command in commands for option in command.options)
    found: dict[str, Parameter] = {}
    for option, count in uses.most_common():
        if count >= USED_BY_MANY:
            found.setdefault(long_name(option.name), option)
    return [found[name] for name in sorted(found)]


def commands_below(name: str, command: Any) -> Iterator[Command]:
    context = typer.Context(command, info_name=name)
    shown = [
        (parameter.param_type_name, record)
        for parameter in command.params
        if (record := parameter.get_help_record(context)) and "completion" not in record[0]
    ]
    names = command.list_commands(context) if hasattr(command, "list_commands") else ()
    yield Command(
        name=name,
        help=command.help or "",
        arguments=tuple(argument(*record) for kind, record in shown if kind == "argument"),
        options=tuple(parameter(*record) for kind, record in shown if kind == "option"),
    )
    for inner in names:
        yield from commands_below(f"{name} {inner}", command.get_command(context, inner))


def argument(name: str, text: str) -> Parameter:
    return parameter(re.sub(r"^\[(.*)\]", r"\1", name.partition(" <")[0]).upper(), text)


def parameter(name: str, text: str) -> Parameter:
    """Splits "Text.  [default: 30; x>=1]"."""
    found = FACTS.search(text)
    default, meaning = "", text[: found.start()] if found else text
    for fact in found["facts"].split("; ") if found else ():
        if fact == "required":
            default = "required"
        elif fact.startswith("default: "):
            default = f"`{fact.removeprefix('default: ')}`"
        elif fact.startswith("env var: "):
            meaning += f" Also set by the variable `{fact.removeprefix('env var: ')}`."
        else:
            meaning += f" Allowed: {limits(fact)}."
    return Parameter(name, default, meaning)


def limits(text: str) -> str:
    """`1<=x<=20` in words."""
    found = RANGE.fullmatch(text)
    if found is None:
        return text
    if found["least"]:
        return f"{found['least']} to {found['bound']}"
    return f"{found['bound']} or {'more' if found['sign'] == '>' else 'less'}"


def section(command: Command, shared: list[Parameter]) -> str:
    level = "##" if command.name.count(" ") == 1 else "###"
    words = [
        argument.name if argument.default == "required" else f"[{argument.name}]"
        for argument in command.arguments
    ]
    lines = [f"{level} `{' '.join([command.name, *words])}`\n", f"{paragraphs(command.help)}\n"]
    own = [option for option in command.options if option not in shared]
    if rows := [*command.arguments, *own]:
        lines.append(table(rows))
    if others := [long_name(option.name) for option in command.options if option in shared]:
        lines.append(f"{'Also' if own else 'Options'}: {', '.join(f'`{x}`' for x in others)}.\n")
    return "\n".join(lines)


def long_name(names: str) -> str:
    """`--wait` of "--wait / --no-wait", `--stack` of "-s, --stack NAME"."""
    return next(word for word in re.split(r"[ ,/]+", names) if word.startswith("--"))


def paragraphs(text: str) -> str:
    return "\n\n".join(
        fill(" ".join(part.split()), width=LONGEST_LINE, break_on_hyphens=False)
        for part in text.split("\n\n")
    )


def table(parameters: list[Parameter]) -> str:
    lines = ["| argument or option | default | meaning |", "|---|---|---|"]
    return "\n".join([*lines, *(parameter.row() for parameter in parameters)]) + "\n"


def cell(text: str) -> str:
    return text.replace("|", "\\|")
