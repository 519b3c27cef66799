"""Reads and writes nodes of Keeper with kazoo. SQL can only read them."""

import logging
import threading
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, NoReturn

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException, NodeExistsError, NoNodeError, RolledBackError
from kazoo.handlers.threading import KazooTimeoutError, SequentialThreadingHandler
from kazoo.retry import KazooRetry, RetryFailedError
from kazoo.security import ACL, ANYONE_ID_UNSAFE, OPEN_ACL_UNSAFE, Permissions, make_digest_acl

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.ports import KEEPER_PORT

TIMEOUT = timedelta(seconds=10)
MAX_PIPELINED_REQUESTS = 100
IDENTITY = ("byoc", "controller")
"""It is no secret. It only tells the controller's requests from those of the servers."""

logging.getLogger("kazoo").setLevel(logging.CRITICAL)  # each failure becomes a KeeperError


class KeeperError(ClusterError):
    """Keeper did not respond, or rejected a request."""


@dataclass(frozen=True, kw_only=True)
class Znode:
    data: bytes
    version: int
    children: int


@dataclass(frozen=True)
class KeeperSession:
    client: Any
    timeout: timedelta

    def get(self, path: str) -> Znode | None:
        return self.get_all([path])[0]

    def get_all(self, paths: Sequence[str]) -> list[Znode | None]:
        found: list[Znode | None] = []
        for start in range(0, len(paths), MAX_PIPELINED_REQUESTS):
            batch = paths[start : start + MAX_PIPELINED_REQUESTS]
            for path, request in [(path, self.client.get_async(path)) for path in batch]:
                answer = self.wait(request, path, NoNodeError)
                found.append(znode_from(*answer) if answer else None)
        return found

    def children(self, path: str) -> list[str]:
        """Returns an empty list if the node does not exist."""
        return sorted(self.wait(self.client.get_children_async(path), path, NoNodeError) or ())

    def put(self, path: str, data: bytes) -> None:
        """Creates the node and its parents, or replaces its data."""
        if not self.create(path, data):
            self.set(path, data)

    def set(self, path: str, data: bytes, *, times: int = 1) -> None:
        """Each of the `times` writes raises the version of the node."""
        for request in [self.client.set_async(path, data) for _ in range(times)]:
            self.wait(request, path)

    def create(self, path: str, data: bytes) -> bool:
        """Creates the node and its parents; False if it exists."""
        request = self.client.create_async(path, data, makepath=True)
        return self.wait(request, path, NodeExistsError) is not None

    def create_all(self, nodes: Mapping[str, bytes]) -> None:
        """The nodes must not exist yet, but their parents must."""
        paths = list(nodes)
        for start in range(0, len(paths), MAX_PIPELINED_REQUESTS):
            batch = paths[start : start + MAX_PIPELINED_REQUESTS]
            self.commit(create={path: nodes[path] for path in batch}, replace={})

    def commit(
        self,
        *,
        create: Mapping[str, bytes],
        replace: Mapping[str, bytes],
        delete: Sequence[str] = (),
    ) -> None:
        """Applies all changes in one transaction."""
        transaction, paths = self.client.transaction(), [*create, *replace, *delete]
        for node in create.items():
            transaction.create(*node)
        for node in replace.items():
            transaction.set_data(*node)
        for path in delete:
            transaction.delete(path)
        results = self.wait(transaction.commit_async(), paths[0])
        if failed := [each for each in results if isinstance(each, Exception)]:
            cause = next((each for each in failed if not isinstance(each, RolledBackError)), None)
            raise KeeperError(
                f"Keeper rejected the transaction that begins with {paths[0]}: {cause!r}"
            )

    def append(self, queue: str, version: int, prefix: str, data: bytes) -> bool:
        """Adds a sequential child; False if the node `queue` no longer has this version."""
        transaction = self.client.transaction()
        transaction.check(queue, version)
        transaction.create(f"{queue}/{prefix}", data, sequence=True)
        results = self.wait(transaction.commit_async(), queue)
        return not any(isinstance(each, Exception) for each in results)

    def commit_if_unchanged(
        self, *, create: str, touch: Mapping[str, Znode], delete: Mapping[str, Znode]
    ) -> bool:
        """Raises the versions of some nodes, and deletes others, in one transaction with a new node
        that servers may be forbidden to create. Returns False if a node has changed."""
        self.wait(self.client.add_auth_async("digest", ":".join(IDENTITY)), create)
        transaction = self.client.transaction()
        transaction.create(create)
        for path, node in touch.items():
            transaction.set_data(path, node.data, node.version)
        for path, node in delete.items():
            transaction.delete(path, node.version)
        results = self.wait(transaction.commit_async(), create)
        return not any(isinstance(each, Exception) for each in results)

    def permit(self, permissions: Mapping[str, int]) -> None:
        """Sets what servers may do with each node. It skips nodes that do not exist."""
        paths = list(permissions)
        for start in range(0, len(paths), MAX_PIPELINED_REQUESTS):
            batch = paths[start : start + MAX_PIPELINED_REQUESTS]
            for path, request in [(path, self.client.get_acls_async(path)) for path in batch]:
                wanted = [ACL(permissions[path], ANYONE_ID_UNSAFE)]
                if permissions[path] != Permissions.ALL:
                    wanted.append(make_digest_acl(*IDENTITY, all=True))
                answer = self.wait(request, path, NoNodeError)
                # ClickHouse Keeper stores no list for a node that is open to all.
                if answer and (answer[0] or OPEN_ACL_UNSAFE) != wanted:
                    self.wait(self.client.set_acls_async(path, wanted), path, NoNodeError)

    def delete_children(self, path: str) -> None:
        for name in self.children(path):
            self.delete_tree(f"{path}/{name}")

    def delete_tree(self, path: str) -> None:
        self.delete_children(path)
        self.wait(self.client.delete_async(path), path, NoNodeError)

    def read_trees(self, roots: Sequence[str]) -> dict[str, bytes]:
        """The data of these nodes and all below them, by path."""
        found: dict[str, bytes] = {}
        paths = list(roots)
        while paths:
            nodes = zip(paths, self.get_all(paths), strict=True)
            level = {path: node for path, node in nodes if node is not None}
            found |= {path: node.data for path, node in level.items()}
            parents = [path for path, node in level.items() if node.children]
            paths = [f"{path}/{name}" for path in parents for name in self.children(path)]
        return found

    def wait(self, request: Any, path: str, *tolerated: type[Exception]) -> Any:
        """Returns the answer to a request, or None for a tolerated error."""
        try:
            return request.get(timeout=self.timeout.total_seconds())
        except tolerated:
            return None
        except KazooTimeoutError as error:
            raise KeeperError(f"a request to Keeper for {path} timed out") from error
        except KazooException as error:
            raise KeeperError(f"a request to Keeper for {path} failed: {error!r}") from error


