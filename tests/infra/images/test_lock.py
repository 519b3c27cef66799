"""The images' dependencies are those that the tests run with."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from clickhouse_byoc.infra.images.contents import LOCKS
from clickhouse_byoc.infra.images.server_contents import LOCK as SERVER_LOCK

ROOT = Path(__file__).parents[3]


@pytest.fixture(params=[*LOCKS.values(), SERVER_LOCK], ids=lambda file: file.stem)
def lock(request: pytest.FixtureRequest) -> Path:
    return request.param


def pinned(file: Path) -> set[str]:
    return set(re.findall(r"^([\w.-]+==\S+)", file.read_text(), re.MULTILINE))


def test_every_version_is_that_of_the_projects_lock(lock: Path) -> None:
    assert pinned(lock)
    assert pinned(lock) <= pinned(ROOT / "requirements.lock")


def test_every_hash_is_there(lock: Path) -> None:
    entries = re.split(r"^(?=\w)", lock.read_text(), flags=re.MULTILINE)[1:]
    assert [entry for entry in entries if "--hash=sha256:" not in entry] == []


def test_no_version_depends_on_the_machine_that_builds(lock: Path) -> None:
    """pip evaluates markers for its own interpreter, whatever --python-version says."""
    assert re.findall(r"^\w.*;.*", lock.read_text(), re.MULTILINE) == []
