"""Published operations that are not built yet."""

MISSING: frozenset[str] = frozenset()
