"""Checks that a service with all the defaults loses and hides no acknowledged row under faults."""

from __future__ import annotations

import argparse
import logging
import sys
import tempfile
from pathlib import Path

from tests.history.run import default_service, play_seeds
from tests.stack.checkout import PROJECT, Checkout, shell_env


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.history", description=__doc__)
    add = parser.add_argument
    add("--seed", type=int, default=1, help="the first one; the next ones count up")
    add("--seeds", type=int, default=6, help="how many; six in a row have every fault")
    add("--checkout", type=Path, default=PROJECT, help="the folder in which `make up` has run")
    add("--keep", action="store_true", help="leave the warehouse, which the next run then uses")
    given = parser.parse_args()
    if given.seeds < 1:
        parser.error("--seeds must be at least 1")
    logging.getLogger("clickhouse_driver").setLevel(logging.CRITICAL)
    stack = Checkout(folder=given.checkout.resolve(), env=shell_env())
    folder = Path(tempfile.mkdtemp(prefix="byoc-history-"))
    with default_service(stack, keep=given.keep) as target:
        failed = play_seeds(target, range(given.seed, given.seed + given.seeds), folder)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
