"""Generates policy documents from rows, within IAM's size limits."""

import json
from collections import defaultdict
from collections.abc import Iterable
from typing import Any

from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.rows import Condition, Feature, Grant
from clickhouse_byoc.permissions.phases import Phase

MAX_MANAGED_POLICY_CHARS = 6144
"""IAM ignores white space when it measures a managed policy."""

Document = dict[str, Any]


def select_rows(
    rows: Iterable[Grant], features: frozenset[Feature], phases: frozenset[Phase]
) -> tuple[Grant, ...]:
    return tuple(row for row in rows if row.feature in features and row.phases & phases)


def document(rows: Iterable[Grant], scope: Scope) -> Document:
    return {"Version": "2012-10-17", "Statement": statements(rows, scope)}


def documents_by_component(rows: Iterable[Grant], scope: Scope) -> dict[str, Document]:
    """One document per component, or more if it exceeds IAM's limit."""
    by_component: dict[str, list[Grant]] = defaultdict(list)
    for row in rows:
        by_component[row.component].append(row)
    documents: dict[str, Document] = {}
    for component, own in sorted(by_component.items()):
        for index, part in enumerate(_pack(statements(own, scope))):
            name = component if index == 0 else f"{component}-{index + 1}"
            documents[name] = {"Version": "2012-10-17", "Statement": part}
    return documents


def statements(rows: Iterable[Grant], scope: Scope) -> list[Document]:
    """Combines rows with the same resources and conditions into one statement."""
    resources: dict[tuple[str, tuple[Condition, ...]], set[str]] = defaultdict(set)
    for row in rows:
        resources[row.action, tuple(sorted(row.conditions))].add(scope.fill(row.resource))
    actions: dict[tuple[tuple[str, ...], tuple[Condition, ...]], list[str]] = defaultdict(list)
    for (action, conditions), patterns in resources.items():
        actions[tuple(sorted(patterns)), conditions].append(action)
    return [
        _statement(sorted(names), patterns, conditions, scope)
        for (patterns, conditions), names in sorted(
            actions.items(), key=lambda item: (sorted(item[1]), item[0])
        )
    ]


def _statement(
    actions: list[str], resources: tuple[str, ...], conditions: tuple[Condition, ...], scope: Scope
) -> Document:
    statement: Document = {"Effect": "Allow", "Action": actions, "Resource": list(resources)}
    if conditions:
        statement["Condition"] = condition_block(conditions, scope)
    return statement


def condition_block(conditions: Iterable[Condition], scope: Scope) -> Document:
    block: Document = {}
    for condition in conditions:
        values = [scope.fill(value) for value in condition.values]
        key = scope.fill(condition.key)
        block.setdefault(condition.operator, {})[key] = values[0] if len(values) == 1 else values
    return block


def to_json(policy: Document) -> str:
    return json.dumps(policy, separators=(",", ":"))


def size(policy: Document) -> int:
    """The size as IAM counts it."""
    return len("".join(to_json(policy).split()))


def _pack(parts: list[Document]) -> Iterable[list[Document]]:
    empty = size({"Version": "2012-10-17", "Statement": []}) - len(
        ","
    )  # the first one has no number
    current: list[Document] = []
    used = empty
    for part in parts:
        needed = size(part) + len(",")
        if current and used + needed > MAX_MANAGED_POLICY_CHARS:
            yield current
            current, used = [], empty
        current.append(part)
        used += needed
    yield current
