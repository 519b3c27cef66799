"""Searches over many resources that avoid comparing all pairs.

What is searched is read only as far as a search has to go: a value that is unknown during a preview
stops the searches that need it, and no others.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from clickhouse_byoc.policies.pods import Block, selects
from clickhouse_byoc.policies.shapes import at


class Groups[Key, Item]:
    """Items by key."""

    def __init__(self, items: Iterable[Item], key: Callable[[Item], Key]) -> None:
        self._unread = iter(items)
        self._key = key
        self._read: dict[Key, list[Item]] = defaultdict(list)

    def find(self, key: Key) -> Iterator[Item]:
        group = self._read[key]
        place = 0
        while place < len(group) or self._read_into(group):
            yield group[place]
            place += 1

    def _read_into(self, wanted: list[Item]) -> bool:
        """Reads on until this group gains an item."""
        for item in self._unread:
            group = self._read[self._key(item)]
            group.append(item)
            if group is wanted:
                return True
        return False


class Selectors:
    """Label selectors, by the first label that each asks for."""

    def __init__(self, selectors: Iterable[Any]) -> None:
        self._unread = iter(selectors)
        self._read: dict[Any, dict[Any, list[Any]]] = {}

    def any_selects(self, labels: Block) -> bool:
        for key, by_value in self._read.items():
            if any(selects(selector, labels) for selector in by_value.get(labels.get(key), ())):
                return True
        for selector in self._unread:
            key, value = first_label(selector)
            self._read.setdefault(key, {}).setdefault(value, []).append(selector)
            if selects(selector, labels):
                return True
        return False


def first_label(selector: Any) -> tuple[Any, Any]:
    """Returns (None, None) for a selector without labels, which is then tried on every pod."""
    return next(iter((at(selector, "matchLabels") or {}).items()), (None, None))
