"""Recognizes mutations, and the names by which they may read other tables."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from clickhouse_byoc.sql.lexer import TokenKind
from clickhouse_byoc.sql.limits import check_size
from clickhouse_byoc.sql.statement import Edit, Statement, unquote

SYNC_SETTINGS = ("alter_sync", "mutations_sync", "lightweight_deletes_sync")
EVERY_REPLICA = (b"2", b"3")
"""With these values, a statement fails while a replica sleeps, and waits for a joining one."""
LOOKUPS = (b"DICTGET", b"DICTHAS", b"DICTISIN", b"JOINGET")
NOT_A_TABLE = (b"PARTITION", b"NULL", b"TRUE", b"FALSE", b"TUPLE", b"ARRAY")
MAX_NAME_BYTES = 255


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


def attaches_parts(statement: Statement) -> bool:
    """Checks whether the statement only attaches single parts."""
    starts = [command.start for command in commands_of(statement)]
    return bool(starts) and all(statement.has_words(start, b"ATTACH", b"PART") for start in starts)


def detaches(statement: Statement) -> bool:
    starts = (command.start for command in commands_of(statement))
    return any(statement.has_words(start, b"DETACH", b"PARTITION") for start in starts)


def reads_tables(statement: Statement) -> bool:
    """Checks whether the statement has a subquery or `IN table`."""
    for index, token in enumerate(statement.tokens):
        if token.word == b"SELECT" or (token.word == b"IN" and is_table(statement, index + 1)):
            return True
    return False


def is_table(statement: Statement, index: int) -> bool:
    """Checks whether the operand of IN that starts here may be a table, also in parentheses."""
    while statement.text_at(index) == b"(":
        index += 1
    text = statement.text_at(index)
    if text == b"{":
        return statement.has_words(index + 3, b"IDENTIFIER")
    is_name = text[:1].isalpha() or text[:1] in (b"_", b"`", b'"')
    in_list = statement.text_at(index - 1) == b"(" and statement.text_at(index + 1) in (b",", b"(")
    return is_name and not in_list and text.upper() not in NOT_A_TABLE


def reads_dictionaries(statement: Statement) -> bool:
    """Dictionaries may differ between replicas, because each has loaded them at another time."""
    return any(each.word.startswith(LOOKUPS) for each in statement.tokens)


def uses_local_parts(statement: Statement) -> bool:
    """Checks whether the server looks only at the parts that one replica has: it copies or moves
    them to another table, detaches them unless an update is pending, or drops a table if there are
    none."""
    has = statement.find
    if statement.has_words(0, b"ALTER", b"TABLE"):
        copies = has(b"ATTACH", b"PARTITION") or has(b"REPLACE", b"PARTITION")
        return bool((copies and has(b"FROM")) or has(b"TO", b"TABLE") or detaches(statement))
    return bool(has(b"IF", b"EMPTY"))


def names_in(statement: Statement, first: int = 0) -> set[bytes]:
    """Everything that may be the name of a table or a database. Strings count too, because table
    functions and engines take names as strings, also in the form 'database.table'."""
    found = set()
    for token in statement.tokens[first:]:
        is_name = token.kind in (TokenKind.WORD, TokenKind.QUOTED) and not token.text.isdigit()
        if is_name and len(token.text) < 4 * MAX_NAME_BYTES:
            name = unquote(token.text)
            found |= {name, *name.split(b".", 1)}
    return found


def with_condition(statement: Statement, condition: bytes) -> bytes:
    """Each `WHERE x` of the mutation becomes `WHERE condition AND (x)`."""
    edits: list[Edit] = []
    start, end = 0, len(statement.tokens)
    for index in (*statement.outermost(), end):
        if start and (index == end or (index > start and ends_clause(statement, index))):
            edits += [(start, start, b" %s AND (" % condition), (index, index, b")")]
            check_size(len(edits) // 2 * len(condition))
            start = 0
        elif not start and statement.has_words(index, b"WHERE"):
            start = index + 1
    return statement.text_with(edits)


def ends_clause(statement: Statement, index: int) -> bool:
    """`settings` and `format` may also be columns."""
    if (text := statement.text_at(index).upper()) not in (b"FORMAT", b"SETTINGS"):
        return text in (b",", b";")
    if text == b"FORMAT":
        is_last = statement.text_at(index + 2).upper() in (b"", b";", b"SETTINGS")
        return is_last and statement.text_at(index + 1)[:1].isalpha()
    return starts_settings(statement, index)


def starts_settings(statement: Statement, index: int) -> bool:
    assigns = statement.has_words(index, b"SETTINGS") and statement.text_at(index + 2) == b"="
    return assigns and statement.tokens[index + 1].kind is not TokenKind.MARK


def own_settings(statement: Statement) -> Iterator[tuple[str, int]]:
    """Yields each name in the statement's SETTINGS clauses, with the index of its value."""
    in_clause = False
    for index in statement.outermost():
        if statement.tokens[index].word in (b"SETTINGS", b"AS", b"SELECT"):
            in_clause = starts_settings(statement, index)
        elif in_clause and statement.text_at(index) == b"=" and statement.text_at(index + 1):
            yield unquote(statement.text_at(index - 1)).decode(errors="replace"), index + 1


def with_local_sync(statement: Statement) -> Statement:
    """Lowers the values in a SETTINGS clause that would wait for every replica."""
    values = (index for name, index in own_settings(statement) if name in SYNC_SETTINGS)
    high = [index for index in values if unquote(statement.text_at(index)) in EVERY_REPLICA]
    return statement.replace_all([(index, index + 1, b" 1") for index in high])
