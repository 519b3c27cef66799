"""Replaces engines of the MergeTree family with their replicated forms.

A statement is first sent as typed. Only the server knows whether its database is shared, and it
refuses before it creates anything.
"""

from __future__ import annotations

from control.operations.sql.lexer import TokenKind, tokens

NEEDS_REPLICATION = "Only tables with a Replicated engine"
"""Part of the server's refusal."""
FAMILY = frozenset(
    f"{kind}MergeTree".encode()
    for kind in (
        "", "Aggregating", "Coalescing", "Collapsing", "Graphite", "Replacing", "Summing",
        "VersionedCollapsing",
    )
)  # fmt: skip
DEPTH = {b"(": 1, b")": -1}


def with_replicated_engine(statement: bytes) -> bytes | None:
    """None unless it creates a table or a view with an engine of the family."""
    words = (each for each in tokens(statement) if each.kind is not TokenKind.BLANK)
    previous, depth = next(words, None), 0
    if previous is None or previous.word not in (b"CREATE", b"REPLACE"):
        return None
    for token in words:
        depth += DEPTH.get(token.text, 0)
        if depth or token.text == b"=":
            continue
        if token.word == b"SELECT":
            break
        if previous.word == b"ENGINE" and token.text in FAMILY:
            start = token.end - len(token.text)
            return statement[:start] + b"Replicated" + statement[start:]
        previous = token
    return None
