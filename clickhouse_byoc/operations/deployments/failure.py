"""Describes why an operation of the engine failed, and what to do next."""

from __future__ import annotations

import re
from collections.abc import Mapping

from clickhouse_byoc.common.kubeconfig.api_errors import ADMIN_KEYS
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.state_layers import STACK_TYPE, Resource
from clickhouse_byoc.operations.clouds import CLOUDS
from clickhouse_byoc.operations.deployments.deployment import error_summary
from clickhouse_byoc.operations.deployments.operation import (
    PLAN_OF_UP,
    PREVIEW_DESTROY,
    Outcome,
    Result,
)
from clickhouse_byoc.operations.deployments.progress import Failure
from clickhouse_byoc.operations.deployments.wording import sentence
from clickhouse_byoc.operations.durations import duration
from clickhouse_byoc.operations.redaction import redact

MAX_LINES = 15
MAX_NAMED_RESOURCES = 5
ADVICE = (
    *(each for cloud in CLOUDS for each in cloud.advice),
    (
        r"asked for the client to provide credentials|must be logged in to the server"
        r"|: Unauthorized\b|is forbidden: User|container\.clusters\.connect",
        ADMIN_KEYS,
    ),
    (
        r"would replace the \w+ \S+, which deletes the data",
        "An object that holds data is never replaced while its cluster exists.",
    ),
    (
        r"(?m)^ +policy [\w-]+: ",
        "To accept a violation, add an exemption: docs/policy-settings.md.",
    ),
    (
        r"violates plan|is not allowed by the plan",
        "The update needs a step that the saved plan does not have.",
    ),
    (
        r"(?s)already exists.*upsertExistingObjects",
        "Do not set upsertExistingObjects: during a replacement, Pulumi then deletes the object.",
    ),
    (
        r"(?i)incorrect passphrase|passphrase must be set",
        "Set PULUMI_CONFIG_PASSPHRASE_FILE to the file with this stack's passphrase.",
    ),
    (
        r"(?i)no resource plugin|could not load plugin|failed to load language plugin"
        r"|no language plugin",
        "A Pulumi plugin is missing. Run `pulumi install`, or `byoc local up` for the local cloud.",
    ),
    (
        r"(?i)connection refused|no such host|i/o timeout",
        "A server did not respond. For the local cloud, check `byoc local status`.",
    ),
)


class DeploymentFailedError(OperationError):
    """The engine failed or was interrupted. The message holds every failure and the next steps."""

    def __init__(
        self, outcome: Outcome, environment: Mapping[str, str], next_step: str = ""
    ) -> None:
        """Removes the secrets in `environment` from the message. `next_step` replaces the advice
        to run the command again."""
        self.outcome = outcome
        problem = redact(describe_failure(outcome), environment)
        super().__init__(problem, "\n".join([*advice(problem), *next_steps(outcome, next_step)]))


def describe_failure(outcome: Outcome) -> str:
    what = f"{outcome.operation.name} of {outcome.stack}"
    if outcome.operation is PREVIEW_DESTROY:
        what = f"planning the deletion of {outcome.stack}"
    elif outcome.operation is PLAN_OF_UP:
        what = f"planning the update of {outcome.stack}"
    done = sentence(outcome.progress.counts, outcome.operation.tense)
    how = "was interrupted" if outcome.result is Result.CANCELLED else "failed"
    head = f"{what} {how} after {duration(outcome.seconds)}"
    head += f": {done}." if any(outcome.progress.counts.values()) else "."
    shown = failures(outcome)
    if outcome.result is Result.CANCELLED:
        shown = [each for each in shown if each.resource]
    return "\n".join([head, *map(paragraph, shown)])


def failures(outcome: Outcome) -> list[Failure]:
    if outcome.progress.failures:
        return outcome.progress.failures
    return [Failure(message=error_summary(outcome.error))] if outcome.error else []


def paragraph(each: Failure) -> str:
    lines = each.message.splitlines()
    if len(lines) > MAX_LINES:
        lines = [*lines[:3], "…", *lines[4 - MAX_LINES :]]
    return "\n".join([f"  {place(each.resource)}", *(f"    {line}" for line in lines)])


def place(resource: Resource | None) -> str:
    if resource is None:
        return "engine or program"
    if resource.type == STACK_TYPE:
        return "whole deployment"
    return f"{resource.layer}: {resource}"


def advice(text: str) -> list[str]:
    return [sentence for pattern, sentence in ADVICE if re.search(pattern, text)]


def next_steps(outcome: Outcome, next_step: str = "") -> list[str]:
    name = outcome.operation.name
    again = f"`byoc {name} --stack {outcome.stack}`"
    if outcome.operation.is_preview:
        return [f"Nothing was changed. Fix the cause, then run {again} again."]
    steps = ["Completed changes are kept. " + (next_step or f"Run {again} to continue.")]
    unknown = outcome.progress.unknown
    if unknown:
        named = ", ".join(map(str, unknown[:MAX_NAMED_RESOURCES]))
        steps.insert(0, f"State unknown: {named}.")
        steps.append(
            f"Run `byoc refresh --stack {outcome.stack}` first to update the recorded state."
        )
    return steps
