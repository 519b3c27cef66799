"""Refuses an import that would copy too few or too many rows and still report them as equal."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.importing.catalog import Key, Table
from clickhouse_byoc.operations.importing.survey import Scope, Side, Survey, matches
from clickhouse_byoc.warehouses.backups.isolation import destination

EVERY_ROW = (None, "1", "true")


def check_servers(survey: Survey) -> None:
    servers = [side.server for side in survey.shards]
    if len({each.id for each in servers}) < len(servers):
        raise InvalidRequestError(
            "Two addresses of the source lead to the same server.",
            "Give one address for each shard.",
        )
    if any(each.readonly == 1 for each in servers):
        raise InvalidRequestError(
            f"User {survey.user} of the source has readonly = 1, so the source would ignore the"
            " settings that the import needs.",
            "Use a user with readonly = 2, or with no other grants than SELECT and SHOW.",
        )


def check_patterns(scope: Scope, tables: Collection[Key]) -> None:
    for pattern in (*scope.only, *scope.exclude):
        if not any(matches(key, [pattern]) for key in tables):
            raise InvalidRequestError(
                f"No table of the source matches {pattern!r}.",
                "Write DATABASE or DATABASE.TABLE, with * for any text. The user of the source"
                " sees only tables on which it has a grant.",
            )


def check_shards(survey: Survey, tables: Mapping[Key, Table], copied: Collection[Key]) -> None:
    """Only a Distributed table reveals that other servers have more rows."""
    for table in (each for each in tables.values() if each.engine == "Distributed"):
        cluster = table.definition.arguments[0] or ""
        addresses = sorted(survey.clusters.get(expand(cluster, survey.macros), []))
        if (local := distributed_to(table)) in copied and len(addresses) > len(survey.shards):
            name = ".".join(local)
            raise InvalidRequestError(
                f"{name} has {len(addresses)} shards in the cluster {cluster}, but the import has"
                f" addresses of {len(survey.shards)}.",
                f"Repeat --from for one server of each shard, such as {', '.join(addresses)}."
                f" Or add --exclude {name}.",
            )


def distributed_to(table: Table) -> Key:
    database, name = destination(table.definition)
    return database or table.key[0], name or ""


def expand(text: str, macros: Mapping[str, str]) -> str:
    for name, value in macros.items():
        text = text.replace(f"{{{name}}}", value)
    return text


def check_row_policies(user: str, side: Side, copied: Collection[Key]) -> None:
    own = {user, *(row["role_name"] for row in side.access["enabled_roles"] or ())}
    for row in side.access["row_policies"] or ():
        listed = row["apply_to_all"] or own.intersection(row["apply_to_list"])
        applies = listed and own.isdisjoint(row["apply_to_except"])
        covers = any(row["database"] == db and row["table"] in ("", name) for db, name in copied)
        if applies and covers and row["select_filter"] not in EVERY_ROW:
            raise InvalidRequestError(
                f"The row policy {row['name']} hides rows from user {user} of the source.",
                "Use a user to which it does not apply, or leave the table out with --exclude.",
            )
