"""An update of the local stack without changes: against its preview, and with the policies."""

from __future__ import annotations

import argparse

from benchmarks.measure import command, in_turn, report_cpu_ratio, report_ratio
from benchmarks.stack_env import ROOT, local_env

GOAL, GOAL_OF_POLICIES = 1.5, 1.2


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--policies", action="store_true", help="`byoc up` with and without them")
    given = parser.parse_args()
    env = local_env()
    if given.policies:
        argv = [str(ROOT / ".venv" / "bin" / "byoc"), "up", "--stack", "local", "--yes"]
        checked = command(argv, folder=ROOT, env=env)
        unchecked = command([*argv, "--no-policies"], folder=ROOT, env=env)
        runs = {"byoc up": checked, "byoc up --no-policies": unchecked}
    else:
        common = ["--stack", "local", "--non-interactive", "--expect-no-changes"]
        up = command(["pulumi", "up", "--yes", "--skip-preview", *common], folder=ROOT, env=env)
        preview = command(["pulumi", "preview", *common], folder=ROOT, env=env)
        runs = {"up without changes": up, "preview": preview}
    subject, baseline = in_turn(runs, runs=given.runs)
    report_ratio(subject, baseline, goal=GOAL_OF_POLICIES if given.policies else GOAL)
    report_cpu_ratio(subject, baseline)


if __name__ == "__main__":
    main()
