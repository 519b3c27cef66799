"""Cached objects of one kind in one namespace, as last received or written."""

import threading
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import APP_LABEL, SERVICE_LABEL, WAREHOUSE_LABEL

Term = tuple[str, str]
"""Name and value of a label or a field."""
MAX_TOMBSTONES = 10_000
INDEXED_LABELS = (WAREHOUSE_LABEL, SERVICE_LABEL, APP_LABEL)


@dataclass(frozen=True, kw_only=True)
class Change:
    kind: str
    event: str
    """ADDED, MODIFIED or DELETED."""
    document: Document


@dataclass
class ObjectStore:
    """The store never returns to an older state: the result of a write counts until a newer event
    arrives.

    The API server numbers all changes of a kind in one sequence, so versions can be compared.
    """

    kind: str
    keep: Callable[[Document], Document]
    """Reduces a document to the fields to cache."""
    terms: Callable[[Document], Iterable[Term]] = lambda document: ()
    """Fields by which `look_up` finds a document."""
    documents: dict[str, Document] = field(default_factory=dict)
    names_by_term: dict[Term, dict[str, None]] = field(default_factory=dict)
    gone: dict[str, None] = field(default_factory=dict)
    """UIDs of deleted objects, so that late events and responses do not restore them."""
    newest: int = 0
    """The highest version seen so far."""
    lock: threading.RLock = field(default_factory=threading.RLock)

    def get(self, name: str) -> Document | None:
        return self.documents.get(name)

    def select(self, labels: Mapping[str, str]) -> list[Document]:
        with self.lock:
            sets = [
                self.names_by_term.get(label, {}) for label in labels.items() if is_indexed(label)
            ]
            names = sorted(min(sets, key=len) if sets else self.documents)
            found = [self.documents[name] for name in names]
        return [document for document in found if labels.items() <= labels_of(document).items()]

    def look_up(self, term: Term) -> list[Document]:
        with self.lock:
            return [self.documents[name] for name in sorted(self.names_by_term.get(term, ()))]

    def record_write(self, document: Document) -> Change | None:
        """Store the API server's response to one of our writes."""
        with self.lock:
            return self.put_if_new(document, "MODIFIED")

    def record_deletion(self, name: str) -> Change | None:
        """We deleted the object, so earlier events must not restore it."""
        with self.lock:
            document = self.drop(name)
            if document is None:
                return None
            self.mark_deleted(uid_of(document))
            return Change(kind=self.kind, event="DELETED", document=document)

    def apply_event(self, event: str, document: Document) -> Change | None:
        """Apply an event; None if it is an echo of a write, or older."""
        with self.lock:
            uid, name = uid_of(document), document["metadata"]["name"]
            if event != "DELETED":
                return self.put_if_new(document, event)
            self.mark_deleted(uid)
            current = self.documents.get(name)
            if current is None or uid_of(current) != uid:
                return None
            self.drop(name)
            return Change(kind=self.kind, event=event, document=self.keep(document))

    def replace(self, documents: Iterable[Document], version: int) -> list[Change]:
        """Apply a list as of `version`, already reduced. Later writes are kept."""
        with self.lock:
            self.newest = max(self.newest, version)
            listed = {document["metadata"]["name"]: document for document in documents}
            changes = [self.put(document, "ADDED") for document in listed.values()]
            missing = [
                document
                for name, document in self.documents.items()
                if name not in listed and version_of(document) <= version
            ]
            for document in missing:
                self.drop(document["metadata"]["name"])
                changes.append(Change(kind=self.kind, event="DELETED", document=document))
        return [change for change in changes if change is not None]

    def distrust(self) -> None:
        """Versions start over, as after restoring etcd, so the next list is accepted."""
        with self.lock:
            self.newest = 0
            self.gone.clear()
            for document in self.documents.values():
                document["metadata"]["resourceVersion"] = "0"

    def put_if_new(self, document: Document, event: str) -> Change | None:
        """Reducing a document takes time, and most that are read again have not changed."""
        current = self.documents.get(document["metadata"]["name"])
        if current is not None and version_of(document) <= version_of(current):
            return None
        return self.put(self.keep(document), event)

    def put(self, document: Document, event: str) -> Change | None:
        name = document["metadata"]["name"]
        self.newest = max(self.newest, version_of(document))
        if uid_of(document) in self.gone:
            return None
        current = self.documents.get(name)
        if current is not None:
            if version_of(document) <= version_of(current):
                return None
            self.drop(name)
        self.documents[name] = document
        for term in self.indexed_terms(document):
            self.names_by_term.setdefault(term, {})[name] = None
        return Change(kind=self.kind, event=event, document=document)

    def mark_deleted(self, uid: str) -> None:
        self.gone[uid] = None
        if len(self.gone) > MAX_TOMBSTONES:
            del self.gone[next(iter(self.gone))]

    def drop(self, name: str) -> Document | None:
        document = self.documents.pop(name, None)
        for term in self.indexed_terms(document) if document else ():
            names = self.names_by_term[term]
            del names[name]
            if not names:
                del self.names_by_term[term]
        return document

    def indexed_terms(self, document: Document) -> set[Term]:
        return {*filter(is_indexed, labels_of(document).items()), *self.terms(document)}


def is_indexed(label: Term) -> bool:
    return label[0] in INDEXED_LABELS


def labels_of(document: Document) -> Mapping[str, str]:
    return document["metadata"].get("labels") or {}


def uid_of(document: Document) -> str:
    return str(document["metadata"]["uid"])


def version_of(document: Document) -> int:
    return int(document["metadata"]["resourceVersion"])
