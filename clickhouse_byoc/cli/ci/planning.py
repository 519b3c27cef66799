"""Runs the engine for `byoc ci` and collects its events."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING

from clickhouse_byoc.cli.ci.reports.published import (
    log_warnings,
    published_failure,
    published_warnings,
)
from clickhouse_byoc.cli.output import say
from clickhouse_byoc.cli.redaction import redact
from clickhouse_byoc.operations.deployments.failure import failures, place
from clickhouse_byoc.operations.deployments.progress import EMPTY_WORDS, Failure
from clickhouse_byoc.operations.deployments.state_digest import state_digest
from clickhouse_byoc.operations.plans.declared_steps import complete_steps
from clickhouse_byoc.operations.plans.permissions.diff import permission_changes
from clickhouse_byoc.operations.plans.policy_results import (
    NOT_RUN,
    PolicyResult,
    known_rules,
    result_of,
)
from clickhouse_byoc.operations.plans.review import Review
from clickhouse_byoc.operations.plans.risks.danger import dangers
from clickhouse_byoc.operations.plans.risks.policy_changes import policy_dangers
from clickhouse_byoc.operations.plans.saved_plan import PLAN, Facts, make_saved_plan
from clickhouse_byoc.operations.plans.source import Source
from clickhouse_byoc.operations.plans.steps import Step, step_of
from clickhouse_byoc.policies.reference import rule_rows
from clickhouse_byoc.policies.settings import LIST_UNKNOWN

if TYPE_CHECKING:
    from pulumi.automation import EngineEvent

    from clickhouse_byoc.operations.deployments.deployment import Deployment
    from clickhouse_byoc.operations.deployments.operation import Outcome

POLICY_NOTE = "policy "


@dataclass(kw_only=True)
class PreviewEvents:
    """The collected events of a preview. The engine repeats events when it plans a replacement."""

    steps: dict[tuple[str, str], Step] = field(default_factory=dict)
    policies: dict[PolicyResult, None] = field(default_factory=dict)

    def take(self, event: EngineEvent) -> None:
        if step := step_of(event):
            self.steps.setdefault((step.resource.urn, step.change.value), step)
        if result := result_of(event):
            self.policies.setdefault(result)


def facts_of(deployment: Deployment, source: Source, base: str) -> Facts:
    return Facts(
        stack=deployment.name,
        base=base,
        commit=source.commit,
        tree=source.tree,
        state=state_digest(deployment.decrypted_state()),
    )


def preview(
    deployment: Deployment, source: Source, base: str, out: Path, policy_packs: list[str]
) -> tuple[Review, Outcome]:
    from clickhouse_byoc.cli.deployments.terminal import Terminal
    from clickhouse_byoc.cli.policy import read_settings
    from clickhouse_byoc.operations.deployments.operation import PREVIEW
    from clickhouse_byoc.operations.deployments.runs import Options, attempt

    seen = PreviewEvents()
    settings = read_settings(deployment.project)
    of_policies = policy_dangers(deployment.project, base, policy_packs, settings)
    file = out / PLAN
    facts = facts_of(deployment, source, base)
    deployment.set_variable(LIST_UNKNOWN, "true")
    options = Options(policy_packs=policy_packs, plan=file)
    outcome = attempt(PREVIEW, deployment, options, Terminal(), seen.take)
    completed = complete_steps(deployment, tuple(seen.steps.values()))
    steps, facts = completed.steps, replace(facts, live=completed.live)
    permissions = tuple(permission_changes(steps))
    results = tuple(sorted(seen.policies, key=lambda result: result.order))
    failed = [] if outcome.ok else failures(outcome)
    warnings = [text for text in outcome.progress.warnings if NOT_RUN not in text]
    log_warnings(warnings)
    for each in failed:
        say(redact(f"error: {place(each.resource)}\n{each.message}"))
    review = Review(
        saved=make_saved_plan(facts, file if outcome.ok and file.exists() else None),
        steps=steps,
        permissions=permissions,
        dangers=(*of_policies, *dangers(steps, permissions), *completed.dangers),
        policies=results,
        rules=tuple(known_rules(rule_rows(settings), results)) if policy_packs else (),
        failures=tuple(map(published_failure, filter(is_error, failed))),
        warnings=published_warnings([text for text in warnings if POLICY_NOTE not in text]),
        edited=source.edited,
    )
    return review, outcome


def is_error(failure: Failure) -> bool:
    """Policy violations are reported separately."""
    return not failure.message.startswith(POLICY_NOTE) and failure.message not in EMPTY_WORDS
