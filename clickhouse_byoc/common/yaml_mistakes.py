"""Explain YAML syntax errors in plain words."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from yaml import MarkedYAMLError

CONTROL = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\x7f\x80-\x84\x86-\x9f\ufffe\uffff]")
ODD_SPACE = re.compile("[\u00a0\u2000-\u200b\u202f\u3000\ufeff]")

MISTAKES = {
    "mapping values are not allowed": (
        "this colon cannot be here; check the indentation, and that a space follows the colon of"
        " the key above"
    ),
    "block sequence entries are not allowed": "start the list on its own line, below its key",
    "did not find expected key": "the indentation does not match the lines above",
    "did not find expected '-' indicator": "the indentation does not match the lines above",
    "did not find expected node content": "a value is missing",
    "did not find expected alphabetic or numeric": "a value that begins with * or & needs quotes",
    "found unknown escape character": "use single quotes for a string that contains a backslash",
}
OPENED = {
    "could not find expected ':'": "there is no colon after the key",
    "found unexpected end of stream": "the quotation mark is not closed",
    "did not find expected ',' or ']'": "the list that begins with [ is not closed by ]",
    "did not find expected ',' or '}'": "the mapping that begins with { is not closed by }",
}
"""Mistakes that started on an earlier line than the one reported."""


def control_character(text: str) -> str | None:
    if (found := CONTROL.search(text)) is None:
        return None
    line = text.count("\n", 0, found.start()) + 1
    return f"line {line} has a control character (U+{ord(found[0]):04X}); delete it"


def describe_yaml_error(text: str, error: MarkedYAMLError) -> str:
    line = error.problem_mark.line + 1 if error.problem_mark else 1
    begin = error.context_mark.line + 1 if error.context_mark else line
    problem = error.problem or "this is not valid YAML"
    if found := odd_indentation(text, line):
        return found
    for start, words in OPENED.items():
        if problem.startswith(start):
            return f"line {begin}: {words}"
    for start, words in MISTAKES.items():
        if problem.startswith(start):
            return f"line {line}: {words}"
    if problem.startswith("found character") and error.problem_mark:
        rows = text.splitlines()
        here = rows[line - 1][error.problem_mark.column :][:1] if line <= len(rows) else ""
        return f"line {line}: a value that begins with {here} needs quotes"
    return f"line {line}: {problem}"


def odd_indentation(text: str, line: int) -> str | None:
    """The cause may be on an earlier line than the one reported."""
    rows = text.splitlines()[:line]
    for number, row in enumerate(rows, start=1):
        if "\t" in row[: len(row) - len(row.lstrip())] and row.strip():
            return f"line {number} is indented with a tab; YAML allows spaces only"
    for number, row in list(enumerate(rows, start=1))[-2:]:
        if ODD_SPACE.search(row):
            return (
                f"line {number} has a non-standard space, often copied from a web page or word"
                " processor; type a normal space"
            )
    return None
