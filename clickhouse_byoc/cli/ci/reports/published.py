"""Chooses the text about failures and warnings for comments, summaries and artifacts.

Text from the engine, a provider or a cloud can hold any value, so none of it is published. It only
selects among our own sentences, and appears in the job's log.
"""

from collections.abc import Sequence

from clickhouse_byoc.cli.output import pluralize, say
from clickhouse_byoc.cli.redaction import redact
from clickhouse_byoc.operations.deployments.failure import advice, place
from clickhouse_byoc.operations.deployments.progress import Failure


def published_failure(failure: Failure) -> str:
    cause = failure.violation or "It failed. The log of the job has the error."
    return " ".join([f"{place(failure.resource)}: {cause}", *advice(failure.message)])


def published_warnings(warnings: Sequence[str]) -> tuple[str, ...]:
    return (f"The log of the job has {pluralize(len(warnings), 'warning')}.",) if warnings else ()


def log_warnings(warnings: Sequence[str]) -> None:
    for text in warnings:
        say(f"warning: {redact(text)}")
