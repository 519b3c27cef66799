"""Packages from a conda channel on loopback."""

from __future__ import annotations

import hashlib
import json
from dataclasses import replace
from pathlib import Path

import pytest

from clickhouse_byoc.local.conda_forge import CondaPackages
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.machine import Machine
from tests.local.file_server import Site, archive

NAMES = ("server", "client")


@pytest.fixture
def packages(site: Site) -> CondaPackages:
    """Each has two builds for each processor. The first one is pinned."""
    pinned = {}
    for subdir in ("linux-aarch64", "linux-64"):
        index = {}
        for name, build in ((name, build) for name in NAMES for build in (1, 0)):
            file = f"{name}-1.0-{build}.tar.bz2"
            content = archive({f"bin/{name}": f"{subdir} {build}"}, "bz2")
            pinned[name] = hashlib.sha256(content).hexdigest()
            site.files[f"/channel/{subdir}/{file}"] = content
            index[file] = {"name": name, "version": "1.0", "build": str(build)} | {
                "build_number": build,
                "subdir": subdir,
                "sha256": pinned[name],
            }
        site.files[f"/channel/{subdir}/repodata.json"] = json.dumps({"packages": index}).encode()
    return CondaPackages(
        version="1.0",
        packages=pinned,
        executable="server",
        channel=f"{site.url}/channel",
        machine=Machine("linux", "amd64"),
    )


@pytest.mark.parametrize(
    ("processor", "build"), [("amd64", "linux-64 0"), ("arm64", "linux-aarch64 1")]
)
def test_the_pinned_build_is_taken_and_else_the_newest(
    packages: CondaPackages, tmp_path: Path, processor: str, build: str
) -> None:
    packages = replace(packages, machine=Machine("linux", processor))
    packages.fetch(tmp_path, {}, print)
    assert [packages.program(tmp_path).with_name(name).read_text() for name in NAMES] == [build] * 2


def test_a_channel_without_the_pinned_build_is_refused(
    packages: CondaPackages, tmp_path: Path
) -> None:
    with pytest.raises(LocalError, match="no build of server with the checksum 111"):
        replace(packages, packages={"server": "1" * 64}).fetch(tmp_path, {}, print)


def test_a_changed_package_is_refused_and_leaves_nothing(
    packages: CondaPackages, site: Site, tmp_path: Path
) -> None:
    site.files["/channel/linux-64/client-1.0-0.tar.bz2"] = archive({"bin/client": "other"}, "bz2")
    with pytest.raises(LocalError, match="the checksum of client"):
        packages.fetch(tmp_path, {}, print)
    assert not packages.folder(tmp_path).exists()
