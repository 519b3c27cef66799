"""Cache for pure functions that render configuration, which would be half of a routine pass."""

from collections.abc import Callable

from clickhouse_byoc.controller.kubernetes.parsed_objects import MAX_CACHE_ENTRIES


class LastResults[**P, T]:
    """Keeps one result for each object, while the arguments are equal. Callers must not modify
    it."""

    def __init__(self, function: Callable[P, T]) -> None:
        self.function = function
        self.known: dict[str, tuple[object, T]] = {}

    def of(self, uid: str, /, *args: P.args, **kwargs: P.kwargs) -> T:
        known = self.known.get(uid)
        if known is not None and known[0] == (args, kwargs):
            return known[1]
        if len(self.known) >= MAX_CACHE_ENTRIES:
            self.known.clear()
        result = self.function(*args, **kwargs)
        self.known[uid] = ((args, kwargs), result)
        return result
