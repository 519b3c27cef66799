"""A deployment of the last release goes on under today's program, controller and plugins."""

from __future__ import annotations

import json
from dataclasses import replace
from functools import partial
from operator import attrgetter

import pytest

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.infra.config.cluster import NEW_CLUSTERS
from tests.stack.aged import aged_in
from tests.stack.load import SERVICES, every_row_is_there_once
from tests.stack.operating import service as service_of
from tests.stack.sql import connect, replica_addresses, service_address
from tests.upgrade.holdings import (
    ANSWERS,
    SAVED_QUERY,
    add_file,
    answers,
    await_files,
    clickhouse_images,
    cloud,
    objects,
    part_storage,
    prometheus_image,
    saved_queries,
)
from tests.upgrade.pools import NEW_MAXIMUM, OLD_MAXIMUM, read_pool_size
from tests.upgrade.released import LAST, Release
from tests.upgrade.scenario import BACKUP, OLD_COPY, RESTORED, Deployed, Upgraded, replicas
from tests.waiting import wait_for


@pytest.fixture(
    scope="module",
    params=[LAST, replace(LAST, cloud=Cloud.KUBERNETES, edits={})],
    ids=attrgetter("name"),
)
def release(request: pytest.FixtureRequest) -> Release:
    return request.param


def test_no_row_is_lost_and_no_query_fails(old: Deployed, upgraded: Upgraded) -> None:
    assert upgraded.load.failures == []
    every_row_is_there_once(upgraded.checkout, upgraded.load)
    if old.release.loads_a_bucket:
        add_file(upgraded.checkout, 3)
        await_files(upgraded.checkout, [1, 2, 3])


def test_only_outdated_replicas_are_replaced_and_not_before_the_window(
    old: Deployed, upgraded: Upgraded
) -> None:
    assert upgraded.replicas_before_window == old.replicas
    waits = "maintenance window, which opens at" in upgraded.shown_before_window
    assert waits is old.release.is_outdated
    now = replicas(upgraded.checkout)
    assert (len(now), now & old.replicas) == (len(old.replicas), set())


def test_no_node_is_removed_and_nothing_that_holds_data_is_replaced(
    old: Deployed, upgraded: Upgraded
) -> None:
    found = objects(upgraded.checkout)
    assert {name: found.get(name) for name in old.objects} == old.objects
    assert cloud(upgraded.checkout) == old.cloud
    if old.release.has_grown_pool:
        sizes = [read_pool_size(upgraded.checkout, size) for size in ("desiredSize", "maxSize")]
        assert sizes == [OLD_MAXIMUM, NEW_MAXIMUM]


def test_clickhouse_keeps_its_version(old: Deployed, upgraded: Upgraded) -> None:
    assert old.clickhouse == {
        f"clickhouse/clickhouse-{part}:{old.release.clickhouse}" for part in ("server", "keeper")
    }
    assert clickhouse_images(upgraded.checkout) == old.clickhouse


def test_kubernetes_keeps_its_version(old: Deployed, upgraded: Upgraded) -> None:
    found = [version for _, version in cloud(upgraded.checkout).get("clusters", {}).values()]
    assert found == [version for _, version in old.cloud.get("clusters", {}).values()]
    assert NEW_CLUSTERS not in found or old.release.version != "0.1.0"


def test_prometheus_is_not_downgraded(old: Deployed, upgraded: Upgraded) -> None:
    assert (
        prometheus_image(upgraded.checkout).rpartition("/")[2] == old.prometheus.rpartition("/")[2]
    )


def test_every_object_of_the_databases_is_found(old: Deployed, upgraded: Upgraded) -> None:
    for service in SERVICES:
        for address in replica_addresses(upgraded.checkout, service):
            client = connect(upgraded.checkout, address)
            wait_for(lambda c=client: answers(c) == ANSWERS, within_s=30, what=f"all at {service}")
    if old.aged:
        aged_in(upgraded.checkout, *SERVICES).check(old.aged)
        status = partial(service_of, upgraded.checkout, "primary")
        wait_for(lambda: f"{OLD_COPY}.orders" in str(status()), within_s=120, what="the repair")
        aged_in(upgraded.checkout, *SERVICES, database=OLD_COPY).check(old.aged)


def test_packed_parts_and_saved_queries_stay(old: Deployed, upgraded: Upgraded) -> None:
    """A warehouse of a release without packed parts does not begin to write them."""
    stack, has_both = upgraded.checkout, old.release.has_saved_queries
    assert old.part_storage == {"Packed" if has_both else "Full"}
    for address in replica_addresses(stack, "primary"):
        assert part_storage(connect(stack, address)) == old.part_storage
    if has_both:
        assert saved_queries(stack, "primary after the upgrade") == [SAVED_QUERY]


def test_the_backup_of_before_is_restored(old: Deployed, upgraded: Upgraded) -> None:
    stack = upgraded.checkout
    stack.byoc("backup", "restore", RESTORED, "--backup", BACKUP).ok()
    client = connect(stack, service_address(stack, RESTORED, RESTORED), warehouse=RESTORED)
    assert answers(client) == ANSWERS
    if old.aged:
        aged_in(stack, RESTORED).check(old.aged)
    warnings = json.loads(stack.byoc("status", "--json").ok().out)["identityWarnings"]
    assert any(RESTORED in each for each in warnings) is (stack.cloud is Cloud.KUBERNETES)
    assert clickhouse_images(stack) == old.clickhouse


def test_the_next_preview_is_quiet_and_the_policies_refuse_nothing_new(
    old: Deployed, upgraded: Upgraded
) -> None:
    upgraded.checkout.pulumi("preview", "--expect-no-changes").ok()
    if old.project:
        refusals = old.project.find_refusals(upgraded.checkout)
        assert refusals <= old.refusals
        assert "byoc-warehouse-data-retained" in {rule for rule, _ in refusals}
