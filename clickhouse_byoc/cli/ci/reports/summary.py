"""summary.md: the plan for the reviewer of a pull request, with risks first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby

from clickhouse_byoc.cli.output import pluralize
from clickhouse_byoc.infra.state_layers import ORDER
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.deployments.wording import WORDS, Tense, sentence
from clickhouse_byoc.operations.plans.markdown import (
    code,
    details_block,
    escape_prose,
    first_lines,
    table,
)
from clickhouse_byoc.operations.plans.permissions.wording import lines as permission_lines
from clickhouse_byoc.operations.plans.policy_results import Level, PolicyResult
from clickhouse_byoc.operations.plans.review import Review
from clickhouse_byoc.operations.plans.risks.danger import TITLES, RiskCategory
from clickhouse_byoc.operations.plans.saved_plan import SHORT_DIGEST_LENGTH
from clickhouse_byoc.operations.plans.steps import Step
from clickhouse_byoc.operations.plans.value_changes import DOCUMENT, ValueChange, value_changes

MAX_CHARACTERS = 60_000
"""GitHub allows 65,536 characters in a comment."""
MAX_DANGERS = 15
LISTED_IN_FULL = (RiskCategory.POLICIES, RiskCategory.IMAGES)
MAX_RESOURCES = 60
MAX_VALUES = 5
MAX_RESULTS = 20
MAX_RIGHTS = 12
SHOWN_CHANGES = (Change.CREATE, Change.UPDATE, Change.REPLACE, Change.DELETE)
MORE = "see `preview.json`"


def marker(stack: str) -> str:
    """The first line, which identifies the comment of an earlier preview."""
    return f"<!-- byoc-ci-preview {stack} -->"


def summary(review: Review) -> str:
    """The Markdown document. Long lists are shortened, then the end is cut off if necessary."""
    facts = review.saved.facts
    planned = sentence(review.counts, Tense.PLANNED)
    head = [marker(facts.stack), f"## {code(facts.stack)}: {planned}", ""]
    foot = ["### Plan", "", *plan(review)]
    body = [
        *verdict(review),
        *danger(review),
        *changes(review),
        *policies(review),
        *permissions(review),
    ]
    room = MAX_CHARACTERS - sum(len(line) + 1 for line in (*head, *foot))
    return "\n".join([*head, *truncate_lines(body, room), *foot]) + "\n"


def truncate_lines(lines: Sequence[str], room: int) -> list[str]:
    kept: list[str] = []
    opened = 0
    for line in lines:
        room -= len(line) + 1
        if room < 200:
            return [*kept, *["</details>"] * opened, "", f"**The rest is cut off: {MORE}.**", ""]
        opened += line.count("<details>") - line.count("</details>")
        kept.append(line)
    return kept


def verdict(review: Review) -> list[str]:
    if review.ok:
        lines = ["> [!WARNING]", f"> {danger_counts(review)}"] if review.dangers else []
        if not review.changed_steps:
            lines = [*lines, "", "No resource changes."] if lines else ["No changes."]
    else:
        causes = []
        if review.violations:
            causes.append(pluralize(len(review.violations), "mandatory policy violation"))
        if review.failures:
            causes.append(pluralize(len(review.failures), "error"))
        lines = ["> [!CAUTION]", f"> **This cannot be applied**: {', '.join(causes)}."]
        if review.dangers:
            lines.append(f"> {danger_counts(review)}")
    lines = [*lines, ""]
    for text in review.failures[:MAX_RESULTS]:
        lines += ["```text", *(line.replace("```", "'''") for line in text.splitlines()), "```"]
    return [*lines, ""] if review.failures else lines


def danger_counts(review: Review) -> str:
    parts = [
        f"{TITLES[kind].lower()} ({len(list(group))})"
        for kind, group in groupby(review.dangers, key=lambda danger: danger.kind)
    ]
    return f"**Review before you approve**: {', '.join(parts)}."


def danger(review: Review) -> Iterator[str]:
    if not review.dangers:
        if review.changed_steps:
            yield from ("No data loss, no new permissions or network access, no downtime.", "")
        return
    yield from ("### Danger", "")
    for kind in RiskCategory:
        found = [each for each in review.dangers if each.kind is kind]
        if not found:
            continue
        yield from (f"**{TITLES[kind]}**", "")
        lines = [f"- {code(each.about)}: {prose(each.message)}" for each in found]
        yield from lines if kind in LISTED_IN_FULL else first_lines(lines, MAX_DANGERS, MORE)
        yield ""


def prose(message: str) -> str:
    """Keeps bold text in the product's own sentences."""
    return escape_prose(message).replace("\\*\\*", "**")


