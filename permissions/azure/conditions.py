"""Conditions of role assignments, in Azure's syntax of version 2.0."""

from collections.abc import Iterable

from clickhouse_byoc.permissions.azure.deployment import BLOBS

VERSION = "2.0"
ASSIGNMENTS = "Microsoft.Authorization/roleAssignments"
SOURCES = {f"{ASSIGNMENTS}/write": "@Request", f"{ASSIGNMENTS}/delete": "@Resource"}
"""Maps each action to the source of the assignment's attributes."""
OWN_PRINCIPALS = "OWN_PRINCIPALS"
"""Stands for the object IDs of the operator's identities, which Azure chooses."""


def delegation(roles: Iterable[str]) -> str:
    """Allows assigning and removing only these roles, and only for service principals other than
    the operator's own."""
    tests = (
        ("RoleDefinitionId", f"ForAnyOfAnyValues:GuidEquals {{{', '.join(sorted(roles))}}}"),
        ("PrincipalType", "ForAnyOfAnyValues:StringEqualsIgnoreCase {'ServicePrincipal'}"),
        ("PrincipalId", f"ForAnyOfAllValues:GuidNotEquals {{{OWN_PRINCIPALS}}}"),
    )
    return " AND ".join(
        only_if(
            [action],
            " AND ".join(f"{source}[{ASSIGNMENTS}:{name}] {test}" for name, test in tests),
        )
        for action, source in SOURCES.items()
    )


def writes_below(path: str) -> str:
    changes = (f"{BLOBS}/write", f"{BLOBS}/delete")
    return only_if(changes, f"@Resource[{BLOBS}:path] StringStartsWith '{path}'")


def only_if(actions: Iterable[str], expression: str) -> str:
    """Other actions of the role are not limited."""
    others = " AND ".join(f"!(ActionMatches{{'{action}'}})" for action in actions)
    return f"(({others}) OR ({expression}))"


def with_principals(condition: str, principals: Iterable[str]) -> str:
    return condition.replace(OWN_PRINCIPALS, ", ".join(principals))
