"""Reads and writes nodes of Keeper over the ZooKeeper protocol. SQL can only read them."""

import socket
import struct
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.ports import KEEPER_PORT

TIMEOUT = timedelta(seconds=10)
CREATE, DELETE, GET, SET, CHILDREN, SYNC, MULTI, CLOSE = 1, 2, 4, 5, 8, 9, 14, -11
OK, NO_NODE, NODE_EXISTS = 0, -101, -110
ALL_PERMISSIONS, PERSISTENT, ANY_VERSION = 31, 0, -1
NO_WATCH = b"\0"
STAT = struct.Struct(">32xi20xi")
"""Version and number of children."""
OPERATION = struct.Struct(">i?i")
"""Header of an operation in a transaction: its kind, whether this is the end, and its error."""
NO_KIND = -1
MAX_PIPELINED_REQUESTS = 100


class KeeperError(ClusterError):
    """Keeper did not respond, or rejected a request."""


@dataclass(frozen=True, kw_only=True)
class Znode:
    data: bytes
    version: int
    children: int


class KeeperSession:
    def __init__(self, connection: socket.socket) -> None:
        self.connection = connection
        self.stream = connection.makefile("rb")
        self.xid = 0

    def get(self, path: str) -> Znode | None:
        return self.get_all([path])[0]

    def get_all(self, paths: Sequence[str]) -> list[Znode | None]:
        found: list[Znode | None] = []
        for start in range(0, len(paths), MAX_PIPELINED_REQUESTS):
            batch = paths[start : start + MAX_PIPELINED_REQUESTS]
            for path in batch:
                self.send(GET, text(path) + NO_WATCH)
            answers = [self.answer(path, NO_NODE) for path in batch]
            found += [None if answer is None else znode_from(answer) for answer in answers]
        return found

    def children(self, path: str) -> list[str]:
        """Returns an empty list if the node does not exist."""
        self.send(CHILDREN, text(path) + NO_WATCH)
        answer = self.answer(path, NO_NODE)
        names, at = [], 4
        while answer and at < len(answer):
            name, at = buffer_at(answer, at)
            names.append(name.decode())
        return sorted(names)

    def put(self, path: str, data: bytes) -> None:
        """Creates the node and its parents, or replaces its data."""
        if not self.create(path, data):
            self.set(path, data)

    def set(self, path: str, data: bytes, *, times: int = 1) -> None:
        """Each of the `times` writes raises the version of the node."""
        for _ in range(times):
            self.send(SET, set_request(path, data))
        for _ in range(times):
            self.answer(path)

    def create(self, path: str, data: bytes) -> bool:
        """Creates the node and its parents; False if it exists."""
        parent = path.rpartition("/")[0]
        if parent and self.get(parent) is None:
            self.create(parent, b"")
        self.send(CREATE, create_request(path, data))
        return self.answer(path, NODE_EXISTS) is not None

    def create_all(self, nodes: Mapping[str, bytes]) -> None:
        """The nodes must not exist yet, but their parents must."""
        paths = list(nodes)
        for start in range(0, len(paths), MAX_PIPELINED_REQUESTS):
            batch = paths[start : start + MAX_PIPELINED_REQUESTS]
            self.commit(create={path: nodes[path] for path in batch}, replace={})

    def commit(self, *, create: Mapping[str, bytes], replace: Mapping[str, bytes]) -> None:
        """Applies all changes in one transaction."""
        requests = [(CREATE, create_request(*node)) for node in create.items()]
        requests += [(SET, set_request(*node)) for node in replace.items()]
        body = b"".join(OPERATION.pack(kind, False, -1) + request for kind, request in requests)
        self.send(MULTI, body + OPERATION.pack(NO_KIND, True, -1))
        first = next(iter({**create, **replace}))
        if OPERATION.unpack_from(self.answer(first) or b"")[0] == NO_KIND:
            raise KeeperError(f"Keeper rejected the transaction that begins with {first}")

    def delete_children(self, path: str) -> None:
        for name in self.children(path):
            self.delete_tree(f"{path}/{name}")

    def delete_tree(self, path: str) -> None:
        self.delete_children(path)
        self.send(DELETE, text(path) + struct.pack(">i", ANY_VERSION))
        self.answer(path, NO_NODE)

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

    def open(self) -> None:
        """Afterwards this member knows all that the leader had committed."""
        timeout_ms = int(3 * TIMEOUT.total_seconds() * 1000)
        hello = struct.pack(">iqiq", 0, 0, timeout_ms, 0) + buffer(bytes(16))
        self.connection.sendall(buffer(hello))
        self.receive()
        self.send(SYNC, text("/"))
        self.answer("/")

    def send(self, kind: int, request: bytes) -> None:
        self.xid += 1
        self.connection.sendall(buffer(struct.pack(">ii", self.xid, kind) + request))

    def answer(self, path: str, tolerated: int = OK) -> bytes | None:
        """Returns None for the tolerated error. Answers come in the order of the requests."""
        packet = self.receive()
        _, _, error = struct.unpack_from(">iqi", packet)
        if error not in (OK, tolerated):
            raise KeeperError(f"Keeper rejected a request for {path} with error {error}")
        return packet[16:] if error == OK else None

    def receive(self) -> bytes:
        (size,) = struct.unpack(">i", self.stream.read(4))
        packet = self.stream.read(size)
        if len(packet) < size:
            raise ConnectionError("the connection was closed")
        return packet


@contextmanager
def keeper_session(address: str, timeout: timedelta = TIMEOUT) -> Iterator[KeeperSession]:
    """The session sends no pings, so it must not stay open during other work."""
    try:
        with socket.create_connection((address, KEEPER_PORT), timeout.total_seconds()) as link:
            session = KeeperSession(link)
            with session.stream:
                session.open()
                yield session
                session.send(CLOSE, b"")
                session.stream.read(4)
    except (OSError, struct.error) as error:
        raise KeeperError(f"Keeper at {address} does not respond: {error}") from error


def create_request(path: str, data: bytes) -> bytes:
    acl = struct.pack(">ii", 1, ALL_PERMISSIONS) + text("world") + text("anyone")
    return text(path) + buffer(data) + acl + struct.pack(">i", PERSISTENT)


def set_request(path: str, data: bytes) -> bytes:
    return text(path) + buffer(data) + struct.pack(">i", ANY_VERSION)


def znode_from(answer: bytes) -> Znode:
    data, at = buffer_at(answer, 0)
    version, children = STAT.unpack_from(answer, at)
    return Znode(data=data, version=version, children=children)


def buffer_at(packet: bytes, at: int) -> tuple[bytes, int]:
    """Returns the buffer's content, and the offset of the next field."""
    end = at + 4 + max(struct.unpack_from(">i", packet, at)[0], 0)
    return packet[at + 4 : end], end


def buffer(content: bytes) -> bytes:
    return struct.pack(">i", len(content)) + content


def text(value: str) -> bytes:
    return buffer(value.encode())
