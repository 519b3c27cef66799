"""Cache of parsed documents, valid while the document is the same object."""

from collections.abc import Callable

from clickhouse_byoc.contract.documents import Document

MAX_CACHE_ENTRIES = 20_000


class ParsedObjects[T]:
    """Caches parsed objects, because most passes read objects that have not changed. Documents are
    compared by identity: the cluster cache returns the same one until it changes."""

    def __init__(self, understand: Callable[[Document], T]) -> None:
        self.understand = understand
        self.known: dict[str, tuple[Document, T]] = {}

    def __call__(self, document: Document) -> T:
        uid = document["metadata"]["uid"]
        known = self.known.get(uid)
        if known is not None and known[0] is document:
            return known[1]
        if len(self.known) >= MAX_CACHE_ENTRIES:
            self.known.clear()
        made = self.understand(document)
        self.known[uid] = (document, made)
        return made
