"""A seed's way from one volume to another, with folders in place of servers."""

import itertools
import os
import shutil
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from datetime import timedelta
from pathlib import Path

import pytest

from clickhouse_byoc.seeding import packing
from clickhouse_byoc.seeding.manifest import (
    Database,
    Header,
    PackedPart,
    Seed,
    SeedError,
    read_parts,
    write_manifest,
)
from clickhouse_byoc.seeding.packing import pack
from clickhouse_byoc.seeding.pointers import (
    Pointer,
    StoredObject,
    parse_pointer,
    render_pointer,
    walk_pointers,
)
from clickhouse_byoc.seeding.registration import Schema, SourceTable, definitions_to_write
from clickhouse_byoc.seeding.unpacking import SHARED_LINKS, unpack
from clickhouse_byoc.seeding.volume import VERSION_FILE, Volume, store_path

SEED = Seed(rid="b", source="a", prefix="lake", encrypted=False)
TABLE = "11111111-0000-4000-8000-000000000001"
SHOP = Database(name="shop-ü", uuid="22222222-0000-4000-8000-000000000002", keeper_path="/shop")
HEADER = Header(seed=SEED, databases=(SHOP,), tables={TABLE: "/t"})
PARTS = ("all_0_0_0", "all_1_1_0")
FILES = ("data.bin", "p.proj/data.bin", VERSION_FILE)
DEFINITION = (
    f"ATTACH TABLE _ UUID '{TABLE}'\n(n UInt8)\n"
    "ENGINE = ReplicatedMergeTree('/clickhouse/tables/{uuid}/{shard}', '{replica}')\n"
).encode()


class Crash(BaseException):
    pass


@dataclass
class FakeWarehouse:
    """A bucket, Keeper, and a source that counts links as ClickHouse does."""

    source: Volume
    new: Volume
    objects: dict[str, bytes] = field(default_factory=dict)
    registered: dict[str, bytes] = field(default_factory=dict)
    counts_links: bool = True
    after_freeze: Callable[[], object] = lambda: None
    calls_left: int = -1

    def call(self) -> None:
        self.calls_left -= 1
        if self.calls_left == 0:
            raise Crash

    def read(self, key: str) -> bytes | None:
        self.call()
        return self.objects.get(key)

    def write(self, key: str, content: bytes) -> None:
        self.objects[key] = content
        self.call()

    def insert(self, part: str, prefix: str = "lake") -> None:
        for name in FILES:
            key, file = f"{prefix}/replicas/a/{part}/{name}", self.source.part(TABLE, part) / name
            self.objects[key] = b"7"
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(
                render_pointer(Pointer(objects=(StoredObject(key=key, size_bytes=1),)))
            )

    def freeze(self, name: str) -> Header:
        for path, pointer in self.pointers(self.source).items():
            self.call()
            if path.endswith(VERSION_FILE):
                continue
            file, link = (self.source.disk / top / "store" / path for top in ("", f"shadow/{name}"))
            link.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(
                render_pointer(replace(pointer, links=pointer.links + self.counts_links))
            )
            link.hardlink_to(file)
        self.after_freeze()
        return HEADER

    def drop(self, volume: Volume, part: str) -> None:
        for path, pointer in walk_pointers(volume.part(TABLE, part)):
            if pointer.links:
                lowered = replace(pointer, links=pointer.links - 1)
                (volume.part(TABLE, part) / path).write_bytes(render_pointer(lowered))
            else:
                del self.objects[pointer.objects[0].key]
        shutil.rmtree(volume.part(TABLE, part))

    def schemas(self, header: Header) -> Sequence[Schema]:
        self.call()
        parts = {name: b"sum" for name in PARTS if self.source.part(TABLE, name).exists()}
        table = SourceTable(keeper_path="/t", structure={}, parts=parts)
        return [Schema(database=SHOP, definitions={"t": DEFINITION}, tables={TABLE: table})]

    def register(self, table: SourceTable, rid: str) -> None:
        self.call()
        self.registered = dict(table.parts)
        self.call()

    def pointers(self, volume: Volume) -> dict[str, Pointer]:
        return dict(walk_pointers(volume.disk / "store"))

    def missing(self, volume: Volume) -> set[str]:
        return {
            each.objects[0].key for each in self.pointers(volume).values()
        } - self.objects.keys()

    def pack(self) -> None:
        pack(SEED, self.source, self, self.freeze)

    def unpack(self) -> int:
        return unpack(SEED, self.objects[SEED.manifest_key], self.new, self)


def fake_warehouse(folder: Path) -> FakeWarehouse:
    made = FakeWarehouse(*(Volume(root=folder / rid, encrypted=False) for rid in "ab"))
    made.new.root.mkdir(parents=True)
    for part in PARTS:
        made.insert(part)
    return made


@pytest.fixture
def lake(tmp_path: Path) -> FakeWarehouse:
    return fake_warehouse(tmp_path)


@pytest.fixture(autouse=True)
def without_waiting(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Volume, "flush", lambda volume: None)
    monkeypatch.setattr(packing, "READ_PAUSE", timedelta(0))
    monkeypatch.setattr(packing, "PARTS_AT_ONCE", 1)


