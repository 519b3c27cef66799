"""How `make test` distributes tests to its workers: the longest start first, and the tests of one
file, which share its fixtures, stay together.

A local cloud takes 0.3 cores for as long as it runs, so its tests should not be slowed down. They
still leave a sixth of the CPU idle. One worker more than there are cores uses that: it has a low
priority, so it takes only tests that do not depend on timing.
"""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import pytest
from xdist.scheduler.loadgroup import LoadGroupScheduling

LONGEST = (
    "tests/stack/",
    "tests/upgrade/",  # early: its clients and those of the last tests above slow each other down
    "tests/stack_gcp/",
    "tests/stack_complete/",
    "tests/package/test_first_deployment.py",
    "tests/genuine_node/",
    "tests/control/cli/test_deploy.py",
    "tests/faults/",
    "tests/control/server/provisioning/test_wizard.py",
    "tests/control/server/provisioning/test_worker.py",
    "tests/local/clickhouse/",
)
"""The beginnings of their names. A run prints the files that take long at its end."""
UNTIMED = (
    "tests/local/plugins/test_aws.py",
    "tests/shapes/",
    "tests/local/plugins/gcp/",
    "tests/genuine_tools/",
    "tests/test_without_a_cloud.py",
    "tests/access_proof/",
    "tests/test_mutation.py",
    "tests/policies/",
    "tests/infra/",
    "tests/components/aws/",
    "tests/components/gcp/",
    "tests/control/controller/test_faults.py",
    "tests/control/simulate/",
    "tests/control/scaling/",
    "tests/control/warehouses/",
    "tests/local/aws/",
    "tests/local/gcp/",
    "tests/permissions/",
    "tests/inputs/",
)
"""Tests that do not depend on timing, longest first. The other workers take them last."""
LONG_S = 20
EXTRA_NICENESS = 5


def place(nodeid: str) -> int:
    places = [*enumerate(LONGEST, -len(LONGEST)), *enumerate(UNTIMED, 1)]
    return next((number for number, start in places if nodeid.startswith(start)), 0)


def first_untimed(queue: Mapping[str, Iterable[str]]) -> str | None:
    """The first unit of work that the extra worker may take."""
    units = queue.items()
    return next((unit for unit, ids in units if all(i.startswith(UNTIMED) for i in ids)), None)


class FilesTogether(LoadGroupScheduling):
    def _split_scope(self, nodeid: str) -> str:
        group = str(super()._split_scope(nodeid))
        return nodeid.partition("::")[0] if group == nodeid else group

    def _assign_work_unit(self, node: Any) -> None:
        if is_extra(node.gateway.id):
            unit = first_untimed(self.workqueue)
            if unit is None:
                node.shutdown()
                return
            self.workqueue.move_to_end(unit, last=False)
        super()._assign_work_unit(node)


def is_extra(worker: str) -> bool:
    return int(worker.removeprefix("gw")) >= len(os.sched_getaffinity(0))


def long_files(reports: Iterable[Any]) -> Iterator[str]:
    """Time of set-up, tests and tear-down, by file and by worker."""
    files: Counter[str] = Counter()
    workers: Counter[str] = Counter()
    for report in reports:
        files[report.nodeid.partition("::")[0]] += report.duration
        if node := getattr(report, "node", None):
            workers[node.gateway.id] += report.duration
    long = [f"{spent:6.0f} s  {file}" for file, spent in files.most_common() if spent > LONG_S]
    if long:
        yield from (f"{spent:6.0f} s  worker {name}" for name, spent in sorted(workers.items()))
        yield from long


def timed(reporter: pytest.TerminalReporter) -> Iterator[Any]:
    for reports in reporter.stats.values():
        yield from (report for report in reports if hasattr(report, "duration"))
