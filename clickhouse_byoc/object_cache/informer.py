"""Keeps one object store up to date with a list followed by a watch."""

import json
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

import httpx2
import structlog

from clickhouse_byoc.common.kubeconfig.paging import list_pages
from clickhouse_byoc.common.lines import stream_lines
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.object_cache.object_store import Change, ObjectStore

ChangeListener = Callable[[Change], None]
Url = str

PAGE_SIZE = 100
"""All kinds are listed at once, and the process keeps the memory of their pages."""
WATCH_TIMEOUT = timedelta(minutes=2)
READ_TIMEOUT = timedelta(seconds=150)
"""The server ends a watch before this, so the connection is dead. Bookmarks would not show that:
with some versions of etcd, a kind that does not change gets none."""
LIST_TIMEOUT = timedelta(seconds=60)
"""The timeout is per page. A busy API server responds late, and retrying does not speed it up."""
RELIST_INTERVAL = timedelta(hours=1)
"""A new list between two watches corrects changes that were missed for an unknown reason."""
MIN_RETRY_DELAY, MAX_RETRY_DELAY = timedelta(milliseconds=200), timedelta(seconds=10)
MIN_HEALTHY_WATCH_S = 5.0
"""A watch that lasted longer without events is not a failure: the kind just does not change."""
MAX_TRIES_PER_VERSION = 3
"""After a restore, the API server may not know our version yet, and only returns a generic
error."""
GONE = 410

log = structlog.get_logger("controller")


class TooOldError(Exception):
    """The API server no longer has the changes since our version, so everything must be listed
    again."""


class WatchError(Exception):
    """The API server ended a watch with an error."""


@dataclass(frozen=True, kw_only=True)
class Scope:
    """Objects to watch: a kind in a namespace, filtered by label or name."""

    kind: str
    namespace: str
    labels: str = ""
    name: str = ""

    @property
    def selectors(self) -> dict[str, str]:
        asked = {"labelSelector": self.labels}
        asked["fieldSelector"] = f"metadata.name={self.name}" if self.name else ""
        return {name: value for name, value in asked.items() if value}


