"""`byoc status` against `pulumi stack export`, which it has to run."""

from __future__ import annotations

from benchmarks.measure import command, in_turn, report_ratio
from benchmarks.stack_env import ROOT, local_env

GOAL, RUNS = 3.0, 10


def main() -> None:
    commands = {
        text: command(text.split(), folder=ROOT, env=local_env())
        for text in ("byoc status", "pulumi stack export")
    }
    report_ratio(*in_turn(commands, runs=RUNS), goal=GOAL)


if __name__ == "__main__":
    main()