def changes(review: Review) -> Iterator[str]:
    if not review.changed_steps:
        return
    shown = [change for change in SHOWN_CHANGES if review.counts[change]]
    by_layer = {
        name: [step for step in review.changed_steps if step.resource.layer == name]
        for name in ORDER
    }
    rows = [
        [name, *(cell(steps, change) for change in shown)]
        for name, steps in by_layer.items()
        if steps
    ]
    titles = ["layer", *(WORDS[change].planned for change in shown)]
    yield from ("### Changes", "", *table(titles, rows, right=len(shown)), "")
    for name, steps in by_layer.items():
        if steps:
            listed = [line for step in sorted(steps, key=urgency) for line in step_lines(step)]
            yield from details_block(
                f"{name}: {pluralize(len(steps), 'resource')}",
                first_lines(listed, MAX_RESOURCES, MORE),
            )


def cell(steps: Sequence[Step], change: Change) -> str:
    count = sum(1 for step in steps if step.change is change)
    return str(count) if count else ""


def urgency(step: Step) -> tuple[int, str]:
    order = (Change.DELETE, Change.REPLACE, Change.UPDATE, Change.CREATE)
    return order.index(step.change), step.display_name


def step_lines(step: Step) -> Iterator[str]:
    verb = WORDS[step.change].planned.removeprefix("to ")
    because = f" because of {', '.join(map(code, step.causes))}" if step.causes else ""
    yield f"- {verb} {code(step.display_name)}{because}"
    values = list(value_changes(step))
    for each in values[:MAX_VALUES]:
        yield f"  - {code(each.path)}: {value_words(each)}"
    if len(values) > MAX_VALUES:
        yield f"  - and {len(values) - MAX_VALUES} more values"


def value_words(change: ValueChange) -> str:
    if change.old == change.new:
        return "see Permissions" if change.new == DOCUMENT else f"other {change.new}"
    return f"{code(change.old)} → {code(change.new)}"


def policies(review: Review) -> Iterator[str]:
    if not review.rules:
        return
    counts = ", ".join(
        f"{len(review.results_at(level))} {title}" for level, title in LEVEL_TITLES.items()
    )
    partly = " They checked only part of the plan, because it failed." if review.failures else ""
    rules = pluralize(len(review.rules), "rule")
    yield from ("### Policies", "", f"{rules}; violations: {counts}.{partly}", "")
    for level in (Level.MANDATORY, Level.ADVISORY):
        found = review.results_at(level)
        yield from first_lines([result_line(each) for each in found], MAX_RESULTS, MORE)
    unknown = review.results_at(Level.UNKNOWN)
    if unknown:
        listed = [result_line(each) for each in unknown]
        yield from details_block(
            "not known until the update", first_lines(listed, MAX_RESULTS, MORE)
        )
    yield ""


LEVEL_TITLES = {
    Level.MANDATORY: "mandatory",
    Level.ADVISORY: "advisory",
    Level.UNKNOWN: "not known until the update",
}


def result_line(result: PolicyResult) -> str:
    where = f" at {code(str(result.resource))}" if result.resource else ""
    remedy = f" **Remedy:** {escape_prose(result.remedy)}" if result.remedy else ""
    strong = "**" if result.level is Level.MANDATORY else ""
    return f"- {strong}{code(result.rule)}{strong}{where}: {escape_prose(result.message)}{remedy}"


def permissions(review: Review) -> Iterator[str]:
    if not review.permissions:
        return
    yield from ("### Permissions", "")
    wider = [change for change in review.permissions if change.widens or change.unreadable]
    for change in wider:
        yield from (f"{code(change.holder)}", "")
        yield from (*first_lines(permission_lines(change), MAX_RIGHTS, MORE), "")
    narrower = [change for change in review.permissions if change not in wider]
    if narrower:
        listed = [
            line
            for change in narrower
            for line in (code(change.holder), "", *permission_lines(change)[:MAX_RIGHTS], "")
        ]
        yield from details_block(f"narrowed: {pluralize(len(narrower), 'holder')}", listed)


def plan(review: Review) -> Iterator[str]:
    saved = review.saved
    facts = saved.facts
    rows = [
        ["digest", code(saved.digest) if saved.is_applicable else "none: the preview failed"],
        ["made from commit", code(facts.commit[:SHORT_DIGEST_LENGTH])],
        ["base commit", code(facts.base[:SHORT_DIGEST_LENGTH])],
        ["recorded state", code(facts.state[:SHORT_DIGEST_LENGTH])],
    ]
    if review.edited:
        rows.append(["edited after the commit", ", ".join(map(code, review.edited[:MAX_VALUES]))])
    yield from table(["", ""], rows)
    if saved.is_applicable and review.changed_steps:
        yield from (
            "",
            f"`byoc ci apply --plan FOLDER --digest {saved.digest[:SHORT_DIGEST_LENGTH]}`",
        )
        yield "applies exactly this plan. It fails if anything that it is based on has changed."
    for text in review.warnings:
        yield from ("", escape_prose(text))
