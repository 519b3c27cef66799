"""ClickHouse's lexical rules, as far as the end of a statement depends on them.

They follow the server's lexer (src/Parsers/Lexer.cpp): four kinds of comments, of which `/* */`
nests, three kinds of quotes with two escape styles, typographic quotes, and heredocs.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from enum import Enum, auto
from functools import lru_cache
from typing import NamedTuple

WORD = rb"[A-Za-z_][0-9A-Za-z_$]*+|[0-9][0-9A-Za-z_]*+"
TOKEN = re.compile(
    rb"""
      (?P<blank> (?: [ \t\n\r\f\v]
          | \xc2[\x85\xa0] | \xe1\xa0\x8e | \xe2\x80[\x80-\x8d\xa8\xa9\xaf] | \xe2\x81[\x9f\xa0]
          | \xe3\x80\x80 | \xef\xbb\xbf      # Unicode's blanks, a byte order mark among them
          | (?: -- | // | \#[ !] ) [^\n]*+ )++ )
    | (?P<comment> /\* )
    | (?P<quoted> ' (?: [^'\\]++ | \\. | '' )*+ (?: ' | \\?\Z )
          | " (?: [^"\\]++ | \\. | "" )*+ (?: " | \\?\Z )
          | ` (?: [^`\\]++ | \\. | `` )*+ (?: ` | \\?\Z )
          | \xe2\x80\x98 .*? (?: \xe2\x80\x99 | \Z )
          | \xe2\x80\x9c .*? (?: \xe2\x80\x9d | \Z ) )
    | (?P<word> """
    + WORD
    + rb""" | \$(?=[0-9A-Za-z_])[0-9A-Za-z_$]*+ )
    | (?P<mark> . )
    """,
    re.VERBOSE | re.DOTALL,
)
PLAIN = re.compile(
    rb"(?:"
    + WORD
    + rb"""|[ \t\n\r\f\v(),.=*+<>\[\]{}:?%^|@!&~]++|-(?!-)|/(?![/*])|'(?:[^'\\]++|\\.|'')*+')++""",
    re.DOTALL,
)
"""Text without a semicolon that can be skipped in one match."""
HEREDOC_TAG = re.compile(rb"(?=(\$[0-9A-Za-z_]*+\$))")
COMMENT_EDGE = re.compile(rb"/\*|\*/")
SEMICOLON = b";"


class TokenKind(Enum):
    BLANK = auto()
    """White space and comments."""
    QUOTED = auto()
    WORD = auto()
    MARK = auto()
    LIST = auto()
    """A long list of literals, which a parsed statement keeps as one token."""


KINDS = {
    "blank": TokenKind.BLANK,
    "quoted": TokenKind.QUOTED,
    "word": TokenKind.WORD,
    "mark": TokenKind.MARK,
}


class Token(NamedTuple):
    kind: TokenKind
    text: bytes
    end: int

    @property
    def word(self) -> bytes:
        """Returns a word in upper case, for comparison with keywords; empty for other tokens."""
        return self.text.upper() if self.kind is TokenKind.WORD else b""


def tokens(script: bytes, start: int = 0) -> Iterator[Token]:
    """Joined, the tokens are the script from `start` on. An unclosed one extends to the end."""
    while found := TOKEN.match(script, start):
        group = found.lastgroup or ""
        if group == "comment":
            token = comment(script, start)
        elif script[start] == ord("$") and (end := end_of_heredoc(script, start)):
            token = Token(TokenKind.QUOTED, script[start:end], end)
        else:
            token = Token(KINDS[group], found.group(), found.end())
        yield token
        start = token.end


def end_of_heredoc(script: bytes, start: int) -> int:
    """Returns 0 if no heredoc starts here. The server reads an unclosed tag as a word."""
    tag = HEREDOC_TAG.match(script, start)
    if tag is None or last_tags(script)[tag[1]] < tag.end(1):
        return 0
    return script.index(tag[1], tag.end(1)) + len(tag[1])


@lru_cache(maxsize=1)
def last_tags(script: bytes) -> dict[bytes, int]:
    """Maps each tag to its last position. A search for each would take quadratic time."""
    return {found[1]: found.start() for found in HEREDOC_TAG.finditer(script)}


def comment(script: bytes, start: int) -> Token:
    """An unclosed comment is not treated as a comment, so that the server rejects it."""
    depth = 0
    for edge in COMMENT_EDGE.finditer(script, start):
        depth += 1 if edge.group() == b"/*" else -1
        if not depth:
            return Token(TokenKind.BLANK, script[start : edge.end()], edge.end())
    return Token(TokenKind.QUOTED, script[start:], len(script))


def semicolon(script: bytes, start: int) -> int:
    """The position of the next statement's end, or the end of the script."""
    while start < len(script):
        if plain := PLAIN.match(script, start):
            start = plain.end()
        token = next(tokens(script, start), None)
        if token is None or token.text == SEMICOLON:
            break
        start = token.end
    return start
