"""Records what was applied, by whom and from which plan."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from clickhouse_byoc.cli.output import json_value
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.deployments.wording import Tense, sentence
from clickhouse_byoc.operations.durations import duration
from clickhouse_byoc.operations.plans.actor import Actor
from clickhouse_byoc.operations.plans.markdown import code, escape_prose, table
from clickhouse_byoc.operations.plans.saved_plan import SHORT_DIGEST_LENGTH, Facts, SavedPlan


@dataclass(frozen=True, kw_only=True)
class Record:
    at: datetime
    by: Actor
    plan: SavedPlan
    here: Facts
    """The commit it was applied from. It has the plan's tree but may be a different commit."""
    result: str
    seconds: float
    changes: Mapping[Change, int]
    failures: tuple[str, ...] = ()


def message(plan: SavedPlan, by: Actor) -> str:
    """The message for the stack's history."""
    digest, commit = plan.digest[:SHORT_DIGEST_LENGTH], plan.facts.commit[:SHORT_DIGEST_LENGTH]
    return f"byoc ci apply {digest} of commit {commit} by {by.name}"


def document(record: Record) -> dict[str, Any]:
    return {
        "at": json_value(record.at),
        "by": record.by.name,
        "run": record.by.run,
        "stack": record.plan.facts.stack,
        "result": record.result,
        "digest": record.plan.digest,
        "plan": record.plan.plan,
        "commit": record.here.commit,
        "previewedAt": record.plan.facts.commit,
        "base": record.plan.facts.base,
        "tree": record.here.tree,
        "changes": {change.value: record.changes.get(change, 0) for change in Change},
        "seconds": round(record.seconds, 1),
        "failures": list(record.failures),
    }


def append(history: Path, record: Record) -> None:
    """Writes the line in a single call, so that concurrent appends do not mix."""
    history.parent.mkdir(parents=True, exist_ok=True)
    line = json.dumps(document(record), ensure_ascii=False) + "\n"
    handle = os.open(history, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
    try:
        os.write(handle, line.encode())
    finally:
        os.close(handle)


def headline(record: Record) -> str:
    done = sentence(record.changes, Tense.DONE)
    name = record.plan.facts.stack
    return f"{name}: {record.result}, {done} in {duration(record.seconds)}"


def markdown(record: Record) -> str:
    lines = [
        f"<!-- byoc-ci-apply {record.plan.facts.stack} -->",
        f"## {headline(record)}",
        "",
    ]
    if record.failures:
        lines += ["> [!CAUTION]", "> Completed changes are kept. Run the preview again.", ""]
        lines += [f"- {escape_prose(text)}" for text in record.failures] + [""]
    rows = [
        ["digest", code(record.plan.digest)],
        ["commit", code(record.here.commit[:SHORT_DIGEST_LENGTH])],
        ["applied by", code(record.by.name)],
        ["run", escape_prose(record.by.run)],
    ]
    return "\n".join([*lines, *table(["", ""], rows)]) + "\n"
