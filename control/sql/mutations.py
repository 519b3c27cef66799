"""Recognizes mutations, and the names by which they may read other tables."""

from __future__ import annotations

from control.sql.lexer import TokenKind
from control.sql.statement import Statement, unquoted

NOT_A_TABLE = (b"(", b"[", b"PARTITION")


def is_mutation(statement: Statement) -> bool:
    """`DELETE FROM`, or `ALTER TABLE` with `UPDATE` or `DELETE`."""
    if statement.has_words(0, b"DELETE"):
        return True
    words = {statement.tokens[index].word for index in statement.outermost()}
    changes_rows = b"WHERE" in words and not words.isdisjoint((b"UPDATE", b"DELETE"))
    return statement.has_words(0, b"ALTER", b"TABLE") and changes_rows


def reads_tables(statement: Statement) -> bool:
    """With a subquery, or with `IN table`."""
    for index, token in enumerate(statement.tokens):
        following = statement.text_at(index + 1).upper()
        if token.word == b"SELECT" or (token.word == b"IN" and following not in NOT_A_TABLE):
            return True
    return False


def names_in(statement: Statement) -> set[bytes]:
    """Everything that may be the name of a table or a database. Strings count too, because table
    functions and engines take names as strings, also in the form 'database.table'."""
    found = set()
    for token in statement.tokens:
        if token.kind is not TokenKind.MARK:
            name = unquoted(token.text)
            found |= {name, *name.split(b".")}
    return found
