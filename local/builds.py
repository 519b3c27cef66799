"""Programs of pods that SQL does not need. They are built in the background, one after another, and
their pods start when they are there."""

from __future__ import annotations

import argparse
import contextlib
import os
import signal
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from components.kubernetes.images import IMAGES
from components.kubernetes.names import ImageName
from local import process
from local.cache import cache_dir
from local.errors import LocalError
from local.go_tools import (
    CERT_MANAGER,
    EXTERNAL_DNS,
    KUBE_STATE_METRICS,
    OTEL_COLLECTOR,
    TAILSCALE,
    THANOS,
    GoTool,
    ensure_built_sometime,
)
from local.instance import Instance, Nodes, write_atomically
from local.internet.acme import CERT_MANAGER_IMAGE, cert_manager_image
from local.internet.tailnet import router_image
from local.process import Launch

PROCESS = "builds"
LOWEST_PRIORITY = 19
STOPS_WITHIN_S = 5


@dataclass(frozen=True, kw_only=True)
class Build:
    """`command` is the program's path in the image of this repository."""

    tool: GoTool
    image: str
    command: str
    on_internet: Callable[[Instance, Path], dict[str, Any]] | None = None
    """For a program that calls servers on the internet: what leads it to the local ones."""


BUILDS = (
    Build(
        tool=KUBE_STATE_METRICS,
        image=IMAGES[ImageName.KUBE_STATE_METRICS].repository,
        command="/kube-state-metrics",
    ),
    Build(
        tool=TAILSCALE,
        image=IMAGES[ImageName.TAILSCALE].repository,
        command="/usr/local/bin/tailscale",
        on_internet=router_image,
    ),
    Build(tool=THANOS, image=IMAGES[ImageName.THANOS].repository, command="/bin/thanos"),
    Build(
        tool=OTEL_COLLECTOR,
        image=IMAGES[ImageName.OTEL_COLLECTOR].repository,
        command="/otelcol-contrib",
    ),
    Build(
        tool=CERT_MANAGER,
        image=CERT_MANAGER_IMAGE,
        command="/app/cmd/controller/controller",
        on_internet=cert_manager_image,
    ),
    Build(tool=EXTERNAL_DNS, image="eks/external-dns", command="/ko-app/external-dns"),
)
"""In the order in which they are built."""


def ensure_building(instance: Instance, env: Mapping[str, str]) -> None:
    """Start the process that builds what the cache lacks, unless it runs."""
    run_dir = instance.state_dir / "run"
    cache = cache_dir(env)
    if all(build.tool.target(cache).exists() for build in BUILDS):
        return
    if process.find(PROCESS, run_dir):
        return
    folder = failures_dir(instance)
    argv = [sys.executable, "-m", "local.builds", "--cache", str(cache), "--failures", str(folder)]
    launch = Launch(
        name=PROCESS,
        argv=argv,
        env={**process.without_cloud_settings(env), "PYTHONUNBUFFERED": "1"},
        folder=instance.checkout,
    )
    process.start(launch, run_dir, instance.logs_dir)


def stop_building(instance: Instance) -> None:
    run_dir = instance.state_dir / "run"
    if running := process.find(PROCESS, run_dir):
        process.stop(running, run_dir, grace_s=STOPS_WITHIN_S)


def later_images(instance: Instance, cache: Path) -> dict[str, dict[str, Any]]:
    """Entries of the image map, which name programs before they exist."""
    return {build.image: later_image(build, instance, cache) for build in BUILDS}


def later_image(build: Build, instance: Instance, cache: Path) -> dict[str, Any]:
    tool = build.tool
    program = str(tool.target(cache) / tool.name)
    image: dict[str, Any] = {
        "entrypoint": [program],
        "commands": {build.command: [program], tool.name: [program]},
        # The folder of the program may not exist when a genuine node starts.
        "read_only": [str(tool.target(cache).parent)],
        "delivery": {
            "program": program,
            "message": f"{tool.name} {tool.version} is still being built, see `byoc local logs"
            f" {PROCESS}`",
            "failure": str(failure_file(failures_dir(instance), tool)),
        },
    }
    if build.on_internet is None:
        return image
    if instance.nodes is Nodes.GENUINE:
        return {"why_not": f"{tool.name} cannot reach its local server from genuine nodes."}
    image["read_only"].append(str(instance.internet_authority))
    return image | build.on_internet(instance, tool.target(cache))


def failures_dir(instance: Instance) -> Path:
    return instance.state_dir / "failed-builds"


def failure_file(folder: Path, tool: GoTool) -> Path:
    return folder / tool.name


def build_all(
    builds: Sequence[Build],
    cache: Path,
    failures: Path,
    env: Mapping[str, str],
    say: Callable[[str], None],
) -> bool:
    """Returns whether all of them are there. One that fails does not keep the next from being
    built; what was wrong stands in `failures`."""
    failures.mkdir(parents=True, exist_ok=True)
    for build in builds:
        failure_file(failures, build.tool).unlink(missing_ok=True)
    for build in builds:
        try:
            ensure_built_sometime(build.tool, cache, env, say)
        except LocalError as problem:
            say(f"{problem.problem} {problem.remedy}")
            text = f"{problem.problem} {problem.remedy} Then run `byoc local up` again."
            write_atomically(failure_file(failures, build.tool), text)
    return not any(failures.iterdir())


def give_way() -> None:
    """Everything else on the machine goes first, also where each session gets its own share."""
    os.nice(LOWEST_PRIORITY)
    with contextlib.suppress(OSError):
        Path("/proc/self/autogroup").write_text(str(LOWEST_PRIORITY))


def main(argv: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m local.builds", description=__doc__)
    parser.add_argument("--cache", type=Path, required=True)
    parser.add_argument("--failures", type=Path, required=True, help="folder of what went wrong")
    given = parser.parse_args(argv)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # ends the compiler, too
    give_way()
    return 0 if build_all(BUILDS, given.cache, given.failures, process.current_env(), print) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
