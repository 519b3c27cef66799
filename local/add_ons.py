"""Programs of pods that the default stack does not have. Each is downloaded or built when a pod
first needs it, and the pod starts when it is there.

    python -m clickhouse_byoc.local.add_ons STATE_DIR NAME
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.components.kubernetes.images import IMAGES
from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.local import catalog, debezium
from clickhouse_byoc.local.azure_cloud import through_proxy
from clickhouse_byoc.local.cache import cache_dir
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.instance import Instance, Nodes, find_instance, write_atomically
from clickhouse_byoc.local.internet.acme import CERT_MANAGER_IMAGE, cert_manager_image
from clickhouse_byoc.local.internet.servers import start_internet
from clickhouse_byoc.local.internet.tailnet import router_image
from clickhouse_byoc.local.obtain import FoundProgram, Say, Tool, find, find_on_path, link, obtain

LOG = "add-ons"


@dataclass(frozen=True, kw_only=True)
class AddOn:
    """`command` is the program's path in the image of this repository."""

    tool: Tool
    image: str
    command: str
    on_internet: Callable[[Instance, Path], dict[str, Any]] | None = None
    """Returns the settings that redirect the program from internet servers to local ones."""
    calls_cloud: bool = False
    env: Mapping[str, str] = field(default_factory=dict)
    """Variables that the official image sets, and that its program reads."""


ADD_ONS = (
    AddOn(
        tool=catalog.KUBE_STATE_METRICS,
        image=IMAGES[ImageName.KUBE_STATE_METRICS].repository,
        command="/kube-state-metrics",
    ),
    AddOn(
        tool=catalog.TAILSCALE,
        image=IMAGES[ImageName.TAILSCALE].repository,
        command="/usr/local/bin/tailscale",
        on_internet=router_image,
    ),
    AddOn(
        tool=catalog.THANOS,
        image=IMAGES[ImageName.THANOS].repository,
        command="/bin/thanos",
        calls_cloud=True,
    ),
    AddOn(
        tool=catalog.OTEL_COLLECTOR,
        image=IMAGES[ImageName.OTEL_COLLECTOR].repository,
        command="/otelcol-contrib",
    ),
    AddOn(
        tool=catalog.CERT_MANAGER,
        image=CERT_MANAGER_IMAGE,
        command="/app/cmd/controller/controller",
        on_internet=cert_manager_image,
        calls_cloud=True,
    ),
    AddOn(tool=catalog.EXTERNAL_DNS, image="eks/external-dns", command="/ko-app/external-dns"),
    AddOn(
        tool=catalog.DEBEZIUM,
        image=IMAGES[ImageName.DEBEZIUM].repository,
        command="/debezium/run.sh",
        env=debezium.IMAGE_ENV,
    ),
)


def add_on_images(instance: Instance, env: Mapping[str, str]) -> dict[str, dict[str, Any]]:
    """Entries of the image map, which name programs before they exist."""
    return {add_on.image: add_on_image(add_on, instance, env) for add_on in ADD_ONS}


def add_on_image(add_on: AddOn, instance: Instance, env: Mapping[str, str]) -> dict[str, Any]:
    tool = add_on.tool
    program = str(installed_path(tool, instance))
    folders = [instance.programs_dir, cache_dir(env)]
    if on_path := find_on_path(tool, env, lambda _: None):
        folders.append(on_path.path.resolve().parent)
    image: dict[str, Any] = {
        "entrypoint": [program],
        "commands": {add_on.command: [program], tool.name: [program]},
        "read_only": [str(folder) for folder in folders],
        "delivery": {
            "program": program,
            "command": [sys.executable, "-m", __name__, f"{instance.state_dir}/", tool.name],
            "message": f"its program is being downloaded or built, see `byoc local logs {LOG}`",
            "failure": str(failure_file(tool, instance)),
        },
    }
    if add_on.on_internet:
        if instance.nodes is Nodes.GENUINE:
            return {"why_not": f"{tool.name} cannot reach its local server from genuine nodes."}
        image["read_only"].append(str(instance.internet_authority))
        image |= add_on.on_internet(instance, Path(program).parent)
    image["env"] = {**add_on.env, **image.get("env", {})}
    if add_on.calls_cloud and instance.cloud is Cloud.AZURE:
        image["env"] |= through_proxy(instance)
    return image


def installed_path(tool: Tool, instance: Instance) -> Path:
    return instance.programs_dir / tool.name / tool.command


def failure_file(tool: Tool, instance: Instance) -> Path:
    return instance.programs_dir / f"{tool.name}.failed"


def install(tool: Tool, instance: Instance, env: Mapping[str, str], say: Say) -> Path:
    """Returns the folder of its programs. Raises LocalError, which its pods show too."""
    with install_lock(tool, instance, fcntl.LOCK_EX):
        try:
            activate(tool, obtain(tool, env, say), instance)
        except LocalError as problem:
            text = f"{problem} Then run `byoc local up` again."
            write_atomically(failure_file(tool, instance), text)
            raise
    return installed_path(tool, instance).parent


def resume(instance: Instance, env: Mapping[str, str], say: Say) -> None:
    """Restarts the servers of the add-ons in use, and lets pods ask again for the others."""
    for tool in (add_on.tool for add_on in ADD_ONS):
        failure_file(tool, instance).unlink(missing_ok=True)
        if not installed_path(tool, instance).is_symlink():
            continue
        if found := find(tool, env, say):
            activate(tool, found, instance)
        else:  # this checkout has another version now
            installed_path(tool, instance).unlink()


def activate(tool: Tool, found: FoundProgram, instance: Instance) -> None:
    start_internet(instance, tool, found.path.parent)
    link(tool, found, installed_path(tool, instance).parent)


def is_being_installed(tool: Tool, instance: Instance) -> bool:
    try:
        with install_lock(tool, instance, fcntl.LOCK_SH | fcntl.LOCK_NB):
            return False
    except BlockingIOError:
        return True


@contextlib.contextmanager
def install_lock(tool: Tool, instance: Instance, mode: int) -> Iterator[None]:
    instance.programs_dir.mkdir(parents=True, exist_ok=True)
    with (instance.programs_dir / f"{tool.name}.lock").open("w") as lock:
        fcntl.flock(lock, mode)
        yield


def main(words: Sequence[str]) -> int:
    """The state folder is an argument, by which `byoc local down` finds this process."""
    state_dir, name = words
    instance = find_instance(Path(state_dir).parents[1])
    if instance is None:
        sys.exit(f"There is no local cloud in {state_dir}.")
    instance.logs_dir.mkdir(exist_ok=True)
    with (instance.logs_dir / f"{LOG}.log").open("a", buffering=1) as log:

        def say(line: str) -> None:
            log.write(f"{line}\n")

        try:
            install(catalog.TOOLS[name], instance, os.environ, say)
        except LocalError as problem:
            say(str(problem))
            return 1
        say(f"{name}: ready")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
