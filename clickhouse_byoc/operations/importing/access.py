"""Statements for users, roles, profiles, row policies and quotas, from a server's system tables.

`SHOW CREATE` cannot be sent through `remote`. No system table has the hashes of passwords.
"""

from __future__ import annotations

import re
import secrets
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import takewhile

from clickhouse_byoc.contract.credentials import PASSWORD_KEYS
from clickhouse_byoc.operations.importing.partitions import digest
from clickhouse_byoc.operations.importing.session import Row
from clickhouse_byoc.sql.statement import Statement, unquote
from clickhouse_byoc.warehouses.server.statements import identifier, literal

Tables = Mapping[str, Sequence[Row]]
"""Rows by the name of the system table."""

KINDS = {
    "settings_profiles": "profile",
    "roles": "role",
    "users": "user",
    "row_policies": "row policy",
    "quotas": "quota",
}
DETAILS = ("settings_profile_elements", "grants", "role_grants", "quota_limits")
OWN_USERS = tuple(PASSWORD_KEYS)
"""Nothing that is imported applies to these users of the warehouse."""
UNUSABLE_PASSWORD = "{unusable password}"  # noqa: S105 - a placeholder
HOSTS = {"host_ip": "IP", "host_names": "NAME", "host_names_regexp": "REGEXP"}
UNREADABLE_GRANTS = {
    "ARROW FLIGHT ON *.*": "READ, WRITE ON ARROW_FLIGHT",
    "READ ON `ARROW FLIGHT`": "READ ON ARROW_FLIGHT",
    "WRITE ON `ARROW FLIGHT`": "WRITE ON ARROW_FLIGHT",
}
"""ClickHouse 26.9 stores these in a form that no replica can parse, so they are respelled."""
AFTER_IDENTIFIED = (b"HOST", b"DEFAULT", b"SETTINGS", b"GRANTEES", b"IN", b"CREATE", b"ATTACH")


@dataclass(frozen=True, kw_only=True)
class Entity:
    kind: str
    name: str
    create: str
    restrictions: tuple[str, ...] = ()
    """Statements that need the users and roles to exist."""
    grants: tuple[str, ...] = ()
    """Statements that run once all restrictions are in place."""

    def __str__(self) -> str:
        return f"{self.kind} {self.name}"

    @property
    def digest(self) -> str:
        return digest(self.create, self.restrictions, self.grants)

    def creation(self) -> str:
        """A user gets a hash for which nobody knows a password."""
        return self.create.replace(UNUSABLE_PASSWORD, secrets.token_hex(32), 1)


def entities(tables: Tables, known_settings: Collection[str]) -> list[Entity]:
    """Returns entities in creation order, without `default` ones, which each server has itself."""

    def settings(column: str, name: str) -> str:
        rows = [row for row in tables["settings_profile_elements"] if row[column] == name]
        kept = [row for row in rows if is_known(row["setting_name"], known_settings)]
        found = [setting(row) for row in sorted(kept, key=lambda row: row["index"])]
        return " SETTINGS " + ", ".join(found) if found else ""

    def named(table: str) -> list[Row]:
        rows = [row for row in tables[table] if row["name"] not in OWN_USERS]
        return sorted(rows, key=lambda row: row["name"])

    return [
        *(
            profile(row, settings("profile_name", row["name"]))
            for row in named("settings_profiles")
        ),
        *(role(row, settings("role_name", row["name"]), tables) for row in named("roles")),
        *(user(row, settings("user_name", row["name"]), tables) for row in named("users")),
        *(row_policy(row) for row in named("row_policies")),
        *(quota(row, tables["quota_limits"]) for row in named("quotas")),
    ]


def is_known(name: str | None, known_settings: Collection[str]) -> bool:
    return name is None or name in known_settings or name.startswith("SQL_")


def setting(row: Row) -> str:
    if row["setting_name"] is None:
        return f"PROFILE {literal(row['inherit_profile'])}"
    show = custom_value if row["setting_name"].startswith("SQL_") else literal
    bounds = (("=", row["value"]), ("MIN", row["min"]), ("MAX", row["max"]))
    words = [f"{word} {show(value)}" for word, value in bounds if value is not None]
    writability = row.get("writability") or ("READONLY" if row.get("readonly") else "")
    return " ".join(filter(None, [identifier(row["setting_name"]), *words, writability]))


def custom_value(shown: str) -> str:
    """A custom setting is shown as 'text', or with its type, as in UInt64_1."""
    return re.sub(r"^(U?Int\d+|Float64|Bool)_", "", shown)


def profile(row: Row, settings: str) -> Entity:
    name = identifier(row["name"])
    applies = row["apply_to_all"] or row["apply_to_list"]
    return Entity(
        kind="profile",
        name=row["name"],
        create=f"CREATE SETTINGS PROFILE IF NOT EXISTS {name}{settings}",
        restrictions=(f"ALTER SETTINGS PROFILE {name} TO {subjects(row)}",) if applies else (),
    )


def role(row: Row, settings: str, tables: Tables) -> Entity:
    return Entity(
        kind="role",
        name=row["name"],
        create=f"CREATE ROLE IF NOT EXISTS {identifier(row['name'])}{settings}",
        grants=tuple(grants("role_name", row["name"], tables)),
    )


