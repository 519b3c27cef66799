"""The refusals that do not count as differences.

Each comes with the statement that works, which the client then sends. So no statement is left out,
and a warehouse cannot pass by refusing.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass

from tests.differential.connection import Answer
from tests.differential.script import Address


@dataclass(frozen=True, kw_only=True)
class Refusal:
    name: str
    addresses: Collection[Address]
    """Elsewhere it is a difference."""
    error: str
    written: str
    instead: str


REFUSALS = (
    Refusal(
        name="an engine that does not replicate",
        addresses=[Address.INSIDE],
        error="Only tables with a Replicated engine",
        written=r"ENGINE = (\w*MergeTree)",
        instead=r"ENGINE = Replicated\1",
    ),
    Refusal(
        name="a replicated table in a database that is not shared yet",
        addresses=[Address.INSIDE],
        error="Macro 'uuid' in engine arguments is only supported",
        written=r"(?: ENGINE = Replicated(\w*)MergeTree)? PARTITION BY",
        instead=r" ENGINE = \1MergeTree PARTITION BY",
    ),
    Refusal(
        name="ON CLUSTER in RENAME and EXCHANGE",
        addresses=[Address.INSIDE],
        error="ON CLUSTER is not allowed for Replicated database",
        written=r"^((?:RENAME|EXCHANGE) TABLE.*) ON CLUSTER \S+",
        instead=r"\1",
    ),
    Refusal(
        name="DETACH TABLE until the next start",
        addresses=list(Address),
        error="Use DETACH TABLE PERMANENTLY",
        written=r"^(DETACH TABLE \S+)$",
        instead=r"\1 PERMANENTLY",
    ),
)


KEPT_REPLICA = "a replica with detached data stays"
DETACHED = """
SELECT database || '.' || table FROM system.detached_tables
UNION DISTINCT SELECT database || '.' || table FROM system.detached_parts
"""
HOLDER = re.compile(r"Nothing was attached.*--replica (\w+)")
WAY_OUT = re.compile(
    r"detached (?:data of|table) (\S+) \((ATTACH TABLE \1|ALTER TABLE \1 ATTACH [^,]+)[,)]"
)


def ways_out(status: str, detached: Collection[str]) -> list[tuple[str, str]]:
    """A replacement may wait for the user to attach what was detached, if it names the replica
    and the statement. Returns these."""
    replica = re.search(r"--replica (\w+)", status)
    named = WAY_OUT.findall(status)
    return [(replica[1], sql) for table, sql in named if replica and table in detached]


def find_refusal(sql: str, answer: Answer) -> Refusal | None:
    matching = (
        refusal
        for refusal in REFUSALS
        if answer.failed and refusal.error in answer.text and re.search(refusal.written, sql)
    )
    return next(matching, None)


def rewrite(sql: str, refusal: Refusal) -> str:
    return re.sub(refusal.written, refusal.instead, sql)
