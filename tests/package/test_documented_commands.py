"""Each `byoc` command on the pages exists, with its options."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import pytest
import typer

from clickhouse_byoc.cli.root import STANDALONE_COMMANDS, app
from tests.test_readme import PAGES, ROOT, named

CODE = re.compile(r"```\w*\n(.*?)```|`([^`\n]+)`", re.DOTALL)
COMMAND = re.compile(r"^ *(?:\$ |\w+=\S+ )?byoc (?!= )(.*)", re.MULTILINE)
QUOTED = re.compile(r"\"[^\"]*\"?|'[^']*'?")
END = re.compile(r" #| [<>|&]|;| -- ")
OF_EVERY_COMMAND = {"-h", "--help"}


def commands(file: Path) -> Iterator[str]:
    for block, inline in CODE.findall(file.read_text()):
        for found in COMMAND.findall(block or inline):
            yield END.split(QUOTED.sub("TEXT", found))[0]


@cache
def root_command() -> Any:
    return typer.main.get_command(app)


def unknown(words: list[str]) -> str | None:
    """The first word that no command or option has. Capitals stand for any word."""
    if words[0] in dict(STANDALONE_COMMANDS) or words[0].isupper():
        return None
    command = root_command()
    for word in words[2:] if words[0] == "--deployment" else words:
        context = typer.Context(command)
        names = command.list_commands(context) if hasattr(command, "list_commands") else ()
        if word.startswith("-"):
            known = {name for each in command.params for name in (*each.opts, *each.secondary_opts)}
            if word not in known | OF_EVERY_COMMAND:
                return word
        elif word in names:
            command = command.get_command(context, word)
        elif names and not word.isupper():
            return word
    return None


@pytest.mark.parametrize("file", PAGES, ids=named)
def test_commands_on_the_page_exist(file: Path) -> None:
    if "decisions" in file.relative_to(ROOT).parts:
        return
    wrong = {text: word for text in commands(file) if (word := unknown(text.split()))}
    assert wrong == {}
