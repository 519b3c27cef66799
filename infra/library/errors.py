"""Problems of a configuration, in the words of a Python program."""

import re
from collections.abc import Iterator, Mapping
from functools import cache

import pulumi

from clickhouse_byoc.infra.config import ConfigError, Problem
from clickhouse_byoc.infra.config.clouds import CLOUDS
from clickhouse_byoc.infra.config.model_fields import sections_in
from clickhouse_byoc.infra.config.section import Section

PHRASES = {
    r"Run `pulumi config set --secret --path '(.*?)'`": r"Set \1",
    r" with pulumi config set --secret --path( '.*?')?": "",
    r", with one \".*?\" per line": "",
    r", in quotes if YAML .*": "",
    r" --stack STACK --write`": "`, and set the printed reference in platform.images",
    r"\bbyoc:(?=[a-z])": "",
    r"the stack file": "the program",
}
"""Maps phrases that only make sense for a stack file to their replacements."""
ALSO_CHOICES = frozenset({"serviceAccount"})
"""Keys that are also values, which keep their spelling."""
URN = re.compile(r"(urn:pulumi:\S+)")


class ArgumentError(ConfigError, pulumi.RunError):
    """Lists all problems with the arguments of one resource. Pulumi shows no traceback for it."""


def python_problem(problem: Problem, masks: Mapping[str, str]) -> Problem:
    """Rewords a problem for the author of a Python program.

    `masks` maps each text that must not be shown to what is shown instead.
    """

    def mask(text: str) -> str:
        for hidden, shown in masks.items():
            text = text.replace(hidden, shown) if hidden else text
        return text

    values = frozenset() if "unknown key" in problem.wrong else ALSO_CHOICES
    return Problem(
        field=python_words(problem.field, frozenset()),
        held=problem.held and mask(problem.held),
        wrong=python_words(mask(problem.wrong)),
        right=python_words(mask(problem.right), values),
    )


def python_words(text: str, values: frozenset[str] = ALSO_CHOICES) -> str:
    """Replaces the keys and phrases of a stack file in a text with those of Python.

    URNs stay as they are, and so do `values` unless they are part of a path.
    """

    def rename(match: re.Match[str]) -> str:
        dot, word = match.groups()
        return word if word in values and not dot else dot + field_names().get(word, word)

    def reword(part: str) -> str:
        for phrase, replacement in PHRASES.items():
            part = re.sub(phrase, replacement, part)
        return re.sub(r"(\.?)(\w+)", rename, part)

    return "".join(part if URN.match(part) else reword(part) for part in URN.split(text))


@cache
def field_names() -> Mapping[str, str]:
    """Returns Python's name for each key of a stack file that is spelled differently, on all
    clouds."""
    return {
        field.alias: name
        for cloud in CLOUDS.values()
        for section in all_sections(cloud.model)
        for name, field in section.model_fields.items()
        if field.alias and field.alias != name
    }


def all_sections(model: type[Section]) -> Iterator[type[Section]]:
    """Yields the model and all its nested sections, the inner ones first."""
    for field in model.model_fields.values():
        for section in sections_in(field.annotation):
            yield from all_sections(section)
    yield model