def user(row: Row, settings: str, tables: Tables) -> Entity:
    name = identifier(row["name"])
    hosts = [
        f"{word} {literal(each)}"
        for column, word in (HOSTS | {"host_names_like": "LIKE"}).items()
        for each in row[column]
    ]
    database = row.get("default_database")
    roles = selection(
        row["default_roles_all"], row["default_roles_list"], row["default_roles_except"]
    )
    grantees = selection(row["grantees_any"], row["grantees_list"], row["grantees_except"])
    return Entity(
        kind="user",
        name=row["name"],
        create=f"CREATE USER IF NOT EXISTS {name}"
        f" IDENTIFIED WITH sha256_hash BY '{UNUSABLE_PASSWORD}' HOST {', '.join(hosts) or 'NONE'}"
        + (f" DEFAULT DATABASE {identifier(database)}" if database else "")
        + settings,
        restrictions=(f"ALTER USER {name} GRANTEES {re.sub('^ALL', 'ANY', grantees)}",),
        grants=(
            *grants("user_name", row["name"], tables),
            f"ALTER USER {name} DEFAULT ROLE {roles}",
        ),
    )


def grants(column: str, name: str, tables: Tables) -> Iterator[str]:
    """The server lists a partial revocation after the grant that it narrows."""
    for row in tables["grants"]:
        if row[column] != name:
            continue
        what = row["access_type"] + (f"({identifier(row['column'])})" if row["column"] else "")
        what += f" ON {granted_object(row)}"
        what = UNREADABLE_GRANTS.get(what, what)
        if row["is_partial_revoke"]:
            option = "GRANT OPTION FOR " if row["grant_option"] else ""
            yield f"REVOKE {option}{what} FROM {identifier(name)}"
        else:
            option = " WITH GRANT OPTION" if row["grant_option"] else ""
            yield f"GRANT {what} TO {identifier(name)}{option}"
    for row in tables["role_grants"]:
        if row[column] == name:
            option = " WITH ADMIN OPTION" if row["with_admin_option"] else ""
            yield f"GRANT {identifier(row['granted_role_name'])} TO {identifier(name)}{option}"


def granted_object(row: Row) -> str:
    wildcard = "*" if row.get("is_wildcard") else ""
    if row.get("access_object"):
        return identifier(row["access_object"]) + wildcard
    if row["database"] is None:
        return "*.*"
    if row["table"] is None:
        return f"{identifier(row['database'])}{wildcard}.*"
    return f"{identifier(row['database'])}.{identifier(row['table'])}{wildcard}"


def row_policy(row: Row) -> Entity:
    table = identifier(row["table"]) if row["table"] else "*"
    using = f" FOR SELECT USING {row['select_filter']}" if row["select_filter"] else ""
    return Entity(
        kind="row policy",
        name=row["name"],
        create=f"CREATE ROW POLICY IF NOT EXISTS {identifier(row['short_name'])}"
        f" ON {identifier(row['database'])}.{table}{using}"
        f" AS {'RESTRICTIVE' if row['is_restrictive'] else 'PERMISSIVE'} TO {subjects(row)}",
    )


def quota(row: Row, limits: Sequence[Row]) -> Entity:
    keyed = f"KEYED BY {', '.join(row['keys'])}" if row["keys"] else "NOT KEYED"
    intervals = ", ".join(interval(each) for each in limits if each["quota_name"] == row["name"])
    return Entity(
        kind="quota",
        name=row["name"],
        create=f"CREATE QUOTA IF NOT EXISTS {identifier(row['name'])} {keyed} {intervals}"
        f" TO {subjects(row)}",
    )


def interval(row: Row) -> str:
    limits = ", ".join(
        f"{column.removeprefix('max_')} = {value}"
        for column, value in row.items()
        if column.startswith("max_") and value is not None
    )
    randomized = "RANDOMIZED " if row["is_randomized_interval"] else ""
    amounts = f"MAX {limits}" if limits else "TRACKING ONLY"
    return f"FOR {randomized}INTERVAL {row['duration']} SECOND {amounts}"


def subjects(row: Row) -> str:
    listed = [name for name in row["apply_to_list"] if name not in OWN_USERS]
    excepted = list(dict.fromkeys([*row["apply_to_except"], *OWN_USERS]))
    return selection(row["apply_to_all"], listed, excepted)


def selection(everyone: int, listed: Sequence[str], excepted: Sequence[str]) -> str:
    if not everyone:
        return ", ".join(map(identifier, listed)) or "NONE"
    return f"ALL EXCEPT {', '.join(map(identifier, excepted))}" if excepted else "ALL"


def password_clauses(script: bytes) -> dict[str, str]:
    """The IDENTIFIED clause of each user that has a secret in it, from the output of SHOW ACCESS or
    from the files of a server's access folder."""
    parsed = Statement.parse(script)
    found = {}
    for at in range(1, len(parsed.tokens)):
        if parsed.has_words(at, b"USER") and parsed.has_words(at + 2, b"IDENTIFIED"):
            own = list(
                takewhile(
                    lambda each: (
                        each.word not in (*AFTER_IDENTIFIED, b"GRANT") and each.text != b";"
                    ),
                    parsed.tokens[at + 2 :],
                )
            )
            if any(each.word == b"BY" for each in own):
                name = unquote(parsed.text_at(at + 1)).decode(errors="replace")
                found[name] = parsed.source(at + 2, at + 2 + len(own)).decode(errors="replace")
    return found
