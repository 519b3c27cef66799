"""What a statement means to a client without a session, which remembers SET and USE itself."""

from __future__ import annotations

import re
from itertools import islice

from clickhouse_byoc.sql.insert import Parts, goes_to_table
from clickhouse_byoc.sql.statement import Statement, first_word, significant_tokens, unquote

READS = (b"SELECT", b"WITH", b"FROM", b"SHOW", b"DESC", b"DESCRIBE", b"EXISTS", b"EXPLAIN")
PARAMETER = "param_"
ESCAPE = re.compile(rb"\\x([0-9A-Fa-f]{2})|\\(.)|''", re.DOTALL)
ESCAPED = {
    b"0": b"\0", b"a": b"\a", b"b": b"\b", b"f": b"\f", b"n": b"\n", b"r": b"\r", b"t": b"\t",
    b"v": b"\v", b"\\": b"\\", b"'": b"'", b'"': b'"', b"`": b"`", b"/": b"/",
}  # fmt: skip
"""The backslash stays in front of any other character."""


def only_reads(text: bytes) -> bool:
    """Judges by the statement's form only. Privileges are up to the server."""
    words = (each.word for each in significant_tokens(text) if each.text != b"(")
    return next(words, b"") in READS and not goes_to_table(Parts(text, 0))


def used_database(text: bytes) -> str | None:
    """Returns None if the statement is not a valid USE."""
    match list(islice(significant_tokens(text), 4)):
        case [verb, name] if verb.word == b"USE":
            return unquote(name.text).decode()
        case [verb, kind, name] if (verb.word, kind.word) == (b"USE", b"DATABASE"):
            return unquote(name.text).decode()
    return None


def assigned_settings(text: bytes) -> dict[str, str | None] | None:
    """The values of a SET as the HTTP interface takes them, and None for DEFAULT. None for other
    statements, such as SET ROLE."""
    if first_word(text) != b"SET":
        return None
    statement = Statement.parse(text)
    commas = [index for index in statement.outermost() if statement.text_at(index) == b","]
    found: dict[str, str | None] = {}
    for before, end in zip([0, *commas], [*commas, len(statement.tokens)], strict=True):
        if end < before + 4 or statement.text_at(before + 2) != b"=":
            return None
        name = unquote(statement.text_at(before + 1)).decode()
        found[name] = setting_value(name, statement.source(before + 3, end))
    return found


def setting_value(name: str, source: bytes) -> str | None:
    if source.upper() == b"DEFAULT":
        return None
    if not (source.startswith(b"'") and source.endswith(b"'")):
        return source.decode()
    is_parameter = name.startswith(PARAMETER)  # the server resolves the escapes of those

    def resolve(found: re.Match[bytes]) -> bytes:
        if found[0] == b"''":
            return b"'"
        if is_parameter:
            return found[0]
        return bytes([int(found[1], 16)]) if found[1] else ESCAPED.get(found[2], found[0])

    return ESCAPE.sub(resolve, source[1:-1]).decode(errors="replace")
