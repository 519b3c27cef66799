"""The long mode: runs one script after another on the stack of `make up`."""

from __future__ import annotations

import argparse
import itertools
import os
import sys
import tempfile
import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from clickhouse_byoc.local.clickhouse.engine import provision
from clickhouse_byoc.local.instance import ClickHouse
from tests.differential.generator import MODES, script_of
from tests.differential.plain_server import plain_server, spare_address
from tests.differential.report import format_report
from tests.differential.run import Run
from tests.differential.script import Step, parse_script
from tests.differential.warehouse import warehouse_of
from tests.stack.checkout import PROJECT, Checkout, shell_env

REPORTS = PROJECT / ".byoc" / "differential"
say = partial(print, file=sys.stderr, flush=True)


def main() -> int:
    given = parser().parse_args()
    engine = provision(os.environ, say, ClickHouse(os.environ.get("BYOC_CLICKHOUSE", "auto")))
    stack = Checkout(folder=PROJECT, env=shell_env())
    REPORTS.mkdir(parents=True, exist_ok=True)
    differences = 0
    with (
        tempfile.TemporaryDirectory() as folder,
        plain_server(engine, Path(folder) / "plain", spare_address(stack)) as plain,
        warehouse_of(stack, REPORTS / "controller.log", given.patience) as warehouse,
    ):
        for name, steps in scripts(given):
            begun_s, run = time.monotonic(), Run(warehouse=warehouse, plain=plain, say=say)
            try:
                run.play(steps)
            finally:
                save_reports(name, run, steps)
            differences += len(run.found)
            took_s = time.monotonic() - begun_s
            say(f"{name}: {len(run.found)} differences in {took_s:.0f} s; {dict(run.counts)}")
            if not given.keep:
                run.clear_away()
    return int(differences > 0)


def parser() -> argparse.ArgumentParser:
    made = argparse.ArgumentParser(prog="python -m tests.differential", description=__doc__)
    add = made.add_argument
    add("--seed", type=int, default=1, help="of the first script; the next ones count up")
    add("--minutes", type=float, default=0, help="no further script begins after this time")
    add("--mode", choices=list(MODES), default="long", help="the suite runs `quick`")
    add("--replay", type=Path, metavar="FILE", help="run this script instead")
    add("--patience", type=float, default=150, metavar="SECONDS", help="for one event")
    add("--keep", action="store_true", help="do not drop a script's objects at its end")
    return made


def scripts(given: argparse.Namespace) -> Iterator[tuple[str, list[Step]]]:
    if given.replay:
        yield "replay", parse_script(given.replay.read_text())
        return
    deadline_s = time.monotonic() + given.minutes * 60
    for number in itertools.count(given.seed):
        yield f"seed-{number}", script_of(number, given.mode)
        if time.monotonic() > deadline_s:
            return


def save_reports(name: str, run: Run, steps: list[Step]) -> None:
    for number, difference in enumerate(run.found, 1):
        file = REPORTS / f"{name}-{number}.txt"
        file.write_text(report := format_report(difference, steps))
        print(f"-- {file}\n{report}", flush=True)


if __name__ == "__main__":
    sys.exit(main())
