"""The long mode: plays one incident after another on the stack of `make up`."""

from __future__ import annotations

import argparse
import itertools
import sys
import time

from tests.outages.faults import CHANGES, FAULTS
from tests.outages.incident import Incident, incident_of
from tests.stack.checkout import PROJECT, Checkout, shell_env

HEADER = """\
| incident | last failed request | failed requests | rows lost | critical alert pending | command |
|---|---|---|---|---|---|"""


def main() -> int:
    known = ", ".join([*CHANGES, *FAULTS])
    parser = argparse.ArgumentParser(prog="python -m tests.outages", description=__doc__)
    add = parser.add_argument
    add("incidents", nargs="*", help=f"instead of generated ones; join these with +: {known}")
    add("--seed", type=int, default=1, help="of the first incident; the next ones count up")
    add("--minutes", type=float, default=0, help="no further incident begins after this time")
    add("--lasts", type=float, default=60, metavar="SECONDS", help="how long each fault lasts")
    given = parser.parse_args()
    named = [each.split("+") for each in given.incidents]
    if unknown := set().union(*named) - {*CHANGES, *FAULTS}:
        parser.error(f"unknown: {', '.join(sorted(unknown))}. Use {known}.")
    stack = Checkout(folder=PROJECT, env=shell_env())
    deadline_s = time.monotonic() + given.minutes * 60
    print(HEADER)
    for names in named or map(incident_of, itertools.count(given.seed)):
        incident = Incident(stack=stack, names=names, lasts_s=given.lasts)
        incident.wait_for_alerts_to_end()
        outcome = incident.play()
        print(outcome, *outcome.problems[:5], sep="\n", flush=True)
        if outcome.problems:
            return 1
        if not named and time.monotonic() > deadline_s:
            break
    return 0


if __name__ == "__main__":
    sys.exit(main())
