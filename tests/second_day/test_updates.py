"""Updates of a deployment whose pools have grown, and whose cloud refuses each change once. The
emulator says what has happened, not Pulumi's state. Each step goes on from the one before."""

from pathlib import Path

import pytest

from clickhouse_byoc.components.errors import STALE_RECORD
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.deployments import lifecycle
from clickhouse_byoc.operations.deployments.operation import Outcome
from tests.programs import program
from tests.second_day import aws, azure, gcp
from tests.second_day.kinds import find_updated_kinds
from tests.second_day.site import REFUSAL, Site

pytestmark = [pytest.mark.engine, pytest.mark.timeout(3600)]

CLOUDS = {"aws": aws.site, "gcp": gcp.site, "azure": azure.site}
MAX_UPDATES = 30


def limits(least: int, most: int) -> dict[str, int]:
    sizes = (("minNodes", least), ("maxNodes", most))
    return {f"cluster.nodePools.{pool}.{key}": n for pool in (0, 1) for key, n in sizes}


def succeeds(outcome: Outcome) -> None:
    assert outcome.ok, [each.message for each in outcome.progress.failures] or outcome.error


def sizes(site: Site) -> set[tuple[int, int, int]]:
    return set(site.pools().values())


@pytest.mark.parametrize("cloud", CLOUDS)
def test_the_second_day(cloud: str, tmp_path: Path) -> None:
    with CLOUDS[cloud](tmp_path, Path(program("pulumi"))) as site:
        site.change(limits(3, 9))
        site.pulumi_up().check()
        keep_nodes_that_came_after_the_plan(site, tmp_path / "plan.json")
        repeat_what_plain_pulumi_failed_to_do(site)
        refused = repeat_each_refused_change(site)
        apply_a_higher_minimum(site, cloud)
        if cloud == "aws":
            refuse_what_could_remove_new_nodes(site, tmp_path / "plan.json")
        announce_a_lower_maximum(site)
    assert find_updated_kinds(cloud) - refused == set()


@pytest.mark.parametrize("cloud", CLOUDS)
def test_a_plan_has_the_steps_of_its_update(cloud: str, tmp_path: Path) -> None:
    """tests/infra/fixed/test_plans.py does this in memory for every key."""
    with CLOUDS[cloud](tmp_path, Path(program("pulumi"))) as site:
        site.change(limits(3, 9))
        site.pulumi_up().check()
        for edits in (site.additions, site.changes):
            site.change(edits)
            planned = list_steps(site.preview(tmp_path / "plan.json"))
            assert planned and list_steps(site.up(tmp_path / "plan.json")) == planned


def list_steps(outcome: Outcome) -> set[tuple[str, str]]:
    succeeds(outcome)
    return {(each.resource.urn, each.change.name) for each in outcome.progress.changed}


def keep_nodes_that_came_after_the_plan(site: Site, plan: Path) -> None:
    site.change(limits(3, 12))
    assert site.preview(plan).progress.warnings == []
    site.grow()
    succeeds(site.up(plan))
    assert sizes(site) == {(3, 6, 12)}


def repeat_what_plain_pulumi_failed_to_do(site: Site) -> None:
    site.change({"cluster.nodePools.1.maxNodes": 15})
    site.refusals.is_on = True
    assert REFUSAL in site.pulumi_up().text
    site.refusals.is_on = False
    site.refusals.seen.clear()
    again = site.pulumi_up()
    assert again.code and STALE_RECORD in again.text, again.text
    lifecycle.prepare(site.open())
    site.pulumi_up().check()
    assert site.pools() == {"system": (3, 6, 12), "workload": (3, 6, 15)}


def repeat_each_refused_change(site: Site) -> set[str]:
    """Returns the kinds of resources whose update was refused."""
    site.change(site.changes)
    site.refusals.is_on, refused = True, set()
    for _ in range(MAX_UPDATES):
        outcome = site.up()
        failed = [each for each in outcome.progress.failures if REFUSAL in each.message]
        if not failed:
            break
        refused |= {each.resource.type for each in failed}
    site.refusals.is_on = False
    succeeds(outcome)
    site.check_values()
    assert site.pools() == {"system": (3, 6, 12), "workload": (3, 6, 15)}
    site.project.preview("--refresh", "--parallel=256", "--expect-no-changes").check()
    return refused


def apply_a_higher_minimum(site: Site, cloud: str) -> None:
    """GKE and AKS leave it to their autoscalers to reach it."""
    site.change(limits(9, 15))
    site.pulumi_up().check()
    assert sizes(site) == {(9, 9 if cloud == "aws" else 6, 15)}


def refuse_what_could_remove_new_nodes(site: Site, plan: Path) -> None:
    site.change(limits(3, 18) | {"cluster.nodePools.1.volumeGib": 123})
    with pytest.raises(OperationError, match="Change the limits in one update"):
        site.preview()
    del site.document["cluster"]["nodePools"][1]["volumeGib"]
    site.change(limits(3, 15))
    succeeds(site.up())
    site.change(limits(3, 12))
    site.preview(plan)
    site.grow()
    assert not site.up(plan).ok
    assert sizes(site) == {(3, 6, 15)}


def announce_a_lower_maximum(site: Site) -> None:
    site.change(limits(3, 3))
    warnings = " ".join(site.preview().progress.warnings)
    assert "remove" in warnings and "system" in warnings and "workload" in warnings
