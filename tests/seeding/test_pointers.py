from pathlib import Path

import pytest

from clickhouse_byoc.seeding.pointers import (
    Pointer,
    PointerError,
    StoredObject,
    parse_pointer,
    render_pointer,
    walk_files,
)

KEY = "ch-s3-lake-0a1b2c3d/replicas/a/xzn/qqpacqqrammewwngrybphycgtthmj"
FROZEN = f"5\n1\t65\n65\t{KEY}\n1\n1\n\n".encode()
"""As ClickHouse 26.9 wrote it."""


def test_a_pointer_has_its_objects_and_links() -> None:
    objects = (StoredObject(key=KEY, size_bytes=65),)
    assert parse_pointer(FROZEN) == Pointer(objects=objects, links=1, read_only=True)


@pytest.mark.parametrize(
    "content",
    [FROZEN, b"5\n0\t0\n0\n0\n\n", b"5\n2\t3\n1\ta\n2\tb\n7\n0\n\n", b"5\n0\t0\n0\n0\na\\nb\n"],
)
def test_a_pointer_is_written_as_it_was_read(content: bytes) -> None:
    assert render_pointer(parse_pointer(content)) == content


REFUSED = {
    "empty": b"",
    "an earlier version": b"4" + FROZEN[1:],
    "a later version": b"6" + FROZEN[1:],
    "cut off": FROZEN[:-1],
    "a further field": FROZEN + b"1\n",
    "an object is missing": FROZEN.replace(b"1\t65", b"2\t65"),
    "another size": FROZEN.replace(b"1\t65", b"1\t66"),
    "an escaped key": FROZEN.replace(b"xzn", b"x\\tn"),
}


@pytest.mark.parametrize("content", REFUSED.values(), ids=REFUSED.keys())
def test_anything_else_is_refused(content: bytes) -> None:
    with pytest.raises(PointerError):
        parse_pointer(content)


def test_a_walk_is_complete_or_fails(tmp_path: Path) -> None:
    (tmp_path / "part" / "p.proj").mkdir(parents=True)
    (tmp_path / "part" / "p.proj" / "count.txt").write_bytes(FROZEN)
    assert list(walk_files(str(tmp_path))) == [f"{tmp_path}/part/p.proj/count.txt"]
    with pytest.raises(FileNotFoundError):
        list(walk_files(str(tmp_path / "missing")))
