"""Splits the answers of servers into lines.

`str.splitlines` and httpx2's `iter_lines` also split at characters such as U+0085, which JSON and
TabSeparated do not escape.
"""

from collections.abc import Iterable, Iterator


def split_lines(text: str) -> list[str]:
    return list(stream_lines([text]))


def stream_lines(chunks: Iterable[str]) -> Iterator[str]:
    begun: list[str] = []
    for chunk in chunks:
        *ended, rest = chunk.split("\n")
        for end in ended:
            yield "".join([*begun, end])
            begun.clear()
        begun.append(rest)
    if last := "".join(begun):
        yield last
