"""Recognizes mutations, and the names by which they may read other tables."""

from __future__ import annotations

from itertools import pairwise

from clickhouse_byoc.sql.lexer import TokenKind
from clickhouse_byoc.sql.statement import Statement, unquote

SYNC_SETTINGS = ("alter_sync", "mutations_sync", "lightweight_deletes_sync")
EVERY_REPLICA = (b"2", b"3")
"""With these values, a statement fails while a replica sleeps, and waits for a joining one."""
LOOKUPS = (b"DICTGET", b"DICTHAS", b"DICTISIN", b"JOINGET")
NOT_A_TABLE = (b"(", b"[", b"PARTITION")


def is_mutation(statement: Statement) -> bool:
    """`DELETE FROM`, or `ALTER TABLE` with `UPDATE` or `DELETE`."""
    if statement.has_words(0, b"DELETE"):
        return True
    verbs = {statement.tokens[command.start].word for command in commands_of(statement)}
    return not verbs.isdisjoint((b"UPDATE", b"DELETE"))


def changed_table(statement: Statement) -> bytes:
    """The name after `DELETE FROM` or `ALTER TABLE`, without its database."""
    end = statement.after(2)
    return unquote(statement.text_at(end + 1 if statement.text_at(end) == b"." else 2))


def commands_of(statement: Statement) -> list[range]:
    """The tokens between the commas of an ALTER TABLE; none for other statements. A list of
    assignments or TTL rules is cut at its commas too."""
    if not statement.has_words(0, b"ALTER", b"TABLE"):
        return []
    first = statement.after(2)
    if statement.text_at(first) == b".":
        first = statement.after(first + 1)
    if statement.has_words(first, b"ON", b"CLUSTER"):
        first = statement.after(first + 2)
    ends = [each for each in statement.outermost() if each > first and ends_clause(statement, each)]
    last = next((each for each in ends if statement.text_at(each) != b","), len(statement.tokens))
    edges = [first - 1, *(each for each in ends if each < last), last]
    return [range(before + 1, after) for before, after in pairwise(edges) if before + 1 < after]


def attaches(statement: Statement) -> bool:
    """Checks whether the statement attaches detached partitions."""
    starts = (command.start for command in commands_of(statement))
    named = any(statement.has_words(start, b"ATTACH", b"PARTITION") for start in starts)
    return named and not uses_local_parts(statement)


def detaches(statement: Statement) -> bool:
    starts = (command.start for command in commands_of(statement))
    return any(statement.has_words(start, b"DETACH", b"PARTITION") for start in starts)


def reads_tables(statement: Statement) -> bool:
    """Checks whether the statement has a subquery or `IN table`."""
    for index, token in enumerate(statement.tokens):
        following = statement.text_at(index + 1).upper()
        if token.word == b"SELECT" or (token.word == b"IN" and following not in NOT_A_TABLE):
            return True
    return False


def reads_dictionaries(statement: Statement) -> bool:
    """Dictionaries may differ between replicas, because each has loaded them at another time."""
    return any(each.word.startswith(LOOKUPS) for each in statement.tokens)


def uses_local_parts(statement: Statement) -> bool:
    """Checks whether the server looks only at the parts that one replica has: it copies or moves
    them to another table, detaches them unless an update is pending, or drops a table if there are
    none."""
    outermost = list(statement.outermost())

    def has(*words: bytes) -> bool:
        return any(statement.has_words(index, *words) for index in outermost)

    if statement.has_words(0, b"ALTER", b"TABLE"):
        copies = has(b"ATTACH", b"PARTITION") or has(b"REPLACE", b"PARTITION")
        return (copies and has(b"FROM")) or has(b"TO", b"TABLE") or detaches(statement)
    return has(b"IF", b"EMPTY")


def names_in(statement: Statement) -> set[bytes]:
    """Everything that may be the name of a table or a database. Strings count too, because table
    functions and engines take names as strings, also in the form 'database.table'."""
    found = set()
    for token in statement.tokens:
        if token.kind is not TokenKind.MARK:
            name = unquote(token.text)
            found |= {name, *name.split(b".")}
    return found


def with_condition(statement: Statement, condition: bytes) -> bytes:
    """Each `WHERE x` of the mutation becomes `WHERE condition AND (x)`."""
    outermost = list(statement.outermost())
    text = statement.text
    for start in reversed([index for index in outermost if statement.has_words(index, b"WHERE")]):
        ends = (index for index in outermost if index > start + 1 and ends_clause(statement, index))
        end = next(ends, len(statement.tokens))
        first, last = statement.tokens[start].end, statement.tokens[end - 1].end
        text = b"%s %s AND (%s)%s" % (text[:first], condition, text[first:last], text[last:])
    return text


def ends_clause(statement: Statement, index: int) -> bool:
    """`settings` and `format` may also be columns."""
    if statement.has_words(index, b"FORMAT"):
        is_last = statement.text_at(index + 2).upper() in (b"", b";", b"SETTINGS")
        return is_last and statement.text_at(index + 1)[:1].isalpha()
    return statement.text_at(index) in (b",", b";") or starts_settings(statement, index)


def starts_settings(statement: Statement, index: int) -> bool:
    assigns = statement.has_words(index, b"SETTINGS") and statement.text_at(index + 2) == b"="
    return assigns and statement.tokens[index + 1].kind is not TokenKind.MARK


def with_local_sync(statement: Statement) -> Statement:
    """Lowers the values in a SETTINGS clause that would wait for every replica."""
    clauses = (index for index in statement.outermost() if starts_settings(statement, index))
    for index in range(next(clauses, len(statement.tokens)), len(statement.tokens)):
        name, sign, value = (unquote(statement.text_at(index + each)) for each in range(3))
        if (
            name.decode(errors="replace") in SYNC_SETTINGS
            and sign == b"="
            and value in EVERY_REPLICA
        ):
            statement = statement.replace(index + 2, index + 3, b" 1")
    return statement
