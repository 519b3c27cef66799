"""Rewrites database statements to run on all replicas of a warehouse.

A plain `CREATE DATABASE` creates the database only on the replica that answers.
"""

from __future__ import annotations

from itertools import islice

from control.operations.sql.lexer import Token, TokenKind, tokens

EVERYWHERE = b" ON CLUSTER 'all_groups.default'"
REPLICATED = b" ENGINE = Replicated"
OPENINGS = (
    (b"CREATE", b"DATABASE", b"IF", b"NOT", b"EXISTS"),
    (b"CREATE", b"DATABASE"),
    (b"DROP", b"DATABASE", b"IF", b"EXISTS"),
    (b"DROP", b"DATABASE"),
)
SAYS_WHERE = {b"ON", b"UUID"}


def everywhere(statement: bytes) -> bytes:
    """Leaves statements unchanged that specify a cluster, another engine or a path in Keeper."""
    left = (each for each in tokens(statement) if each.kind is not TokenKind.BLANK)
    words = list(islice(left, 2))  # do not read the rows of an INSERT
    if not any(starts(words, each[:2]) for each in OPENINGS):
        return statement
    words += left
    opening = next((each for each in OPENINGS if starts(words, each)), None)
    if opening is None or len(words) <= len(opening):
        return statement
    name, rest = words[len(opening)], words[len(opening) + 1 :]
    if name.text == b"{":  # a query parameter, such as {name:Identifier}
        name = next((each for each in rest if each.text == b"}"), name)
    said = {each.word for each in rest}
    if said & SAYS_WHERE or (b"ENGINE" in said and not is_plainly_replicated(rest)):
        return statement
    more = EVERYWHERE + (REPLICATED if opening[0] == b"CREATE" and b"ENGINE" not in said else b"")
    return statement[: name.end] + more + statement[name.end :]


def is_plainly_replicated(clauses: list[Token]) -> bool:
    texts = {each.text for each in clauses}
    return b"Replicated" in texts and b"(" not in texts


def starts(words: list[Token], opening: tuple[bytes, ...]) -> bool:
    return tuple(each.word for each in words[: len(opening)]) == opening
