"""Confirmation prompts."""

from __future__ import annotations

import sys

import typer

from clickhouse_byoc.cli.errors import CliError, UsageError


def require_terminal(doing: str) -> None:
    if not sys.stdin.isatty():
        raise UsageError(
            f"{doing} asks for confirmation, but stdin is not a terminal.",
            "Use --yes to skip the question.",
        )


def confirm(question: str) -> None:
    if not typer.confirm(question, default=False, err=True):
        raise CliError("Not confirmed. Nothing was changed.")


def confirm_by_name(question: str, name: str) -> None:
    """Requires the name to be typed."""
    confirm_by_typing(f"{question}\nType its name to continue", name)


def confirm_by_phrase(question: str, phrase: str) -> None:
    confirm_by_typing(f"{question}\nType {phrase!r} to continue", phrase)


def confirm_by_typing(asked: str, wanted: str) -> None:
    typed = typer.prompt(asked, default="", show_default=False, err=True)
    if typed.strip() != wanted:
        raise CliError(f"{typed.strip()!r} does not match {wanted!r}. Nothing was changed.")
