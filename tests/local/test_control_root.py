"""The programs in the cluster run with what their image has, and nothing else."""

from __future__ import annotations

import asyncio
import os
from pathlib import Path

import pytest

from clickhouse_byoc.common.clouds import PUBLIC_CLOUDS, Cloud
from clickhouse_byoc.local.images import control_image
from clickhouse_byoc.local.kubelet.pods.container_jail import folder_binds
from clickhouse_byoc.local.kubelet.runtime.bubblewrap import find_bubblewrap
from clickhouse_byoc.local.kubelet.runtime.container_log import ContainerLog, Rotation
from clickhouse_byoc.local.kubelet.runtime.images import read_image
from clickhouse_byoc.local.kubelet.runtime.jail import DEFAULT_PATH, Jail
from clickhouse_byoc.local.kubelet.runtime.process import start
from clickhouse_byoc.local.programs import find_control
from tests.programs import program

ROOT = Path(__file__).parents[2]

IMPORT_ALL = """
import importlib, pkgutil, sys, clickhouse_byoc
left_out = tuple(f"clickhouse_byoc.{name}" for name in sys.argv[1:])
for module in pkgutil.walk_packages(clickhouse_byoc.__path__, "clickhouse_byoc."):
    if not f"{module.name}.".startswith(tuple(f"{name}." for name in left_out)):
        importlib.import_module(module.name)
        if module.name.endswith("__main__"):
            print(module.name)
"""


@pytest.mark.parametrize("cloud", PUBLIC_CLOUDS)
def test_every_module_imports_with_the_images_own_dependencies(
    cloud: Cloud, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Except for the modules of other clouds, which nothing imports."""
    monkeypatch.setenv("PATH", f"{os.environ['PATH']}:{Path(program('bwrap')).parent}")
    found = find_control(os.environ, print, cloud)
    image = read_image(control_image(found, ROOT))
    own = (Cloud.AWS, Cloud.KUBERNETES) if cloud is Cloud.AWS else (cloud,)  # these share an image
    others = [f"clouds.{other}" for other in Cloud if other not in own]
    jail = Jail(
        folder=tmp_path / "0",
        argv=image.argv(("python", "-c", IMPORT_ALL, *others), ()),
        env={"PATH": DEFAULT_PATH, **image.env},
        binds=tuple(folder_binds(image)),
        files={},
        links={},
        hostname="controller-0",
        working_dir="",
        user=10001,
        group=10001,
        read_only_root=True,
        root=Path(image.root),
    )
    log = ContainerLog(tmp_path / "0.log", Rotation())

    async def run() -> int:
        log.open()
        isolation = find_bubblewrap()
        assert isolation
        code = await (await start(jail, isolation, log)).exit_code()
        log.close()
        return code

    code = asyncio.run(run())
    said = log.last_lines(count=20).splitlines()
    assert code == 0, said[-5:]
    assert {"clickhouse_byoc.controller.__main__", "clickhouse_byoc.data_keys.__main__"} <= set(
        said
    )
