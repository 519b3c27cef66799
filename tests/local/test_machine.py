"""What `make up` says in its first second on a machine where it cannot work."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.instance import write_atomically
from clickhouse_byoc.local.machine import Machine, require_supported

LINUX = Machine("linux", "arm64")
WORKS = "#!/bin/sh\n"
REFUSES = "#!/bin/sh\necho 'write failed /proc/self/uid_map' >&2\nexit 1\n"
DEBIAN = {"unshare": WORKS, "nsenter": WORKS, "apt-get": WORKS}


def check(folder: Path, machine: Machine, programs: dict[str, str]) -> None:
    for name, text in programs.items():
        write_atomically(folder / "bin" / name, text, mode=0o755)
    require_supported(machine, {"PATH": str(folder / "bin")}, folder / "sys")


@pytest.mark.parametrize(
    ("machine", "programs", "said"),
    [
        (Machine("darwin", "arm64"), DEBIAN, "this is macOS. Use the dev container"),
        (Machine("windows", "amd64"), DEBIAN, "this is Windows. Use the dev container"),
        (Machine("linux", "riscv64"), DEBIAN, "x86-64 or arm64 processor, and this is riscv64"),
        (LINUX, {}, "Install the package util-linux"),
        (LINUX, DEBIAN | {"unshare": REFUSES}, "uid_map If this is a container"),
    ],
)
def test_the_reason_comes_with_a_remedy(tmp_path, machine, programs, said) -> None:
    with pytest.raises(LocalError, match=said):
        check(tmp_path, machine, programs)


def test_ubuntu_is_told_the_setting_that_forbids_namespaces(tmp_path: Path) -> None:
    write_atomically(tmp_path / "sys/kernel/apparmor_restrict_unprivileged_userns", "1\n")
    with pytest.raises(LocalError) as caught:
        check(tmp_path, LINUX, DEBIAN | {"unshare": REFUSES})
    assert caught.value.remedy.endswith("sysctl -w kernel.apparmor_restrict_unprivileged_userns=0")
    check(tmp_path, LINUX, {"bwrap": WORKS})  # an installed one may have an AppArmor profile


def test_without_apt_haproxy_must_be_installed(tmp_path, monkeypatch) -> None:
    which = shutil.which
    monkeypatch.setattr(shutil, "which", lambda name, path: which(name, path=f"{tmp_path}/bin"))
    with pytest.raises(LocalError, match="dnf install haproxy"):
        check(tmp_path, LINUX, {"unshare": WORKS, "nsenter": WORKS})
    check(tmp_path, LINUX, {"haproxy": WORKS})
