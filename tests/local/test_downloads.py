"""Official releases, from a file server with the paths and layouts of their publishers."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from pathlib import Path

import pytest

from clickhouse_byoc.local.catalog import TOOLS
from clickhouse_byoc.local.downloads import Release
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.machine import Machine
from tests.local.file_server import Site, archive, script

ARM = Machine("linux", "arm64")
KUBERNETES = ("apiserver", "controller-manager", "scheduler", "proxy")
PUBLISHED = {
    "pulumi": (
        "get.pulumi.com/releases/sdk/pulumi-v{v}-linux-arm64.tar.gz",
        "github.com/pulumi/pulumi/releases/download/v{v}/pulumi-{v}-checksums.txt",
        ["pulumi/pulumi-language-go", "pulumi/pulumi"],
    ),
    "kubernetes": (
        "dl.k8s.io/v{v}/kubernetes-server-linux-arm64.tar.gz",
        "{archive}.sha512",
        [
            f"kubernetes/server/bin/{name}"
            for name in ("kubectl", "kubelet", *(f"kube-{part}" for part in KUBERNETES))
        ],
    ),
    "etcd": (
        "github.com/etcd-io/etcd/releases/download/v{v}/etcd-v{v}-linux-arm64.tar.gz",
        "github.com/etcd-io/etcd/releases/download/v{v}/SHA256SUMS",
        ["etcd-v{v}-linux-arm64/etcdctl", "etcd-v{v}-linux-arm64/etcd"],
    ),
    "clickhouse": (
        "packages.clickhouse.com/tgz/lts/clickhouse-common-static-{v}-arm64.tgz",
        "{archive}.sha512",
        [
            "clickhouse-common-static-{v}/usr/share/bash-completion/completions/clickhouse",
            "clickhouse-common-static-{v}/usr/bin/clickhouse",
        ],
    ),
    "prometheus": (
        "github.com/prometheus/prometheus/releases/download/v{v}/prometheus-{v}.linux-arm64.tar.gz",
        "github.com/prometheus/prometheus/releases/download/v{v}/sha256sums.txt",
        ["prometheus-{v}.linux-arm64/promtool", "prometheus-{v}.linux-arm64/prometheus"],
    ),
}
"""Archive, checksum file and members."""


def on_site(release: Release, site: Site) -> Release:
    def moved(url: str) -> str:
        return url.replace("https://", f"{site.url}/")

    return replace(release, archive=moved(release.archive), checksums=moved(release.checksums))


@pytest.mark.parametrize("name", PUBLISHED)
def test_the_catalog_finds_the_programs_of_a_release(name: str, site: Site, tmp_path: Path) -> None:
    tool = TOOLS[name]
    release = replace(on_site(tool.sources[0], site), machine=ARM, pinned={})
    place, sums, members = PUBLISHED[name]
    place = place.format(v=release.version)
    content = archive({each.format(v=release.version): each for each in members})
    checksum = hashlib.new("sha512" if "sha512" in sums else "sha256", content).hexdigest()
    site.files[f"/{place}"] = content
    site.files["/" + sums.format(v=release.version, archive=place)] = (
        f"{'0' * 64}  other.tar.gz\n{checksum}  {Path(place).name}\n".encode()
    )
    release.fetch(tmp_path, {}, print)
    program = release.program(tmp_path)
    assert {each.name for each in program.parent.iterdir()} == {tool.command, *tool.companions}
    assert "completions" not in program.read_text()


def test_pulumi_has_its_own_name_for_x86() -> None:
    release = replace(TOOLS["pulumi"].sources[0], machine=Machine("linux", "amd64"))
    assert release.address(release.archive).endswith("-linux-x64.tar.gz")


CONTENT = archive({"tool-1/tool": script("1.0"), "../outside": "no"})
CHECKSUM = hashlib.sha256(CONTENT).hexdigest()


@pytest.fixture
def release(site: Site) -> Release:
    site.files |= {"/tool.tgz": CONTENT, "/sums": f"{CHECKSUM}  tool.tgz\n".encode()}
    return Release(
        name="tool",
        version="1",
        archive=f"{site.url}/tool.tgz",
        files=("tool",),
        checksums=f"{site.url}/sums",
        machine=ARM,
    )


@pytest.mark.parametrize(
    "line", ["{}", "{}\n", "{} *tool.tgz\r\n", "{}  /output/tool.tgz", "{}  ./tool.tgz\n"]
)
def test_checksum_files_are_read_as_publishers_write_them(
    release: Release, site: Site, tmp_path: Path, line: str
) -> None:
    site.files["/sums"] = line.format(CHECKSUM).encode()
    release.fetch(tmp_path, {}, print)
    assert release.program(tmp_path).read_text() == script("1.0")
    assert list(tmp_path.rglob("outside")) == []


def test_a_pinned_checksum_wins_over_the_publisher(
    release: Release, site: Site, tmp_path: Path
) -> None:
    with pytest.raises(LocalError, match=f"its checksum is {CHECKSUM}, not 1111"):
        replace(release, pinned={str(ARM): "1" * 64}).fetch(tmp_path, {}, print)
    replace(release, pinned={str(ARM): CHECKSUM}).fetch(tmp_path, {}, print)
    assert "/sums" not in site.asked


FAULTS = {
    "its checksum is": lambda site: site.files.update({"/tool.tgz": archive({"tool": "other"})}),
    "has no checksum for tool.tgz": lambda site: site.files.update({"/sums": b"<html>Sign in"}),
    "Not Found": lambda site: site.files.pop("/tool.tgz"),
    "its checksum is|IncompleteRead": lambda site: site.cut_off.add("/tool.tgz"),
}


@pytest.mark.parametrize("said", FAULTS)
def test_a_bad_download_is_refused_and_leaves_nothing(
    release: Release, site: Site, tmp_path: Path, said: str
) -> None:
    FAULTS[said](site)
    with pytest.raises(LocalError, match=said):
        release.fetch(tmp_path, {}, print)
    assert [each for each in (tmp_path / "releases").iterdir() if each.is_dir()] == []


def test_an_archive_without_the_program_is_refused(release: Release, tmp_path: Path) -> None:
    with pytest.raises(LocalError, match="the archive has no helper"):
        replace(release, files=("tool", "helper")).fetch(tmp_path, {}, print)
    assert not release.program(tmp_path).exists()