class Informer:
    def __init__(
        self,
        scope: Scope,
        store: ObjectStore,
        http: httpx2.Client,
        url: Url,
        tell: ChangeListener,
        seconds: Callable[[], float] = time.monotonic,
    ) -> None:
        self.scope = scope
        self.store = store
        self.http = http
        self.url = url
        self.tell = tell
        self.seconds = seconds
        self.version: str | None = None
        self.listed_at_s = self.heard_at_s = seconds()
        self.lists = self.breaks = self.in_vain = 0
        self.synced = threading.Event()
        self.stopping = threading.Event()
        self.stream: httpx2.Response | None = None
        self.thread = threading.Thread(
            target=self.run, name=f"watch {scope.kind} {scope.namespace}", daemon=True
        )

    def start(self) -> None:
        self.thread.start()

    def stop(self) -> None:
        self.stopping.set()
        if self.stream is not None:
            hang_up(self.stream)

    @property
    def silent_for(self) -> timedelta:
        return timedelta(seconds=self.seconds() - self.heard_at_s)

    def run(self) -> None:
        while not self.stopping.is_set():
            before, begun_s = self.version, self.seconds()
            in_order = self.try_once() and self.seconds() - begun_s > MIN_HEALTHY_WATCH_S
            heard = self.version not in (None, before)
            self.in_vain = 0 if heard or in_order else self.in_vain + 1
            self.stopping.wait(pause_after(self.in_vain).total_seconds())

    def try_once(self) -> bool:
        """List if necessary, then watch until that ends. Returns whether the server ended it
        normally."""
        try:
            with translate_gone():
                if self.version is None or self.is_old:
                    self.relist()
                self.watch()
            return True
        except TooOldError:
            self.version = None
        except (httpx2.HTTPError, WatchError, ValueError) as error:
            if self.in_vain >= MAX_TRIES_PER_VERSION:
                self.version = None
            self.record_interruption(error)
        except Exception:
            self.version = None
            if not self.stopping.is_set():
                log.exception("unexpected error in watch", kind=self.scope.kind)
        return False

    @property
    def is_old(self) -> bool:
        return self.seconds() - self.listed_at_s > RELIST_INTERVAL.total_seconds()

    def record_interruption(self, error: Exception) -> None:
        if self.stopping.is_set():
            return
        self.breaks += 1
        about = {"kind": self.scope.kind, "namespace": self.scope.namespace}
        log.warning("watch interrupted", **about, error=str(error) or type(error).__name__)

    def relist(self) -> None:
        newest = self.store.newest
        documents, version = self.list_all()
        if int(version) < newest:  # a list is never older than the events before it
            log.warning(
                "the API server was restored to an older state",
                kind=self.scope.kind,
                version=version,
            )
            self.store.distrust()
        for change in self.store.replace(documents, int(version)):
            self.tell(change)
        self.version = version
        self.lists += 1
        self.listed_at_s = self.heard_at_s = self.seconds()
        self.synced.set()

    def list_all(self) -> tuple[list[Document], str]:
        documents: list[Document] = []
        timeout_s = LIST_TIMEOUT.total_seconds()
        for page in list_pages(
            self.http, self.url, self.scope.selectors, size=PAGE_SIZE, timeout_s=timeout_s
        ):
            kind = page["kind"].removesuffix("List")
            documents += [
                self.store.keep({"apiVersion": page["apiVersion"], "kind": kind, **item})
                for item in page["items"]
            ]
        return documents, page["metadata"]["resourceVersion"]

    def watch(self) -> None:
        """Returns when the server ends the watch, which it normally does after a while."""
        with self.open_stream() as lines:
            for line in lines:
                if self.stopping.is_set():
                    return
                if line:
                    self.handle_event(json.loads(line))
                    self.heard_at_s = self.seconds()
            self.heard_at_s = self.seconds()

    @contextmanager
    def open_stream(self) -> Iterator[Iterator[str]]:
        asked = {
            "watch": "true",
            "allowWatchBookmarks": "true",
            "resourceVersion": self.version or "",
            "timeoutSeconds": str(int(WATCH_TIMEOUT.total_seconds())),
            **self.scope.selectors,
        }
        timeout = httpx2.Timeout(10, read=READ_TIMEOUT.total_seconds())
        with self.http.stream("GET", self.url, params=asked, timeout=timeout) as response:
            response.raise_for_status()
            self.stream = response
            self.heard_at_s = self.seconds()
            try:
                # `stop` may have found no stream to hang up.
                yield iter(()) if self.stopping.is_set() else stream_lines(response.iter_text())
            finally:
                self.stream = None

    def handle_event(self, news: dict[str, Any]) -> None:
        event, document = news["type"], news["object"]
        if event == "ERROR":
            if document.get("code") == GONE:
                raise TooOldError
            raise WatchError(document.get("message") or "the watch failed")
        if event != "BOOKMARK":
            change = self.store.apply_event(event, document)
            if change is not None:
                self.tell(change)
        self.version = document["metadata"]["resourceVersion"]


@contextmanager
def translate_gone() -> Iterator[None]:
    try:
        yield
    except httpx2.HTTPStatusError as error:
        if error.response.status_code == GONE:
            raise TooOldError from error
        raise


def pause_after(failures: int) -> timedelta:
    doubled: timedelta = MIN_RETRY_DELAY * 2 ** min(failures, 10)
    return min(doubled, MAX_RETRY_DELAY)


def hang_up(response: httpx2.Response) -> None:
    """Wakes a thread that is waiting for the next line."""
    stream = response.extensions.get("network_stream")
    connection = stream.get_extra_info("socket") if stream else None
    if connection is not None:
        with suppress(OSError):
            socket.socket.shutdown(connection, socket.SHUT_RDWR)  # not the TLS method, which waits
