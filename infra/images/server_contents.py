"""What the server image adds to its base: the whole product with its dependencies, and Pulumi with
its plugins, as they are installed on this machine."""

from __future__ import annotations

import os
import platform
import shutil
from contextlib import suppress
from importlib.metadata import PackageNotFoundError, distribution, version
from pathlib import Path

from clickhouse_byoc.common.folders import CODE, DISTRIBUTION, GITLAB, PACKAGE, SHARED
from clickhouse_byoc.infra.images.contents import MACHINES, add_dependencies
from clickhouse_byoc.infra.images.manifest import ImageError

LOCK = Path(__file__).with_name("server.lock")
APP, PROGRAMS = Path("app"), Path("opt", "byoc", "bin")
CLI = "pulumi"
HOSTS = ("pulumi-language-python",)
"""The language host also runs policy packs."""
HELPERS = ("pulumi-language-python-exec",)
"""Official releases ship these next to the language hosts."""
PLUGINS = {"aws": "pulumi-aws", "kubernetes": "pulumi-kubernetes"}
"""Maps each plugin to the distribution of its SDK, which has the same version."""
OPTIONAL_PLUGINS = {"gcp": "pulumi-gcp", "azure": "pulumi-azure"}
"""These are included if installed. Otherwise Pulumi downloads them when it needs them."""
COMMAND = "#!/bin/sh\nexec python -c 'from clickhouse_byoc.cli.main import main; main()' \"$@\"\n"


def fill(root: Path, architecture: str, python: str) -> None:
    if MACHINES[architecture] != platform.machine():
        raise ImageError(
            f"the server image for {architecture} must be built on such a machine: it gets the "
            "Pulumi programs that are installed there"
        )
    programs = pulumi_programs()
    add_dependencies(root / APP, architecture=architecture, python=python, lock=LOCK)
    add_product(root / APP)
    folder = root / PROGRAMS
    folder.mkdir(parents=True)
    for program in programs:
        shutil.copyfile(program, folder / program.name)
    (folder / "byoc").write_text(COMMAND)
    for program in folder.iterdir():
        program.chmod(0o755)


def add_product(app: Path) -> None:
    """Copies the package in the layout of an installation, even from a checkout."""
    shutil.copytree(PACKAGE, app / PACKAGE.name, ignore=ignored_names)
    for file in (*SHARED, GITLAB):
        target = app / PACKAGE.name / file
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(CODE / file, target)
    about = app / f"clickhouse_byoc-{version(DISTRIBUTION)}.dist-info"
    about.mkdir()
    (about / "METADATA").write_text(distribution(DISTRIBUTION).read_text("METADATA") or "")


def ignored_names(folder: str, _: list[str]) -> set[str]:
    return {"__pycache__", "local"} if Path(folder) == PACKAGE else {"__pycache__"}


def pulumi_programs() -> list[Path]:
    """Raises ImageError with the commands that install what is missing."""
    missing = []
    found = []
    for name in (CLI, *HOSTS):
        if path := shutil.which(name):
            found.append(Path(path).resolve())
        else:
            missing.append(f"{name}: https://www.pulumi.com/docs/install/")
    for name in HELPERS:
        if path := shutil.which(name):
            found.append(Path(path).resolve())
    for name, sdk in PLUGINS.items():
        plugin = plugin_file(name, version(sdk))
        if plugin.exists():
            found.append(plugin)
        else:
            missing.append(f"{plugin.name}: pulumi plugin install resource {name} v{version(sdk)}")
    for name, sdk in OPTIONAL_PLUGINS.items():
        with suppress(PackageNotFoundError):
            found += filter(Path.exists, [plugin_file(name, version(sdk))])
    if missing:
        raise ImageError("install Pulumi's programs first:\n  " + "\n  ".join(missing))
    return found


def plugin_file(name: str, release: str) -> Path:
    home = Path(os.environ.get("PULUMI_HOME") or Path.home() / ".pulumi")
    return home / "plugins" / f"resource-{name}-v{release}" / f"pulumi-resource-{name}"
