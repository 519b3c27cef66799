"""Compares the rows per second of `byoc simulate` with a replay that decides every minute."""

from __future__ import annotations

import argparse

from benchmarks.measure import in_turn, report_ratio
from clickhouse_byoc.simulate.load import Pattern, generate_load
from clickhouse_byoc.simulate.replay import replay
from clickhouse_byoc.simulate.setting import Policy, Setting
from tests.simulate.minute_by_minute import minute_by_minute

GOAL = 0.1


def main() -> None:
    asked = argparse.ArgumentParser()
    asked.add_argument("--hours", type=int, default=24 * 14)
    asked.add_argument("--runs", type=int, default=3)
    options = asked.parse_args()
    load = generate_load(Pattern.DAILY, hours=options.hours, cpu_cores=6, memory_gib=12)
    for policy in Policy:
        setting = Setting(policy=policy)
        subject, baseline = in_turn(
            {
                f"{policy}": lambda setting=setting: replay(load, setting),
                f"{policy}, every minute": lambda setting=setting: minute_by_minute(load, setting),
            },
            runs=options.runs,
            warm_ups=0,
        )
        report_ratio(subject, baseline, goal=GOAL)
        ours, theirs = (load.minutes / each.median_s for each in (subject, baseline))
        print(f"{ours:,.0f} rows a second; every minute: {theirs:,.0f}\n")


if __name__ == "__main__":
    main()
