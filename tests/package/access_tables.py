"""The tables of docs/access-requests.md, from the permissions themselves."""

from __future__ import annotations

from collections.abc import Iterator

from clickhouse_byoc.contract.access_scopes import ALL, PERMISSIONS
from clickhouse_byoc.contract.system_tables import SYSTEM_TABLES
from tests.package.object_fields import cell, row


def access_permissions() -> str:
    lines = [row("scope", "namespaces", "resource", "verbs", "reason"), "|---" * 5 + "|"]
    for each in PERMISSIONS:
        for reason, verbs in by_reason(each.reasons.items()):
            resource = f"{each.resource}.{each.group}" if each.group else each.resource
            names = ", ".join(f"`{name}`" for name in each.namespaces)
            namespaces = "all" if each.namespaces == ALL else names
            lines.append(
                row(each.scope, namespaces, f"`{resource}`", ", ".join(verbs), cell(reason))
            )
    return "\n".join(lines)


def by_reason(reasons: Iterator[tuple[str, str]]) -> list[tuple[str, list[str]]]:
    found: dict[str, list[str]] = {}
    for verb, reason in reasons:
        found.setdefault(reason, []).append(verb)
    return list(found.items())


def access_tables() -> str:
    lines = [row("scope", "table", "columns", "shows"), "|---" * 4 + "|"]
    for table in SYSTEM_TABLES:
        columns = ", ".join(table.columns) or "all"
        lines.append(row(table.scope, f"`{table.name}`", columns, cell(table.reason)))
    return "\n".join(lines)
