"""An image made from a folder: what a registry and a container runtime read in it."""

import gzip
import hashlib
import json
import os
import tarfile
from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.infra.images.image import Base, Settings, made_image
from clickhouse_byoc.infra.images.layout import Layout
from tests.infra.images.small_image import write_image

SETTINGS = Settings(user="10001:10001", env={"PYTHONPATH": "/app"}, command=("python",))
NAME = "clickhouse-byoc/control:0.1.0"


@pytest.fixture
def root(tmp_path: Path) -> Path:
    folder = tmp_path / "root"
    (folder / "app").mkdir(parents=True)
    (folder / "app" / "program.py").write_text("print('here')\n")
    (folder / "bin").mkdir()
    (folder / "bin" / "run").write_text("#!/bin/sh\n")
    (folder / "bin" / "run").chmod(0o700)
    (folder / "lib").symlink_to("usr/lib")
    (folder / "tmp").mkdir()
    (folder / "tmp").chmod(0o1777)
    return folder


def read(layout: Path, digest: str) -> Any:
    return json.loads(Layout(layout).blob(digest).read_bytes())


def test_every_blob_has_the_digest_that_it_is_called_by(root: Path, tmp_path: Path) -> None:
    write_image(root, tmp_path / "out", name=NAME, settings=SETTINGS)
    blobs = list((tmp_path / "out" / "blobs" / "sha256").iterdir())
    assert len(blobs) == 3  # manifest, configuration, layer
    for blob in blobs:
        assert hashlib.sha256(blob.read_bytes()).hexdigest() == blob.name


def test_the_layer_holds_the_folder_as_roots_files(root: Path, tmp_path: Path) -> None:
    manifest = read(tmp_path, write_image(root, tmp_path, name=NAME, settings=SETTINGS))
    [layer] = manifest["layers"]
    packed = Layout(tmp_path).blob(layer["digest"])
    [diff_id] = read(tmp_path, manifest["config"]["digest"])["rootfs"]["diff_ids"]
    assert diff_id == "sha256:" + hashlib.sha256(gzip.decompress(packed.read_bytes())).hexdigest()
    with tarfile.open(packed) as tar:
        members = {member.name: member for member in tar.getmembers()}
    assert list(members) == ["app", "app/program.py", "bin", "bin/run", "lib", "tmp"]
    assert {(m.uid, m.gid, m.mtime) for m in members.values()} == {(0, 0, 0)}
    assert members["bin/run"].mode == 0o755
    assert members["app/program.py"].mode == 0o644
    assert members["tmp"].mode == 0o1777
    assert members["lib"].linkname == "usr/lib"


def test_the_digest_depends_on_the_content_alone(root: Path, tmp_path: Path) -> None:
    first = write_image(root, tmp_path / "a", name=NAME, settings=SETTINGS)
    os.utime(root / "app" / "program.py", (1, 1))
    assert write_image(root, tmp_path / "b", name=NAME, settings=SETTINGS) == first
    (root / "app" / "program.py").write_text("print('there')\n")
    assert write_image(root, tmp_path / "c", name=NAME, settings=SETTINGS) != first


def test_a_name_belongs_to_the_image_that_got_it_last(root: Path, tmp_path: Path) -> None:
    write_image(root, tmp_path, name=NAME, settings=SETTINGS)
    other = write_image(root, tmp_path, name="other:1", settings=SETTINGS)
    newest = write_image(root, tmp_path, name=NAME, settings=Settings(user="1"))
    assert [image["digest"] for image in Layout(tmp_path).images] == [other, newest]


def test_an_image_keeps_what_its_base_has_and_it_does_not_set(root: Path, tmp_path: Path) -> None:
    layout = Layout(tmp_path).create()
    docker_layer = "application/vnd.docker.image.rootfs.diff.tar.gzip"
    base = Base(
        manifest={"layers": [{"mediaType": docker_layer, "digest": "sha256:0", "size": 1}]},
        config={
            "config": {"Env": ["PATH=/bin", "LANG=C"], "User": "root", "StopSignal": "SIGINT"},
            "rootfs": {"diff_ids": ["sha256:1"]},
        },
    )
    layer = layout.put_layer(root)
    image = made_image(
        layout, base, [layer], Settings(user="101", env={"LANG": "C.UTF-8"}), "arm64"
    )
    manifest = image.document
    config = read(tmp_path, manifest["config"]["digest"])
    assert config["config"] == {
        "Env": ["PATH=/bin", "LANG=C.UTF-8"],
        "User": "101",
        "StopSignal": "SIGINT",
    }
    assert config["rootfs"]["diff_ids"] == ["sha256:1", layer.diff_id]
    assert config["architecture"] == "arm64"
    assert [each["digest"] for each in manifest["layers"]] == ["sha256:0", layer.digest]
    assert docker_layer not in json.dumps(manifest)  # the two kinds of manifest do not mix
