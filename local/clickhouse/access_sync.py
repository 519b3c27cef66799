"""Persists users created by SQL: changes in the engine go to the store, and others' changes in the
store come to the engine.

The server program does this inside its access storages, which the embedded engine lacks. Here a
change reaches the store and the other replicas shortly after the statement ends.
"""

from __future__ import annotations

import re
import threading
import uuid
from collections.abc import Callable

from clickhouse_byoc.local.clickhouse.access_entities import AccessEntities
from clickhouse_byoc.local.clickhouse.access_store import AccessStore
from clickhouse_byoc.local.clickhouse.library import Library
from clickhouse_byoc.local.clickhouse.password_files import PasswordFiles, with_hashes
from clickhouse_byoc.local.clickhouse.profile_settings import with_settings

SETTLE_S = 0.05
POLL_INTERVAL_S = 2.0
Say = Callable[[str], None]
OpenStore = Callable[[Callable[[], None]], AccessStore]


class AccessSync:
    def __init__(
        self, library: Library, open_store: OpenStore, passwords: PasswordFiles, say: Say
    ) -> None:
        self.passwords = passwords
        self.open_store = open_store
        self.say = say
        self.changed = threading.Event()
        self.entities = AccessEntities(library, self.changed.set)
        self.ended = threading.Event()
        self.configured: set[uuid.UUID] = set()
        self.here: dict[uuid.UUID, str] = {}
        self.there: dict[uuid.UUID, str] = {}
        self.thread = threading.Thread(target=self.run, name="access", daemon=True)
        self.store: AccessStore | None = None
        self.problem = ""

    def start(self, stopping: threading.Event) -> None:
        """Call this when the engine holds only the entities of users.xml. It returns once the
        store's entities are loaded; the real server does not serve without them either."""
        self.configured = set(self.entities.ids())
        self.attempt()
        while self.store is None and not stopping.wait(SETTLE_S):
            self.attempt()
        self.thread.start()

    def stop(self) -> None:
        """Stops after pushing the last changes to the store."""
        self.ended.set()
        self.changed.set()
        if self.thread.ident:
            self.thread.join()
        self.close_store()

    def close_store(self) -> None:
        store, self.store = self.store, None
        if store:
            store.close()

    def run(self) -> None:
        while not self.ended.is_set():
            self.changed.wait(POLL_INTERVAL_S)
            self.changed.clear()
            self.ended.wait(SETTLE_S)
            self.attempt()

    def attempt(self) -> None:
        """Synchronizes once. An unreachable store is retried next time, in a new session."""
        problem = ""
        try:
            self.follow_passwords()
            if self.store is None:
                self.store = self.open_store(self.changed.set)
            self.push(self.store)
            self.pull(self.store)
        except Exception as failure:
            problem = f"users made by SQL are not kept at the moment: {failure!r}"
            self.close_store()
        if problem and problem != self.problem:
            self.say(problem)
        self.problem = problem

    def follow_passwords(self) -> None:
        before = self.passwords.settings
        changes = self.passwords.changes()
        for identity in self.configured if changes else ():
            text = self.entities.text(identity) or ""
            if (changed := with_settings(text, before, self.passwords.settings)) != text:
                self.entities.put(identity, changed)
            for name, hashes in changes.items():
                if re.match(rf"ATTACH USER `?{re.escape(name)}`? ", text):
                    self.entities.put(identity, with_hashes(text, hashes))

    def push(self, store: AccessStore) -> None:
        now = current(self.entities, self.configured)
        if now != self.here:
            self.entities.notify()
        edited = {known for known in self.here if known in now and now[known] != self.here[known]}
        if edited:  # dropping a user edits its policies, which another replica may have dropped
            edited &= store.load().keys()
        for identity in now.keys() - self.here.keys() | edited:
            store.put(identity, now[identity])
            self.here[identity] = self.there[identity] = now[identity]
        for identity in self.here.keys() - now.keys():
            store.remove(identity)
            self.here.pop(identity)
            self.there.pop(identity, None)

    def pull(self, store: AccessStore) -> None:
        stored = store.load()
        for identity, text in stored.items():
            if self.there.get(identity) != text:
                self.entities.put(identity, text)
                self.here[identity] = self.entities.text(identity) or text
        for identity in self.there.keys() - stored.keys():
            self.entities.remove(identity)
            self.here.pop(identity, None)
        self.there = stored


def current(entities: AccessEntities, configured: set[uuid.UUID]) -> dict[uuid.UUID, str]:
    texts = {identity: entities.text(identity) for identity in entities.ids()}
    return {
        identity: text
        for identity, text in texts.items()
        if text is not None and identity not in configured
    }
