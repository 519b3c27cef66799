"""Replicas that write and read backups, and a bucket that keeps them, in memory."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from zlib import crc32

from prometheus_client import CollectorRegistry

from clickhouse_byoc.clouds.object_store import File, StoreError
from clickhouse_byoc.contract.backup import Backup, TableFigures
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.contract.restore import Restore, RestoreStage
from clickhouse_byoc.controller.backups.interfaces import BackupTools, Content, RefusedError
from clickhouse_byoc.controller.backups.metrics import BackupMetrics
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.kubernetes.backups import KubeBackups
from clickhouse_byoc.warehouses.backups.completeness import KeeperTable, LeftOut
from clickhouse_byoc.warehouses.backups.isolation import Isolated
from clickhouse_byoc.warehouses.backups.manifest import table_of
from clickhouse_byoc.warehouses.backups.restore import OperationState
from clickhouse_byoc.warehouses.backups.steps import OnReplica, Progress
from clickhouse_byoc.warehouses.backups.table_statistics import PartName
from tests.controller.memory_kube import MemoryKube

ORDERS = TableFigures(
    database="default", table="orders", parts=1, rows=1000, bytes=5000, checksum="0a"
)
MANIFEST = b"<file><name>data/default/orders/all_0_0_0/count.txt</name></file>"
OTHERS = b"<name>metadata/default.sql</name><name>metadata/sales.sql</name>"


@dataclass
class MemoryStore:
    scheme = "s3"

    objects: dict[str, bytes] = field(default_factory=dict)
    """By bucket and key."""
    erased: list[str] = field(default_factory=list)
    files: dict[str, bytes] = field(default_factory=dict)
    """More files of each backup that is written, by name."""
    denied: bool = False
    read_only: bool = False
    last_keys: Mapping[str, str] = field(default_factory=dict)

    def write(self, place: Place, path: str) -> None:
        listed = "".join(
            f"<file><name>{name}</name><size>1</size><checksum>{crc32(text)}</checksum></file>"
            for name, text in self.files.items()
        )
        files = {".backup": MANIFEST + OTHERS + listed.encode(), **self.files}
        for name, content in files.items():
            self.objects[f"{place.bucket}/{place.prefix}{path}/{name}"] = content
        self.objects[f"{place.bucket}/{place.prefix}{path}/data"] = b"rows"

    def read(self, place: Place, keys: Mapping[str, str], path: str) -> Iterable[bytes]:
        if self.denied:
            raise StoreError(f"could not read {path}: access denied")
        return [self.objects[f"{place.bucket}/{place.prefix}{path}"]]

    def list_files(self, place: Place, folder: str) -> list[File]:
        start = f"{place.bucket}/{place.prefix}"
        return [
            File(key.removeprefix(start), len(content))
            for key, content in sorted(self.objects.items())
            if key.startswith(f"{start}{folder}/")
        ]

    def copy(self, source: Place, target: Place, files: Sequence[File]) -> None:
        for file in files:
            self.put(target, {}, file.path, b"".join(self.read(source, {}, file.path)))

    def is_empty(self, place: Place) -> bool:
        if self.denied:
            raise StoreError(f"could not list {place.bucket}: access denied")
        return not any(key.startswith(f"{place.bucket}/{place.prefix}") for key in self.objects)

    def read_all(self, place: Place, keys: Mapping[str, str], paths: Sequence[str]) -> list[bytes]:
        return [b"".join(self.read(place, keys, path)) for path in paths]

    def read_spans(self, place: Place, keys: Mapping[str, str], spans) -> list[bytes]:
        whole = self.read_all(place, keys, [each.path for each in spans])
        return [text[each.first : each.last + 1] for each, text in zip(spans, whole, strict=True)]

    def size(self, place: Place, keys: Mapping[str, str], path: str) -> int | None:
        found = self.objects.get(f"{place.bucket}/{place.prefix}{path}")
        return len(found) if found is not None else None

    def put(self, place: Place, keys: Mapping[str, str], path: str, content: bytes) -> None:
        if self.denied or self.read_only:
            raise StoreError(f"could not write {path}: access denied")
        self.objects[f"{place.bucket}/{place.prefix}{path}"] = content

    def folders(self, place: Place, keys: Mapping[str, str], start: str) -> list[str]:
        if self.denied:
            raise StoreError(f"could not list {place.prefix}: access denied")
        above = f"{place.bucket}/{place.prefix}"
        below = [key.removeprefix(above) for key in self.objects if key.startswith(above + start)]
        return sorted({name.partition("/")[0] for name in below if "/" in name})

    def erase(self, place: Place, keys: Mapping[str, str], folder: str) -> bool:
        self.last_keys = keys
        prefix = f"{place.bucket}/{place.prefix}{folder}/"
        found = [key for key in self.objects if key.startswith(prefix)]
        if not found:
            self.erased.append(folder)
            return True
        del self.objects[found[0]]
        return False


@dataclass
class MemoryBackupSql:
    """Each statement that is sent takes `takes` looks to end."""

    store: MemoryStore
    takes: int = 1
    operations: dict[tuple[str, str], int] = field(default_factory=dict)
    """Looks left, by address and id."""
    local_databases: dict[str, list[str]] = field(default_factory=dict)
    """Databases that exist on one replica only."""
    lagging_tables: tuple[str, ...] = ()
    changing_tables: tuple[str, ...] = ()
    refusal: str = ""
    """Why the servers reject the statements of restores and activations."""
    activated: list[str] = field(default_factory=list)
    sent: list[str] = field(default_factory=list)
    bases: dict[str, str] = field(default_factory=dict)
    errors: list[str] = field(default_factory=list)
    """What the next statements end with; nothing where one succeeds."""
    failed: dict[str, str] = field(default_factory=dict)
    saved: list[TableFigures] = field(default_factory=lambda: [ORDERS])
    restored: list[TableFigures] = field(default_factory=lambda: [ORDERS])
    prepared: list[tuple[str, str, str]] = field(default_factory=list)
    held: set[str] = field(default_factory=set)
    silent: bool = False
    fetching: int = 0
    listed: list[KeeperTable] = field(default_factory=list)
    uncreatable: tuple[str, ...] = ()
    server_version: str = "26.9.2.1"
    proofs: int = 0
    created: dict[tuple[str, str], int] = field(default_factory=dict)
    """The rows of each table that a restore has created."""
    failing: tuple[tuple[str, str], ...] = ()
    """The stage of a restore, and the table that fails in it."""
    versions: dict[tuple[str, str], int] = field(default_factory=dict)
    trials: list[list[str] | None] = field(default_factory=list)
    """The next answers about the tables that a drill tries."""

    def forget(self) -> None:
        """Every server is restarted: what it was doing is not known to it any more."""
        self.operations.clear()

    def databases(self, login: Login, peer: Peer) -> tuple[list[str], list[str]]:
        return ["default", "sales"], self.local_databases.get(peer.rid, [])

    def send(self, login: Login, peer: Peer, backup: Backup, base_path: str) -> None:
        assert backup.place is not None
        self.begin(peer, backup.id)
        self.bases[backup.id] = base_path
        self.store.write(backup.place, backup.path)

    def begin(self, peer: Peer, identity: str) -> None:
        self.sent.append(identity)
        self.operations[peer.address, identity] = self.takes
        error = self.errors.pop(0) if self.errors else ""
        if error:
            self.failed[identity] = error

    def progress(self, login: Login, peer: Peer, identity: str) -> Progress:
        if self.silent:
            return Progress(state=OnReplica.SILENT)
        left = self.operations.get((peer.address, identity))
        if left is None:
            return Progress(state=OnReplica.UNKNOWN)
        if left:
            self.operations[peer.address, identity] = left - 1
            return Progress(state=OnReplica.WRITING, files_written=1, files=1)
        if identity in self.failed:
            return Progress(state=OnReplica.FAILED, error=self.failed[identity])
        return Progress(state=OnReplica.CREATED, files=2, size_bytes=4, total_bytes=4)

    def tables_behind(
        self, login: Login, peer: Peer, databases: Sequence[str], age: object
    ) -> tuple[str, ...]:
        return self.lagging_tables

    def tables_being_changed(self, login: Login, peer: Peer, backup: Backup) -> tuple[str, ...]:
        return self.changing_tables

    def apply_patches(self, login: Login, peer: Peer, backup: Backup, age: object) -> None: ...

    def gather(self, login: Login, peers: Iterable[Peer], databases: Sequence[str]) -> LeftOut:
        return LeftOut()

    def stopped_databases(self, login: Login, peer: Peer) -> Sequence[str]:
        return ()

    def cancel(self, login: Login, peer: Peer, identity: str) -> None:
        self.operations[peer.address, identity] = 0
        self.failed[identity] = "cancelled"

    def figures(
        self, login: Login, peer: Peer, databases: Sequence[str], wanted: set[PartName] | None
    ) -> Sequence[TableFigures] | None:
        return self.saved if wanted is not None else self.restored

    def prepare(self, login: Login, peers: Iterable[Peer], databases: Mapping[str, str]) -> None:
        self.prepared += [
            (peer.rid, name, uid) for peer in peers for name, uid in databases.items()
        ]

    def hold(self, login: Login, peers: Iterable[Peer], *, held: bool) -> None:
        for peer in peers:
            (self.held.add if held else self.held.discard)(peer.rid)

    def listed_tables(self, login: Login, peer: Peer, keeper_address: str, backup: Backup):
        return self.listed

    def altered_inner_tables(self, login: Login, peer: Peer, databases):
        return {}, []

    def version(self, login: Login, peer: Peer) -> str:
        return self.server_version

    def refused_definitions(self, login: Login, peer: Peer, definitions, stored):
        self.proofs += 1
        return [(each, "Code: 215.") for each in definitions if each.name in self.uncreatable]

    def create_rewritten(self, login: Login, peer: Peer, definitions):
        return []

    def contents(self, login: Login, peer: Peer):
        return {key: Content(rows, rows) for key, rows in self.created.items()}

    def raise_versions(self, login: Login, peer: Peer, wanted) -> None:
        self.versions |= wanted

    def try_tables(self, login: Login, peer: Peer, patience):
        return self.trials.pop(0) if self.trials else []

    def send_restore(self, login: Login, peer: Peer, restore: Restore, without) -> None:
        if self.refusal:
            raise RefusedError(self.refusal)
        self.begin(peer, restore.id)
        stored = {table_of(name) for name in self.store.files if name.startswith("metadata/")}
        for key in sorted(stored - set(without)):
            if (restore.stage, ".".join(key)) in self.failing:
                self.failed[restore.id] = "Code: 36. Refused"
            if restore.id in self.failed:
                return
            if restore.stage is RestoreStage.STRUCTURE:
                self.created.setdefault(key, 0)
            elif self.created.get(key, 1):
                self.failed[restore.id] = "Code: 608. The table is missing or not empty"
            else:
                self.created[key] = 1

    def activate(self, login: Login, peers: Sequence[Peer], isolated: Sequence[Isolated]) -> None:
        if self.refusal:
            raise RefusedError(self.refusal)
        self.activated += [each.definition.name for each in isolated]

    def replicas_behind(
        self, login: Login, peers: Iterable[Peer], databases: Sequence[str]
    ) -> tuple[str, ...]:
        """Each look finds one more replica with all of it."""
        self.fetching -= 1
        return tuple(peer.rid for peer in peers)[: max(self.fetching, 0)]

    def restore_state(self, login: Login, peer: Peer, identity: str) -> tuple[OperationState, str]:
        left = self.operations.get((peer.address, identity))
        if left is None:
            return OperationState.UNKNOWN, ""
        if left:
            self.operations[peer.address, identity] = left - 1
            return OperationState.RUNNING, ""
        if identity in self.failed:
            return OperationState.FAILED, self.failed[identity]
        return OperationState.DONE, ""


def backup_tools(kube: MemoryKube, sql: MemoryBackupSql) -> BackupTools:
    """A new process: metrics start anew, the bucket and the replicas stay."""
    return BackupTools(
        objects=KubeBackups(kube, clock=lambda: kube.now),
        sql=sql,
        store=sql.store,
        metrics=BackupMetrics(CollectorRegistry()),
    )
