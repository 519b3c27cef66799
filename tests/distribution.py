"""How `make test` distributes tests to its workers: the longest start first, and the tests of one
file, which share its fixtures, stay together. One worker leaves the local clouds to the others and
uses the CPU while they wait."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import pytest
from xdist.scheduler.loadgroup import LoadGroupScheduling

ON_A_CLOUD = (
    "tests/stack/",
    "tests/stack_gcp/",
    "tests/stack_complete/",
    "tests/upgrade/",
    "tests/package/test_first_deployment.py",
    "tests/genuine_node/",
)
"""Each running cloud takes CPU even while its test waits, so there is at most one for each core."""
LONGEST = (
    *ON_A_CLOUD,
    "tests/genuine_tools/",
    "tests/local/plugins/test_aws.py",
    "tests/control/cli/test_deploy.py",
    "tests/shapes/test_lives.py",
    "tests/faults/",
    "tests/local/clickhouse/",
    "tests/access_proof/",
    "tests/infra/test_network_life.py",
    "tests/policies/",
    "tests/test_mutation.py",
)
"""The beginnings of their names. A run prints the files that take long at its end."""
LONG_S = 20


def place(nodeid: str) -> int:
    return next((n for n, start in enumerate(LONGEST) if nodeid.startswith(start)), len(LONGEST))


class FilesTogether(LoadGroupScheduling):
    def _split_scope(self, nodeid: str) -> str:
        group = str(super()._split_scope(nodeid))
        return nodeid.partition("::")[0] if group == nodeid else group

    def _assign_work_unit(self, node: Any) -> None:
        if len(self.nodes) > 1 and node is self.nodes[-1]:
            scope = first_without_cloud(self.workqueue)
            self.workqueue.move_to_end(scope, last=False)
        super()._assign_work_unit(node)


def first_without_cloud(queue: Mapping[str, Iterable[str]]) -> str:
    """The first of all if nothing else is left."""
    free = (scope for scope, ids in queue.items() if not next(iter(ids)).startswith(ON_A_CLOUD))
    return next(free, next(iter(queue)))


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
