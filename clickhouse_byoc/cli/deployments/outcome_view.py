"""Prints the outcome of an operation."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.cli.output import print_facts, print_line, say
from clickhouse_byoc.cli.redaction import redact
from clickhouse_byoc.operations.deployments.operation import Outcome
from clickhouse_byoc.operations.deployments.wording import sentence
from clickhouse_byoc.operations.durations import duration

MAX_VALUE_LENGTH = 100


def print_outcome(outcome: Outcome) -> None:
    print_line(
        f"{outcome.stack}: {sentence(outcome.progress.counts, outcome.operation.tense)}"
        f" in {duration(outcome.seconds)}"
    )
    for warning in outcome.progress.warnings:
        say(f"warning: {redact(warning)}")


def print_outputs(outputs: Mapping[str, Any]) -> None:
    if outputs:
        print_line()
        print_facts({name: shortened(outputs[name]) for name in sorted(outputs)})


def shortened(value: Any) -> str:
    text = " ".join(str(value).split())
    if len(text) <= MAX_VALUE_LENGTH:
        return text
    return f"{text[:60]} … ({len(text)} characters: `pulumi stack output`)"
