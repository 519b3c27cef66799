"""Preview of the whole deployment against as many no-op resources with the same imports, on the
cloud that `make up` started."""

from __future__ import annotations

import argparse
import json
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from contextlib import ExitStack
from itertools import batched
from pathlib import Path

import yaml

from benchmarks.measure import command, in_turn, report_ratio
from benchmarks.stack_env import ROOT, env_with_own_state, local_instance, s3_backend
from clickhouse_byoc.common.clouds import Cloud

GOALS = {Cloud.AWS: 1.0, Cloud.GCP: 1.25, Cloud.AZURE: 1.25}
PLUGIN = (
    "from clickhouse_byoc.common.garbage_collection import collect_rarely; collect_rarely();"
    " import runpy; runpy.run_module('benchmarks.noop_plugin', run_name='__main__')"
)
"""Runs the plugin with the same garbage collection settings as the local plugins."""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--s3", action="store_true", help="keep the state in the local AWS's S3")
    parser.add_argument("--services", type=int, default=0, help="so many more, five a warehouse")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as name, ExitStack() as cleanup:
        folder = Path(name)
        env = env_with_own_state(folder)
        if given.s3:
            env["PULUMI_BACKEND_URL"] = cleanup.enter_context(s3_backend(env))
        project = deployment(folder, env)
        add_services(project / "Pulumi.bench.yaml", given.services)
        counted = count_resources(project, env)
        floor = floor_program(folder, counted, env)
        print(f"{sum(counted.values())} resources: {dict(counted)}")
        preview = ["pulumi", "preview", "--stack", "bench", "--non-interactive"]
        subject, baseline = in_turn(
            {
                "preview of the deployment": command(preview, folder=project, env=env),
                "preview of no-op resources": command(preview, folder=floor, env=env),
            },
            runs=given.runs,
        )
        report_ratio(subject, baseline, goal=GOALS[local_instance().cloud])


def deployment(folder: Path, env: dict[str, str], *, stack: str = "bench") -> Path:
    """Creates a project folder that runs this checkout's program in an empty stack."""
    project = folder / "deployment"
    project.mkdir()
    text = (ROOT / "Pulumi.yaml").read_text()
    text = text.replace("main: infra", f"main: {ROOT / 'infra'}")
    (project / "Pulumi.yaml").write_text(text.replace(".venv", str(ROOT / ".venv")))
    lines = (ROOT / f"Pulumi.{local_instance().stack}.yaml").read_text().splitlines(keepends=True)
    own = [line for line in lines if not line.startswith("encryptionsalt:")]
    (project / f"Pulumi.{stack}.yaml").write_text("".join(own))
    shutil.copytree(ROOT / ".byoc" / "local" / "secrets", project / ".byoc" / "local" / "secrets")
    init_stack(project, env, stack)
    return project


def add_services(stack_file: Path, count: int) -> None:
    document = yaml.safe_load(stack_file.read_text())
    for first, *others in batched((f"more{n}" for n in range(count)), 5, strict=False):
        services = [{"name": first, "role": "primary"}]
        services += [{"name": name, "role": "secondary"} for name in others]
        document["config"]["byoc:warehouses"].append({"name": first, "services": services})
    stack_file.write_text(yaml.safe_dump(document, sort_keys=False))


def floor_program(folder: Path, counted: Counter[str], env: dict[str, str]) -> Path:
    project = folder / "floor"
    shutil.copytree(ROOT / "benchmarks" / "floor", project)
    text = (project / "Pulumi.yaml").read_text().replace(".venv", str(ROOT / ".venv"))
    (project / "Pulumi.yaml").write_text(text)
    (project / "counts.json").write_text(json.dumps(counted))
    shutil.copy(project / f"{local_instance().cloud}_sdk.py", project / "cloud_sdk.py")
    plugin = folder / "bin" / "pulumi-resource-noop"
    plugin.parent.mkdir()
    plugin.write_text(f'#!/bin/sh\nexec {sys.executable} -c "{PLUGIN}" "$@"\n')
    plugin.chmod(0o755)
    env["PATH"] = f"{plugin.parent}:{env['PATH']}"
    env["PYTHONPATH"] = str(ROOT)
    init_stack(project, env)
    return project


def init_stack(project: Path, env: dict[str, str], stack: str = "bench") -> None:
    subprocess.run(
        ["pulumi", "stack", "init", stack, "--non-interactive"],
        cwd=project,
        env=env,
        check=True,
        capture_output=True,
    )


def count_resources(project: Path, env: dict[str, str]) -> Counter[str]:
    """Counts the components, custom resources and providers that the program registers."""
    shown = subprocess.run(
        ["pulumi", "preview", "--stack", "bench", "--non-interactive", "--json"],
        cwd=project,
        env=env,
        check=True,
        capture_output=True,
        text=True,
    ).stdout
    kinds: Counter[str] = Counter()
    for step in json.loads(shown)["steps"]:
        state = step["newState"]
        if state["type"] == "pulumi:pulumi:Stack":
            continue
        if state["type"].startswith("pulumi:providers:"):
            kinds["providers"] += 1
        else:
            kinds["custom" if state["custom"] else "components"] += 1
    return kinds


if __name__ == "__main__":
    main()
