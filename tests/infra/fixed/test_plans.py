"""A plan changes only what the update changes, for every accepted change of every key.

A provider takes an unknown input for a changed one. So no input of an existing resource may be
unknown in the preview if the update leaves it as it is.
"""

from collections.abc import Iterator
from functools import reduce

import pytest

from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.fixed.guard import refused_changes
from tests.engine import Run
from tests.infra.config.documents import Document
from tests.infra.fixed import aws_cases, azure_cases, gcp_cases
from tests.infra.fixed.changes import packed, valid_changes
from tests.infra.fixed.runs import deployed

pytestmark = pytest.mark.timeout(900)

CLOUDS = {"aws": aws_cases.CASES, "gcp": gcp_cases.CASES, "azure": azure_cases.CASES}
DEPLOYED = [(cloud, name) for cloud, cases in CLOUDS.items() for name in cases.deployed]


def find_false_changes(before: Run, document: Document) -> Iterator[str]:
    config = parse(document)
    plan, update = deployed(config, before, preview=True), deployed(config, before)
    old, planned, new = ({r.urn: r for r in run.resources} for run in (before, plan, update))
    yield from (f"only one of plan and update has {urn}" for urn in planned.keys() ^ new.keys())
    for urn in old.keys() & planned.keys() & new.keys():
        for key, value in old[urn].inputs.items():
            if new[urn].inputs.get(key) == value != planned[urn].inputs.get(key):
                yield f"{old[urn].name}: {key}"


@pytest.mark.parametrize(("cloud", "name"), DEPLOYED)
def test_a_plan_has_no_change_that_the_update_lacks(cloud: str, name: str) -> None:
    document = CLOUDS[cloud].deployed[name]
    before = deployed(parse(document))
    changes = valid_changes(document, CLOUDS[cloud])
    accepted = [change for change, config in changes if not refused_changes(before.state, config)]
    found = set()
    for group in packed(accepted, document):
        after = reduce(lambda done, change: change.applied(done), group, document)
        found.update(find_false_changes(before, after))
    assert found == set()
