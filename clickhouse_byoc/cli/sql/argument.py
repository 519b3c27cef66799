"""Keeps the argument parser from reading SQL that starts with `--` as an option."""

from __future__ import annotations

from typing import Any

from typer.core import TyperCommand

END_OF_OPTIONS = "--"


class SqlCommand(TyperCommand):
    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        names = {name for each in self.params for name in each.opts}
        return super().parse_args(ctx, comments_last(args, names))


def comments_last(args: list[str], options: set[str]) -> list[str]:
    """Moves such SQL after `--`."""
    if END_OF_OPTIONS in args:
        return args
    sql = [each for each in args if is_comment(each, options)]
    others = [each for each in args if not is_comment(each, options)]
    return [*others, END_OF_OPTIONS, *sql] if sql else args


def is_comment(argument: str, options: set[str]) -> bool:
    """Option names contain no white space, but the value in --name=value may."""
    if not argument.startswith("--") or argument.partition("=")[0] in options:
        return False
    return argument[2:3].isspace() or "\n" in argument