def client_for_one_attempt(host: str, settled: threading.Event) -> Any:
    """Returns a client that never connects again. A step then fails with its connection, and does
    not go on in an ensemble that has been replaced meanwhile.

    `settled` is set when the attempt has succeeded or failed.
    """

    def give_up(_: float) -> NoReturn:
        settled.set()
        raise RetryFailedError

    handler = SequentialThreadingHandler()
    handler.sleep_func = give_up  # kazoo sleeps before each further attempt
    retry = KazooRetry(max_tries=-1, sleep_func=give_up)
    client = KazooClient(host, 3 * TIMEOUT.total_seconds(), handler=handler, connection_retry=retry)
    client.add_listener(lambda _: settled.set())
    return client


@contextmanager
def keeper_session(
    address: str, timeout: timedelta = TIMEOUT, *, port: int = KEEPER_PORT
) -> Iterator[KeeperSession]:
    """When the session starts, its member knows all that the leader had committed."""
    settled, host = threading.Event(), f"[{address}]" if ":" in address else address
    client = client_for_one_attempt(f"{host}:{port}", settled)
    client.start_async()
    try:
        if not settled.wait(timeout.total_seconds()):
            raise KeeperError(f"Keeper at {address} does not respond: timed out")
        if not client.connected:
            raise KeeperError(f"Keeper at {address} does not respond: no session was opened")
        session = KeeperSession(client, timeout)
        session.wait(client.sync_async("/"), "/")
        yield session
    finally:
        # Closing waits for the member, which may hang.
        threading.Thread(target=close, args=[client], name="close keeper", daemon=True).start()


def close(client: Any) -> None:
    try:
        client.stop()
    finally:
        client.close()


def znode_from(data: bytes | None, stat: Any) -> Znode:
    return Znode(data=data or b"", version=stat.version, children=stat.numChildren)
