"""Preview of the whole AWS deployment with the policy pack against the same preview without it.

It brings its own AWS: the local cloud need not be up.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

import yaml

from benchmarks.measure import command, in_turn, report_cpu_ratio, report_ratio
from benchmarks.stack_env import ROOT
from tests.local.aws.cloud import LocalAws, started_local_aws
from tests.local.plugins.aws_project import aws_project
from tests.local.plugins.project import STACK, Project
from tests.programs import program

GOAL = 1.20
WITH, WITHOUT = "preview with the policy pack", "preview without it"
PROGRAM = f"""
    import runpy

    runpy.run_path({str(ROOT / "infra")!r}, run_name="__main__")
"""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--warm-ups", type=int, default=1)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as name, started_local_aws(Path(name)) as aws:
        project = example(Path(name) / "project", aws)
        env = project.environment()
        preview = [str(project.cli), "preview", "--stack", STACK, "--non-interactive"]
        checked = [*preview, "--policy-pack", str(ROOT / "policies")]
        runs = {
            name: command(argv, folder=project.folder, env=env)
            for name, argv in ((WITH, checked), (WITHOUT, preview))
        }
        subject, baseline = in_turn(runs, runs=given.runs, warm_ups=given.warm_ups)
        report_ratio(subject, baseline, goal=GOAL)
        report_cpu_ratio(subject, baseline)


def example(folder: Path, aws: LocalAws) -> Project:
    """Returns the example, which satisfies every rule, as a stack without resources."""
    cli = Path(program("pulumi"))
    project = aws_project(folder, cli, aws, aws.user_key("ada"))
    project.write(PROGRAM)
    project.configure(yaml.safe_load((ROOT / "Pulumi.aws-example.yaml").read_text())["config"])
    project.init()
    return project


def report(message: str) -> None:
    print(message, file=sys.stderr)


if __name__ == "__main__":
    main()
