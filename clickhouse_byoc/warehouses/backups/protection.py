"""The row policies and revocations that make a restored copy as protected as its original.

Both belong to names, so they can be in place before the copy has its name.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.sql.references import Key
from clickhouse_byoc.sql.statement import unquote_text
from clickhouse_byoc.warehouses.backups.table_plan import OWN_PREFIX
from clickhouse_byoc.warehouses.server.access_rules import NAME, parse_rule
from clickhouse_byoc.warehouses.server.sharing_statements import table_in
from clickhouse_byoc.warehouses.server.statements import identifier

Row = Mapping[str, Any]
Right = tuple[str, bool]
"""A privilege, and whether this is the right to grant it."""

POLICY_FILES = rb"data/system/row_policies/[^/<]+"
POLICY = re.compile(
    rf"(?:CREATE|ATTACH) ROW POLICY ({NAME}) ON ({NAME})\.({NAME}|\*)(.*?);?", re.DOTALL
)
SUBJECTS = re.compile(r" TO (ALL EXCEPT )?(ID\('[-\w]+'\)(?:, ID\('[-\w]+'\))*)$")
DEPENDENCY = re.compile(r"^([-\w]{36})\t(?:USER|ROLE)\t(.*)$", re.MULTILINE)
COPY_PREFIX = "byoc_copy_of "
GRANTEES = """
SELECT toString(id) AS id, name FROM system.users
UNION ALL SELECT toString(id), name FROM system.roles
"""
# The user of a pipe only inserts, into whatever table has the name of its destination.
GRANTS = """
SELECT ifNull(user_name, role_name) AS grantee, * FROM system.grants
WHERE NOT startsWith(grantee, 'byoc_pipe_')
"""
PRIVILEGES = """
SELECT toString(privilege) AS name, toString(parent_group) AS parent,
    ifNull(toString(level), '') IN ('TABLE', 'VIEW', 'DICTIONARY', 'COLUMN') AS on_tables
FROM system.privileges
"""


class UnprotectedError(ClusterError):
    """A copy cannot get the protection of its original."""


@dataclass(frozen=True, kw_only=True)
class Policy:
    name: str
    on: Key
    """The table is empty if the policy covers a database."""
    rule: str
    """The SQL after the table: the kind, the condition and the users."""

    @property
    def is_permissive(self) -> bool:
        """A user sees the rows that any permissive policy allows, so each can show more."""
        return self.rule.startswith((" FOR ", " AS PERMISSIVE FOR "))

    @property
    def copy_name(self) -> str:
        return f"{COPY_PREFIX}{self.name} ON {self.on[0]}.{self.on[1] or '*'}"

    def covers(self, table: Key) -> bool:
        return self.on in (table, (table[0], ""))

    def __str__(self) -> str:
        database, table = self.on
        place = table_in(database, table) if table else f"{identifier(database)}.*"
        return f"{identifier(self.name)} ON {place}"


def parse_policies(definitions: Iterable[str]) -> list[Policy]:
    """Leaves out the product's temporary policies. Raises UnprotectedError for an unknown form."""
    policies = []
    for text in definitions:
        if (found := POLICY.fullmatch(text)) is None:
            raise UnprotectedError("a row policy has an unknown form")
        name, database, table = map(unquote_text, found.groups()[:3])
        on = (database, "" if found[3] == "*" else table)
        policies.append(Policy(name=name, on=on, rule=found[4]))
    return [each for each in policies if not each.name.startswith(OWN_PREFIX)]


def hiding_access(policies: Iterable[Policy], user: str) -> Policy | None:
    """Returns a policy that may hide rows of system tables from the user."""
    for each in (each for each in policies if each.on[0] == "system"):
        if (rule := parse_rule(f"CREATE ROW POLICY {each}{each.rule}")) is None or rule.binds(user):
            return each
    return None


def policies_in_backup(files: Iterable[str], grantees: Iterable[Row]) -> list[Policy]:
    """A backup refers to users and roles by ID. One that has a new ID is found by its name."""
    text = "\n".join(each.partition("\nDEPENDENTS\n")[0] for each in files)
    present = {row["id"]: row["name"] for row in grantees}
    names = {at: name for at, name in DEPENDENCY.findall(text) if name in present.values()}
    names |= present

    def by_name(found: re.Match[str]) -> str:
        known = [identifier(names[at]) for at in re.findall("'([^']+)'", found[2]) if at in names]
        if not known:
            return " TO ALL" if found[1] else ""
        return f" TO {found[1] or ''}{', '.join(known)}"

    policies = parse_policies(line for line in text.split("\n") if line.startswith("ATTACH "))
    return [replace(each, rule=SUBJECTS.sub(by_name, each.rule)) for each in policies]


