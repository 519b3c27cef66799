"""The image of the control plane, with few dependencies and stand-ins for Pulumi's programs."""

from __future__ import annotations

import subprocess
import sys
import tarfile
from importlib.metadata import version
from pathlib import Path

import pytest

from clickhouse_byoc.infra.images import server_contents
from clickhouse_byoc.infra.images.control_image import build
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.manifest import ImageError
from clickhouse_byoc.infra.images.server_contents import PLUGINS, plugin_file
from clickhouse_byoc.infra.images.server_image import NAME, SERVER, own_architecture, settings
from tests.infra.images.base_image import base
from tests.programs import program

ROOT = Path(__file__).parents[3]
OFFICIAL = ("pulumi", "pulumi-language-python", "pulumi-language-python-exec")
"""What Pulumi's official release has for Python, since 3.221."""
FEW = (
    *("annotated-doc", "typer", "click", "shellingham", "typing-extensions", "rich"),
    *("markdown-it-py", "mdurl", "pygments"),
)


@pytest.fixture
def pulumi(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Its programs, installed."""
    monkeypatch.setenv("PULUMI_HOME", str(tmp_path / "home"))
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    files = [tmp_path / "bin" / name for name in OFFICIAL]
    files += [plugin_file(name, version(sdk)) for name, sdk in PLUGINS.items()]
    for file in files:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("#!/bin/sh\n")
        file.chmod(0o755)
    return tmp_path


@pytest.fixture
def short_lock(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The real one has 87 packages."""
    entries = server_contents.LOCK.read_text().split("\n")
    kept, keep = [], False
    for line in entries:
        if not line.startswith((" ", "#")):
            keep = line.partition("==")[0] in FEW
        if keep:
            kept.append(line)
    (file := tmp_path / "short.lock").write_text("\n".join(kept))
    monkeypatch.setattr(server_contents, "LOCK", file)


def test_it_runs_the_product_and_has_pulumi(pulumi: Path, short_lock: None) -> None:
    layout = Layout(pulumi / "built").create()
    below = base(pulumi, "PYTHON_VERSION=3.14.8")
    architecture = own_architecture()
    build(
        layout,
        str(below),
        recipe=SERVER,
        version="1.2.3",
        architectures=[architecture],
        say=print,
    )
    [entry] = layout.manifest(f"{NAME}:1.2.3").document["manifests"]
    layer = layout.manifest(entry["digest"]).document["layers"][-1]["digest"]
    with tarfile.open(layout.blob(layer)) as tar:
        tar.extractall(pulumi / "root", filter="data")
    programs = {file.name for file in (pulumi / "root" / "opt" / "byoc" / "bin").iterdir()}
    assert programs == {"byoc", *OFFICIAL, *(f"pulumi-resource-{name}" for name in PLUGINS)}
    assert not (pulumi / "root" / "app" / "local").exists()
    done = subprocess.run(
        [sys.executable, "-I", "-c", START, str(pulumi / "root" / "app"), "--version"],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.stdout.strip() == version("clickhouse-byoc"), done.stderr


START = """
import sys
sys.path[:] = [sys.argv.pop(1), *(each for each in sys.path if "site-packages" not in each)]
sys.meta_path = [each for each in sys.meta_path if "editable" not in repr(each)]
from clickhouse_byoc.cli.main import main
main()
"""


def test_missing_programs_are_named_with_the_way_to_get_them(pulumi: Path) -> None:
    plugin_file("aws", version("pulumi-aws")).unlink()
    with pytest.raises(ImageError, match="pulumi plugin install resource aws v7"):
        server_contents.pulumi_programs()


def test_another_processor_is_refused(tmp_path: Path) -> None:
    other = "arm64" if own_architecture() == "amd64" else "amd64"
    with pytest.raises(ImageError, match="must be built on such a machine"):
        server_contents.fill(tmp_path, other, "3.14")


def test_pulumi_locks_a_stack_as_the_user_of_the_image(tmp_path: Path) -> None:
    """The base image has no name for that user."""
    image = settings("1.2.3")
    user, group = image.user.split(":")
    (tmp_path / "Pulumi.yaml").write_text("name: some\nruntime: python\n")
    env = {name: value.replace("/data", str(tmp_path)) for name, value in image.env.items()}
    env |= {
        "PULUMI_BACKEND_URL": f"file://{tmp_path}",
        "PULUMI_CONFIG_PASSPHRASE": "only for tests",
        "PULUMI_SKIP_UPDATE_CHECK": "true",
    }
    container = [program("bwrap"), "--dev-bind", "/", "/", "--unshare-user"]
    done = subprocess.run(
        [*container, "--uid", user, "--gid", group, program("pulumi"), "stack", "init", "acme"],
        cwd=tmp_path,
        env=env,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