@pytest.mark.parametrize("dropping", ["source", "new"])
def test_after_a_crash_anywhere_neither_side_deletes_what_the_other_needs(
    tmp_path: Path, dropping: str
) -> None:
    for calls in itertools.count(1):
        lake = fake_warehouse(tmp_path / str(calls))
        lake.calls_left = calls
        for step in (lake.pack, lake.unpack):
            try:
                step()
            except Crash:
                step()
        assert sorted(lake.registered) == list(PARTS)
        assert lake.pointers(lake.new).keys() == lake.pointers(lake.source).keys()
        assert not list(lake.source.root.rglob("byoc_seed_*"))
        going, staying = (lake.source, lake.new)[:: 1 if dropping == "source" else -1]
        for part in PARTS:
            lake.drop(going, part)
        assert not lake.missing(staying)
        if lake.calls_left > 0:
            break
    assert calls > 10


def test_the_new_volume_has_what_a_server_reads(lake: FakeWarehouse) -> None:
    lake.pack()
    assert lake.unpack() == 2
    part = dict(walk_pointers(lake.new.part(TABLE, PARTS[0])))
    assert part["data.bin"].links == SHARED_LINKS
    [version] = part[VERSION_FILE].objects
    assert version.key.startswith("lake/replicas/b/") and lake.objects[version.key] == b"7"
    assert (lake.new.root / store_path(SHOP.uuid) / "t.sql").read_bytes() == DEFINITION
    assert SHOP.uuid in (lake.new.root / "metadata" / "shop%2D%C3%BC.sql").read_text()


@pytest.mark.parametrize("moment", ["before packing", "before unpacking"])
def test_a_part_that_the_source_has_removed_is_left_out(lake: FakeWarehouse, moment: str) -> None:
    if moment == "before packing":
        lake.after_freeze = lambda: lake.drop(lake.source, PARTS[0])
    lake.pack()
    if moment == "before unpacking":
        lake.drop(lake.source, PARTS[0])
    assert lake.unpack() == 1
    assert list(lake.registered) == [PARTS[1]]
    assert not lake.new.part(TABLE, PARTS[0]).exists()


def test_a_freeze_that_does_not_raise_the_counts_is_refused(lake: FakeWarehouse) -> None:
    lake.counts_links = False
    with pytest.raises(SeedError, match="does not count its frozen link"):
        lake.pack()
    assert SEED.manifest_key not in lake.objects
    assert not list(lake.source.root.rglob("byoc_seed_*"))


def test_a_pointer_of_another_format_is_refused(lake: FakeWarehouse) -> None:
    file = lake.source.part(TABLE, PARTS[0]) / "data.bin"
    lake.after_freeze = lambda: file.write_bytes(b"6" + file.read_bytes()[1:])
    with pytest.raises(SeedError, match="its format is '6', and only 5 is known"):
        lake.pack()


def test_an_object_outside_the_warehouse_is_refused(lake: FakeWarehouse) -> None:
    lake.insert(PARTS[0], prefix="other")
    with pytest.raises(SeedError, match="outside lake/replicas/"):
        lake.pack()


def test_only_old_folders_of_seeds_are_cleaned_up(lake: FakeWarehouse) -> None:
    shadow = lake.source.disk / "shadow"
    for name in ("byoc_seed_x_1", "byoc_seed_bb_1", "of_a_user"):
        (shadow / name).mkdir(parents=True)
    for name in ("byoc_seed_x_1", "of_a_user"):
        os.utime(shadow / name, (0, 0))
    lake.pack()
    assert sorted(each.name for each in shadow.iterdir()) == ["byoc_seed_bb_1", "of_a_user"]


def test_a_volume_with_data_is_never_touched(lake: FakeWarehouse) -> None:
    lake.pack()
    lake.new = lake.source
    before = lake.pointers(lake.source)
    with pytest.raises(SeedError, match="the volume is not empty"):
        lake.unpack()
    (lake.source.root / "uuid").touch()
    assert lake.unpack() == 0
    assert lake.pointers(lake.source) == before


POINTER = parse_pointer(b"5\n0\t0\n0\n0\n\n")
GOOD = PackedPart(table=TABLE, name=PARTS[0], files={VERSION_FILE: POINTER})
MANIFESTS = {
    "is damaged": write_manifest(HEADER, [GOOD])[:-5],
    "is for": write_manifest(replace(HEADER, seed=replace(SEED, rid="c")), []),
    "outside of part": write_manifest(HEADER, [replace(GOOD, files={"../x": POINTER})]),
    f"has no {VERSION_FILE}": write_manifest(HEADER, [replace(GOOD, files={"a": POINTER})]),
}


@pytest.mark.parametrize(("problem", "manifest"), MANIFESTS.items(), ids=MANIFESTS.keys())
def test_a_bad_manifest_registers_nothing(
    lake: FakeWarehouse, problem: str, manifest: bytes
) -> None:
    with pytest.raises(SeedError, match=problem):
        unpack(SEED, manifest, lake.new, lake)
    assert not lake.registered


def test_a_manifest_has_its_parts() -> None:
    assert list(read_parts(write_manifest(HEADER, [GOOD]))) == [GOOD]


def test_the_server_creates_all_but_frozen_tables_and_dictionaries_itself() -> None:
    definitions = {
        "t": DEFINITION,
        "d": b"CREATE DICTIONARY _ UUID '1'",
        "later": DEFINITION.replace(b"1111", b"3333"),
        "fixed_name": DEFINITION.replace(b"{replica}", b"a"),
        "map": DEFINITION.replace(b"ReplicatedMergeTree", b"KeeperMap"),
    }
    assert list(definitions_to_write(definitions, [TABLE])) == ["t", "d"]
