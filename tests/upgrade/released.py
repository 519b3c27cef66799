"""A released version: its own code, in an environment of its own, on its own local cloud."""

from __future__ import annotations

import json
import shlex
import shutil
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import psutil

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.components.aws.eks_releases import today
from clickhouse_byoc.local.aws.eks.versions import DAY
from clickhouse_byoc.local.instance import STACKS, write_atomically
from tests.kube_api import launcher
from tests.programs import program
from tests.stack.checkout import PROJECT, Checkout, shell_env
from tests.stack.load import SERVICES
from tests.stack.sql import service_address
from tests.upgrade.pools import AUTOSCALED
from tests.waiting import wait_for


@dataclass(frozen=True, kw_only=True)
class Release:
    commit: str
    version: str
    edits: Mapping[str, str]
    """Of its stack file."""
    clickhouse: str = "26.9"
    has_pipes: bool = False
    """Such a release also seeds replicas, and gets its programs as the present one does."""
    has_saved_queries: bool = False
    """Such a release also writes packed parts, and its `byoc new` writes policy settings."""
    is_outdated: bool = True
    """Whether today's controller replaces its replicas."""
    cloud: Cloud = Cloud.AWS

    @property
    def name(self) -> str:
        return f"{self.commit[:8]}-{self.cloud}"

    @property
    def stack_file(self) -> str:
        return f"Pulumi.{STACKS[self.cloud]}.yaml"

    @property
    def has_aged_database(self) -> bool:
        return self.has_saved_queries and self.cloud is Cloud.AWS

    @property
    def has_grown_pool(self) -> bool:
        return self.edits == AUTOSCALED

    @property
    def loads_a_bucket(self) -> bool:
        return self.has_pipes and self.cloud is Cloud.AWS


RELEASES = (
    # A genuine server refuses its configuration for replicas of up to 24 GiB: the merge pool is
    # below the server's own thresholds. So a deployment that exists has larger ones.
    Release(
        commit="f55375277565aa88d1c74fb49a9973c0ac2097bb",
        version="0.1.0",
        edits={"memoryGib: 8": "memoryGib: 32", "m7g.2xlarge": "m7g.16xlarge"},
    ),
    # Without Tailscale, whose local server that release would have to build.
    Release(
        commit="f2fb81a8de1866f3163d6cdc0d7de1fd10436ea7",
        version="0.1.0",
        edits={"tailscale:\n    enabled: true": "tailscale:\n    enabled: false"},
    ),
    Release(
        commit="b6ff1267a350653001251fd2d593649f9fca8081",
        version="0.2.0",
        edits={},
        clickhouse="26.8.40.7",
        has_pipes=True,
    ),
    Release(
        commit="614ada3da312c86df75aff5981c6e7b4661510f7",
        version="0.3.0",
        edits={},
        clickhouse="26.8.40.7",
        has_pipes=True,
        has_saved_queries=True,
        is_outdated=False,
    ),
    Release(
        commit="99ca3c53837e5f6705135b6d7b8025ca4f01572b",
        version="0.4.0",
        edits=AUTOSCALED,
        clickhouse="26.8.40.7",
        has_pipes=True,
        has_saved_queries=True,
        is_outdated=False,
    ),
)
*EARLIER, LAST = RELEASES
LARGER_NODES = {"m6i.xlarge": "m6i.4xlarge", "m7g.2xlarge": "m7g.4xlarge"}
"""Without the autoscaler, pools do not grow on today's local cloud."""


def extract(release: Release, folder: Path) -> None:
    """Writes the files of that commit into a new folder."""
    folder.mkdir()
    commit = release.commit
    archive = git("archive", commit)
    if archive.returncode:  # a shallow clone has the newest commits alone
        git("fetch", "--depth=1", "origin", commit)
        archive = git("archive", commit)
    assert archive.returncode == 0, f"commit {commit} is needed: {archive.stderr!r}"
    subprocess.run(["tar", "-x", "-C", str(folder)], input=archive.stdout, check=True)
    assert f'\nversion = "{release.version}"' in (folder / "pyproject.toml").read_text()


def released(release: Release, folder: Path) -> Checkout:
    """The files of that commit, with the environment installed."""
    extract(release, folder)
    env = shell_env()
    env["PYTHON"] = str(Path(sys.executable).resolve())  # it refuses Python 3.15
    env[DAY] = today().isoformat()  # its EKS would go by the clock
    checkout = Checkout(folder=folder, env=env, cloud=release.cloud)
    text = (folder / release.stack_file).read_text()
    for before, after in release.edits.items():
        assert before in text
        text = text.replace(before, after)
    for before, after in LARGER_NODES.items():
        text = text.replace(before, after)
    (folder / release.stack_file).write_text(text)
    checkout.run("make", "venv").ok()
    if not release.has_pipes:
        use_present_tools(folder)
    return checkout


def start_local_cloud(checkout: Checkout) -> None:
    """The first release has no option for the cloud."""
    options = () if checkout.cloud is Cloud.AWS else ("--cloud", checkout.cloud)
    checkout.byoc("local", "up", *options).ok()


def use_present_tools(folder: Path) -> None:
    """Pulumi and Kubernetes are not what is upgraded, and building them takes minutes. The releases
    had the control plane in one program, with the flags of today's launcher. Add-ons are not built
    either: their pods start under today's kubelet."""
    kubernetes = folder / "present-tools" / "byoc-kubernetes"
    write_atomically(kubernetes, f'#!/bin/sh\nexec {shlex.join(launcher())} "$@"\n', mode=0o755)
    present = {"pulumi": program("pulumi"), kubernetes.name: str(kubernetes)}
    with (folder / "local" / "go_tools.py").open("a") as file:
        file.write(f"PRESENT = {present}\n")
        file.write("GoTool.target = lambda t, _: Path(PRESENT.get(t.name, '/absent/-')).parent\n")
    if (builds := folder / "local" / "builds.py").exists():
        builds.write_text(builds.read_text() + "BUILDS = ()\n")


def git(*arguments: str) -> subprocess.CompletedProcess[bytes]:
    return subprocess.run(["git", "-C", str(PROJECT), *arguments], capture_output=True, check=False)


def take_over(present: Checkout, old: Checkout, release: Release) -> None:
    """Let the present checkout go on with the old one's cloud: its state, its stack file, and its
    running servers.

    Account and cluster stay as they are. The kubelet is today's, since it knows how to run today's
    images: it finds the pods of the one that was killed, and they run on. The control plane is
    today's too, on the old one's database.
    """
    (present.folder / ".byoc").mkdir(exist_ok=True)
    present.state_dir.symlink_to(old.state_dir)
    shutil.copy(old.folder / release.stack_file, present.folder / release.stack_file)
    for name in ("kubelet", "control-plane") if release.has_saved_queries else ("kubelet",):
        running = json.loads((old.state_dir / "run" / f"{name}.json").read_text())
        psutil.Process(running["pid"]).kill()
    start_local_cloud(present)
    present.pulumi("stack", "select", present.stack_name).ok()
    pings = [f"http://{service_address(present, name)}:8123/ping" for name in SERVICES]
    wait_for(
        lambda: present.run("curl", "--fail", "--fail-early", "--noproxy", "*", *pings).code == 0,
        within_s=60,
        what="the new kubelet serves the addresses of the services",
    )
