"""The local cloud copes with links, shims and other installations on PATH."""

from __future__ import annotations

import shlex
import subprocess
import sys
import tomllib
from dataclasses import replace
from pathlib import Path

import pytest
from packaging.specifiers import SpecifierSet

from clickhouse_byoc.local.clickhouse import zookeeper
from clickhouse_byoc.local.clickhouse.engine import interpreter_folders
from clickhouse_byoc.local.debian import PrivateApt, Scope
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.images import interpreter_image
from clickhouse_byoc.local.instance import write_atomically
from clickhouse_byoc.local.internet.acme import ADDRESS_VARIABLE
from clickhouse_byoc.local.kubelet.pods.slot import is_mounted
from clickhouse_byoc.local.obtain import Tool, find_on_path
from clickhouse_byoc.local.plugin_scripts import write_scripts
from clickhouse_byoc.local.programs import obtain_for_pods
from tests.package.workstation import install_plugins
from tests.pages import ROOT

HELLO = Tool(name="hello", on_path=("hello",), sources=())


def write_script(file: Path, text: str) -> Path:
    write_atomically(file, f"#!/bin/sh\n{text}\n", mode=0o755)
    return file


def write_link(file: Path, target: Path | str) -> Path:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.symlink_to(target)
    return file


def test_pods_see_each_link_on_the_way_to_python(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write_script(tmp_path / "python/bin/python3.12", "")
    linked = write_link(tmp_path / "local/bin/python3", "../../python/bin/python3.12")
    monkeypatch.setattr(sys, "executable", str(write_link(tmp_path / "venv/bin/python", linked)))
    monkeypatch.setattr(sys, "prefix", str(tmp_path / "venv"))
    monkeypatch.setattr(sys, "base_prefix", str(tmp_path / "python"))
    assert interpreter_folders() == [str(tmp_path / n) for n in ("local/bin", "python", "venv")]
    assert str(linked.parent) in interpreter_image(tmp_path / "venv")["read_only"]


def test_keeper_gets_the_java_behind_a_shim(tmp_path: Path) -> None:
    home = tmp_path / "my jdk"
    java = write_script(home / "bin/java", f"echo '    java.home = {home}' >&2")
    shim = write_script(tmp_path / "shims/java", f'exec {shlex.quote(str(java))} "$@"')
    found = zookeeper.find_java(tmp_path, {"PATH": str(shim.parent)}, print)
    assert found == (str(java), [str(home)])


def test_keeper_gets_debians_java_if_the_shim_has_none(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    shim = write_script(tmp_path / "shims/java", "echo 'No version is set' >&2; exit 126")
    java = write_script(tmp_path / "debian/usr/lib/jvm/17/bin/java", "")
    monkeypatch.setattr(zookeeper, "fetch", lambda *_, **__: tmp_path / "debian")
    assert zookeeper.find_java(tmp_path, {"PATH": str(shim.parent)}, print)[0] == str(java)


def test_a_shim_of_another_program_is_passed_over(tmp_path: Path) -> None:
    env, lines = {"PATH": str(write_script(tmp_path / "shims/hello", "echo 1.0").parent)}, []
    assert find_on_path(HELLO, env, lines.append) is None
    assert "it is a shim" in lines[0]
    assert find_on_path(replace(HELLO, accepts_shim=True), env, print)


def test_a_pod_gets_the_program_behind_a_link(tmp_path: Path) -> None:
    program = write_script(tmp_path / "opt/hello", "echo 1.0")
    link = write_link(tmp_path / "bin/hello", program)
    assert obtain_for_pods(HELLO, {"PATH": str(link.parent)}, print).path == str(program)


APT_WITH_A_DEAD_SOURCE = """case "$*" in
  *update) : > "$INDEX"; echo 'E: Failed to fetch gone' >&2; exit 100 ;;
  *'download sample') test -e "$INDEX" && : > sample.deb ;;
  *) echo 'E: Unable to locate package' >&2; exit 100 ;;
esac"""


def test_a_dead_source_of_apt_matters_only_if_a_package_is_missing(tmp_path: Path) -> None:
    program = write_script(tmp_path / "bin/apt-get", APT_WITH_A_DEAD_SOURCE)
    env = {"PATH": str(program.parent), "INDEX": str(tmp_path / "index")}
    apt = PrivateApt(tmp_path / "apt", env)
    assert apt.download(["sample"], tmp_path, Scope.THESE) == [tmp_path / "sample.deb"]
    with pytest.raises(LocalError, match="Unable to locate package E: Failed to fetch gone"):
        apt.download(["other"], tmp_path, Scope.THESE)


def test_the_guides_language_host_starts_on_a_machine_that_has_pulumi(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    host = write_script(tmp_path / "installed/pulumi-language-python", "exit 1")
    monkeypatch.setattr(sys, "executable", str(write_script(tmp_path / "a b/python", 'echo "$2"')))
    write_scripts(tmp_path / "bin", tmp_path / "pulumi", {"PATH": str(host.parent)})
    cloud = {"PATH_PREFIX": str(tmp_path / "bin"), "PULUMI_HOME": str(tmp_path / "pulumi")}
    addresses = {"AWS_ENDPOINT_URL": "none", ADDRESS_VARIABLE: "none"}
    install_plugins(tmp_path / "home", tmp_path / "tools", cloud | addresses)
    started = subprocess.check_output([tmp_path / "tools" / host.name], text=True)
    assert started == "clickhouse_byoc.local.plugins.language_host\n"


@pytest.mark.parametrize("minor", [13, 14, 15, 16])
def test_make_accepts_the_same_pythons_as_the_package(minor: int, tmp_path: Path) -> None:
    allowed = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["requires-python"]
    pretend = f"import sys; sys.version_info = (3, {minor}, 0); exec(sys.argv[1])"
    python = shlex.join([sys.executable, "-c", pretend])
    write_script(tmp_path / "python", f'[ "$1" = -c ] && exec {python} "$2"; echo accepted; exit 1')
    command = ["make", "-s", "venv", f"PYTHON={tmp_path}/python", f"VENV={tmp_path}/venv"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    is_allowed = f"3.{minor}" in SpecifierSet(allowed)
    assert ("accepted" in done.stdout) is is_allowed
    assert ("make PYTHON=" in done.stderr) is not is_allowed


def test_a_mounted_folder_with_a_space_is_recognized(tmp_path: Path) -> None:
    mountinfo = tmp_path / "mountinfo"
    mountinfo.write_text(r"36 35 8:1 /srv/my\040project/pod/rootfs / rw - ext4 /dev/sda1 rw")
    assert is_mounted(Path("/srv/my project/pod"), mountinfo)
    assert not is_mounted(Path("/srv/my project/other"), mountinfo)
