"""Rewrites database statements to run on all replicas of a warehouse.

A plain `CREATE DATABASE` creates the database only on the replica that answers.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from clickhouse_byoc.sql.mutations import MAX_NAME_BYTES
from clickhouse_byoc.sql.statement import Statement, first_word, quote

CIPHER, KEY = "'aes-128-ecb'", "'not a secret key'"
EVERYWHERE = b" ON CLUSTER 'all_groups.default'"
REPLICATED = b" ENGINE = Replicated"
VERBS = (b"CREATE", b"DROP", b"RENAME", b"ALTER")
CONDITIONS = ((b"IF", b"NOT", b"EXISTS"), (b"IF", b"EXISTS"), ())
ORDINARY_ENGINES = (b"Atomic", b"Ordinary", b"Shared")
ONE_REPLICA_ENGINES = (b"Memory", b"Lazy", b"MaterializedPostgreSQL")
"""Copies of such a database would not share their tables, or would compete for one source."""


@dataclass(frozen=True, kw_only=True)
class DatabaseStatement:
    statement: Statement
    """The statement without `ON CLUSTER`."""
    verb: bytes
    name: range
    """Tokens of the name. There are several in a query parameter, such as {name:Identifier}."""

    @property
    def new_name(self) -> range:
        """Returns the tokens of `new_name` in `RENAME DATABASE name TO new_name`."""
        return range(self.name.stop + 1, self.statement.after(self.name.stop + 1))

    def if_exists(self) -> bytes:
        return self.statement.replace(2, self.name.start, b" IF EXISTS").text


def database_statement(text: bytes) -> DatabaseStatement | None:
    verb = first_word(text)
    if verb not in VERBS:
        return None
    statement = Statement.parse(text).without_cluster()
    first = 2 + next(len(each) for each in CONDITIONS if statement.has_words(2, *each))
    if not statement.has_words(1, b"DATABASE") or not statement.text_at(first):
        return None
    name = range(first, statement.after(first))
    return DatabaseStatement(statement=statement, verb=verb, name=name)


def on_all_replicas(text: bytes) -> bytes:
    """Any cluster that the statement names is replaced: the only one is the warehouse."""
    found = database_statement(text)
    if found is None:
        return text
    statement: Statement | None = found.statement
    end = found.name.stop
    if found.verb == b"CREATE":
        statement = with_shared_engine(found.statement, end)
    elif found.verb == b"RENAME":
        end = found.new_name.stop
    if statement is None or end > len(statement.tokens):
        return text
    return statement.replace(end, end, EVERYWHERE).text


def with_shared_engine(statement: Statement, name_end: int) -> Statement | None:
    """Returns None for a database that is meant for one replica."""
    clause = statement.engine()
    if statement.has_words(name_end, b"UUID"):
        return None
    if not clause:
        return statement.replace(name_end, name_end, REPLICATED)
    engine = statement.text_at(clause.stop - 1)
    if engine in ORDINARY_ENGINES:
        return statement.replace(clause.start, clause.stop, REPLICATED)
    end = statement.after(clause.stop) if statement.text_at(clause.stop) == b"(" else clause.stop
    arguments = [each.text for each in statement.tokens[clause.stop + 1 : end - 1]][::2]
    names_replica = engine == b"Replicated" and any(b"{" not in each for each in arguments[2:])
    return None if names_replica or engine in ONE_REPLICA_ENGINES else statement


def hidden_names(names: Collection[bytes]) -> str:
    """Returns an array for IN. Any string of a statement may be a name, but also a password. The
    arguments of these functions are hidden in the server's logs."""
    array = quote(f"[{sql_tuple(names)[1:-1]}]".encode()).decode()
    return f"CAST(decrypt({CIPHER}, encrypt({CIPHER}, {array}, {KEY}), {KEY}), 'Array(String)')"


def sql_tuple(names: Collection[bytes]) -> str:
    texts = [quote(name) for name in (b"", *sorted(names)) if len(name) <= MAX_NAME_BYTES]
    return f"({b', '.join(texts).decode(errors='replace')})"