def policies_of(original: Key, live: Sequence[Policy], recorded: Sequence[Policy]) -> list[Policy]:
    """Returns the present policies. If they were dropped, as with a dropped table, those of the
    backup stand in for them, unless that could show more rows."""
    earlier = [each for each in recorded if each.covers(original)]
    stand_ins = {each.copy_name for each in earlier}  # an interrupted step may have made some
    present = [each for each in live if each.covers(original)]
    own = [each for each in present if each.name not in stand_ins]
    if any(each.is_permissive for each in own):
        return present
    places, names = {each.on for each in own}, {each.name for each in present}
    return present + [e for e in earlier if e.on not in places and e.copy_name not in names]


def policy_statements(wanted: Sequence[Policy], copy: Key, live: Sequence[Policy]) -> list[str]:
    """Gives the copy the wanted policies, and removes those of an earlier copy of that name."""
    there = [each for each in live if each.covers(copy)]
    copies = [replace(e, name=e.copy_name, on=copy) for e in wanted if e not in there]
    names = {each.name for each in (*copies, *(each for each in wanted if each in there))}
    others = [each for each in there if each.name not in names]
    stale = [each for each in others if each.name.startswith(COPY_PREFIX)]
    rules = {each.rule for each in wanted if each.is_permissive}
    for each in others if rules else ():
        if each.is_permissive and each.rule not in rules and each not in stale:
            raise UnprotectedError(
                f"the row policy {each} could show rows that the original hides, so restore under"
                " a name that it does not cover, or drop it"
            )
    return [
        *(f"CREATE ROW POLICY OR REPLACE {each}{each.rule}" for each in copies if each not in live),
        *(f"DROP ROW POLICY IF EXISTS {each}" for each in stale),
    ]


def table_privileges(rows: Sequence[Row]) -> dict[str, set[str]]:
    """Returns the privileges on tables that each name stands for. `rows` are from PRIVILEGES."""
    parents = {row["name"]: row["parent"] for row in rows}
    members: dict[str, set[str]] = {}
    for row in (each for each in rows if each["on_tables"]):
        group = row["name"]
        while group:
            members.setdefault(group, set()).add(row["name"])
            group = parents.get(group)
    return members


def revocations(
    original: Key, copy: Key, grants: Sequence[Row], members: Mapping[str, set[str]]
) -> Iterator[str]:
    """Yields what takes from a user or role the rights on the copy that it lacks on the original.
    `grants` are all rows of that grantee."""
    columns = sorted({row["column"] for row in grants if row["column"]})
    done: set[Right] = set()
    for column in (None, *columns):
        here, there = (rights_on(each, column, grants, members) for each in (copy, original))
        excess, suffix = here - there - done, f"({identifier(column)})" if column else ""
        done = done if column else excess
        lost = {name for name, is_option in excess if not is_option}
        options = {name for name, _ in excess} - lost
        for words, names in (("REVOKE", lost), ("REVOKE GRANT OPTION FOR", options)):
            if listed := ", ".join(name + suffix for name in sorted(names)):
                grantee = identifier(grants[0]["grantee"])
                yield f"{words} {listed} ON {table_in(*copy)} FROM {grantee}"


def rights_on(
    table: Key, column: str | None, grants: Sequence[Row], members: Mapping[str, set[str]]
) -> set[Right]:
    """The server lists each grant and revocation after the wider ones that it amends."""
    rights: set[Right] = set()
    for row in grants:
        if row["column"] in (None, column) and covers(row, table):
            names, option = members.get(row["access_type"], ()), bool(row["grant_option"])
            if row["is_partial_revoke"]:
                rights -= {(name, each) for name in names for each in (True, option)}
            else:
                rights |= {(name, each) for name in names for each in (False, option)}
    return rights


def covers(grant: Row, table: Key) -> bool:
    """A wildcard makes a prefix of the last name in a grant."""
    names = [each for each in (grant["database"], grant["table"]) if each is not None]
    if names and grant.get("is_wildcard"):
        last = len(names) - 1
        return tuple(names[:last]) == table[:last] and table[last].startswith(names[last])
    return tuple(names) == table[: len(names)]
