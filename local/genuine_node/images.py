"""Images for genuine nodes: those of the node itself, and one for each program of this machine that
plays an image in the local cloud."""

from __future__ import annotations

import hashlib
import os
import platform
import shlex
import shutil
import tarfile
import tempfile
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from clickhouse_byoc.infra.images.image import Base, Settings, made_image
from clickhouse_byoc.infra.images.layout import Layout, full_name
from clickhouse_byoc.local.genuine_node.settings import PAUSE_IMAGE, mount_point

NAME_SERVICE_IMAGE = "byoc.local/coredns:1"
SYSTEM_LINKS = ("bin", "sbin", "lib", "lib32", "lib64", "libx32")
SYSTEM_FILES = ("alternatives", "ld.so.cache", "localtime", "mime.types", "protocols", "ssl")
COMMANDS = "/commands"
"""This folder is first on PATH, and has the machine's programs under the image's names for them."""
SEARCH_PATH = f"{COMMANDS}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
PEOPLE = "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n"
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}


def program_archive(program: Path, name: str, folder: Path) -> Path:
    """An image that holds one static program and nothing else."""
    with tempfile.TemporaryDirectory(dir=folder) as root:
        shutil.copy(program, Path(root, program.name))
        return write_archive(Path(root), name, folder, entrypoint=[f"/{program.name}"], env={})


def node_archives(pause: Path, coredns: Path, folder: Path) -> list[Path]:
    return [
        program_archive(pause, PAUSE_IMAGE, folder),
        program_archive(coredns, NAME_SERVICE_IMAGE, folder),
    ]


def emulated_image_archive(
    entry: Mapping[str, Any], name: str, env: Mapping[str, str], folder: Path
) -> Path:
    """Builds an image of links into the machine's folders, which every container sees. `entry`
    comes from the image map."""
    with tempfile.TemporaryDirectory(dir=folder) as root:
        create_root(Path(root), entry.get("commands") or {}, entry.get("folders") or {})
        return write_archive(
            Path(root),
            name,
            folder,
            entrypoint=entry.get("entrypoint") or [],
            env={"PATH": SEARCH_PATH, **env, **(entry.get("env") or {})},
            stop_signal=entry.get("stop_signal") or "SIGTERM",
        )


def shared_folders(entries: Iterable[Mapping[str, Any]]) -> list[Path]:
    """The folders of the machine that the images lead to, none inside another."""
    wanted = {Path("/usr"), *(Path("/etc", name) for name in (*SYSTEM_FILES, *java_settings()))}
    wanted |= {
        Path(os.path.normpath(path))
        for entry in entries
        for path in (*(entry.get("read_only") or ()), *(entry.get("folders") or {}).values())
    }
    existing = {path for path in wanted if path.exists()}
    return sorted(path for path in existing if not existing.intersection(path.parents))


def create_root(
    root: Path, commands: Mapping[str, Iterable[str]], folders: Mapping[str, str]
) -> None:
    for name in ("tmp", "var/tmp", "etc", "root", "proc", "sys", "dev", "run", COMMANDS[1:]):
        (root / name).mkdir(parents=True, exist_ok=True)
    for name in ("tmp", "var/tmp"):
        (root / name).chmod(0o1777)
    (root / "usr").mkdir()
    for path in Path("/usr").iterdir():
        (root / "usr" / path.name).symlink_to(mount_point(path))
    for place, folder in folders.items():
        link = root / place.lstrip("/")
        link.unlink(missing_ok=True)
        link.symlink_to(mount_point(Path(folder)))
    for name in SYSTEM_LINKS:
        if Path("/", name).is_symlink():
            (root / name).symlink_to(Path("/", name).readlink())
    for name in (*SYSTEM_FILES, *java_settings()):
        (root / "etc" / name).symlink_to(mount_point(Path("/etc", name)))
    (root / "etc" / "passwd").write_text(PEOPLE)
    (root / "etc" / "nsswitch.conf").write_text("hosts: files dns\n")
    for name, argv in commands.items():
        script = root / COMMANDS[1:] / name if "/" not in name else program_path(root, name)
        script.write_text(f'#!/usr/bin/sh\nexec {shlex.join(argv)} "$@"\n')
        script.chmod(0o755)


def program_path(root: Path, name: str) -> Path:
    """The image names its program by a path, which must not lead to the machine's program."""
    file = root / name.lstrip("/")
    if file.parent.is_symlink():
        file.parent.unlink()
        file.parent.mkdir()
        (file.parent / "sh").symlink_to("/usr/bin/sh")
    file.parent.mkdir(parents=True, exist_ok=True)
    return file


def java_settings() -> list[str]:
    return [path.name for path in sorted(Path("/etc").glob("java*"))]


def write_archive(
    root: Path,
    name: str,
    folder: Path,
    *,
    entrypoint: list[str],
    env: Mapping[str, str],
    stop_signal: str = "SIGTERM",
) -> Path:
    """Writes an archive that containerd can load, named after a digest of its content."""
    architecture = ARCHITECTURES[platform.machine()]
    with tempfile.TemporaryDirectory(dir=folder) as scratch:
        layout = Layout(Path(scratch)).create()
        base = Base(config={"config": {"Entrypoint": entrypoint, "StopSignal": stop_signal}})
        layer = layout.put_layer(root)
        image = made_image(layout, base, [layer], Settings(env=env), architecture)
        layout.put_manifest(full_name(name), image)
        digest = hashlib.sha256(f"{name} {image.digest}".encode()).hexdigest()[:16]
        archive = folder / f"{digest}.tar"
        with tarfile.open(archive, "w") as tar:
            tar.add(scratch, arcname=".")
    return archive
