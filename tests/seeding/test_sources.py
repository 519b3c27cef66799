from dataclasses import replace

import pytest

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.warehouse_spec import Disk
from clickhouse_byoc.scaling.seeds import SeedPhase, SeedRecord
from clickhouse_byoc.seeding.contract_results import Pair, results_from, why_untested
from clickhouse_byoc.seeding.sources import Candidate, plan_seed, why_not_seeded
from tests.warehouses.samples import LAKE

SEEDED = replace(LAKE, disk=Disk.OBJECT_STORAGE, seeding=True)
IMAGE = "registry:5000/clickhouse-server:26.9"
GOOD = Candidate(rid="m", read_only=False, image=IMAGE, version="26.9.2.1", in_sync=True)


def test_the_source_is_the_first_writer_that_is_in_sync_and_tested() -> None:
    candidates = [
        replace(GOOD, rid="z"),
        replace(GOOD, rid="a", read_only=True),
        replace(GOOD, rid="b", in_sync=False),
        replace(GOOD, rid="c", version="26.8.1.1"),
        GOOD,
    ]
    assert plan_seed(SEEDED, IMAGE, candidates, "", {}) == SeedRecord(
        phase=SeedPhase.OPEN, source="m"
    )


def test_the_image_of_the_source_has_the_version_that_the_source_reports() -> None:
    plan = plan_seed(SEEDED, "server:26.8", [replace(GOOD, image="server:26.8")], "", {})
    assert plan == SeedRecord(phase=SeedPhase.OPEN, source="m")


COPIES = {
    "disk objectStorage": (replace(SEEDED, disk=Disk.VOLUME), IMAGE, GOOD),
    "storageProfile replicated": (replace(SEEDED, profile="zero_copy"), IMAGE, GOOD),
    "takes writes": (SEEDED, IMAGE, replace(GOOD, read_only=True)),
    "was in sync": (SEEDED, IMAGE, replace(GOOD, in_sync=False)),
    "from version 26.8.1.1 to 26.9": (SEEDED, IMAGE, replace(GOOD, image="", version="26.8.1.1")),
    "from version 26.8.1.1 to 26.8.1.1": (SEEDED, IMAGE, replace(GOOD, version="26.8.1.1")),
    "from version 26.9.2.1 to 26.10": (SEEDED, "server:26.10", GOOD),
    "to latest": (SEEDED, "server:latest", replace(GOOD, image="server:latest")),
}


@pytest.mark.parametrize(("why", "case"), COPIES.items(), ids=COPIES.keys())
def test_otherwise_the_replica_copies(why: str, case: tuple[Warehouse, str, Candidate]) -> None:
    warehouse, image, candidate = case
    plan = plan_seed(warehouse, image, [candidate], "", {})
    assert plan and plan.phase is SeedPhase.COPIED and plan.doubt and why in plan.doubt.why


PASSED = '{"result": "passed", "at": "2026-12-01T10:00:00Z"}'
FAILED = PASSED.replace("passed", "failed")
OLD, NEW, BUILT_IN = "26.8.1.1", "26.8.40.7", "26.9.2.1"
RECORDS = {
    "nothing": (NEW, NEW, {}, "is not tested"),
    "its own pass": (NEW, NEW, {(NEW, NEW): PASSED}, ""),
    "a pass of another patch": (OLD, NEW, {(OLD, OLD): PASSED}, ""),
    "a pass of each release alone": (NEW, BUILT_IN, {(NEW, NEW): PASSED}, "is not tested"),
    "a pass of the upgrade": (NEW, BUILT_IN, {(OLD, "26.9"): PASSED}, ""),
    "a pass in the other direction": (BUILT_IN, NEW, {(NEW, BUILT_IN): PASSED}, "is not tested"),
    "a failure of a built-in pair": (BUILT_IN, "26.9", {(BUILT_IN, BUILT_IN): FAILED}, "failed"),
    "a failure of another release": (BUILT_IN, BUILT_IN, {(NEW, NEW): FAILED}, ""),
    "patches that disagree": (OLD, NEW, {(OLD, OLD): PASSED, (NEW, NEW): FAILED}, "failed"),
    "a patch that fixes it": (NEW, NEW, {(OLD, OLD): FAILED, (NEW, NEW): PASSED}, ""),
    "a pass of a moving tag": (NEW, "latest", {(NEW, "latest"): PASSED}, "must be a version"),
}


@pytest.mark.parametrize(("source", "target", "held", "why"), RECORDS.values(), ids=RECORDS.keys())
def test_what_the_recorded_results_allow(source: str, target: str, held: dict, why: str) -> None:
    results = results_from({"_to_".join(pair): text for pair, text in held.items()})
    found = why_untested(Pair(source=source, target=target), results)
    assert why in found and bool(why) == bool(found)


@pytest.mark.parametrize(
    "text",
    ["", "passed", "[]", "1", '{"result": "passed"}', '{"result": "passed", "at": 1}', PASSED[:-1]],
)
def test_a_damaged_record_may_have_been_a_failure(text: str) -> None:
    results = results_from({"note": PASSED, f"{BUILT_IN}_to_26.9": text})
    assert "is not tested" in why_untested(Pair(source=BUILT_IN, target="26.9"), results)


def test_only_a_scratch_warehouse_seeds_whatever_is_recorded() -> None:
    pair, results = Pair(source=NEW, target=NEW), results_from({f"{NEW}_to_{NEW}": FAILED})
    assert why_not_seeded(SEEDED, pair, results)
    assert not why_not_seeded(replace(SEEDED, scratch=True), pair, results)
    assert why_not_seeded(replace(SEEDED, scratch=True, seeding=False), pair, results)


@pytest.mark.parametrize(
    ("target", "options"),
    [
        (NEW, f"seeding --server-version {NEW}"),
        ("26.8.4", f"seeding-upgrade --server-version {NEW} --upgrade-to 26.8.4"),
    ],
)
def test_the_reason_names_the_command_that_tests_the_pair(target: str, options: str) -> None:
    assert f"`byoc verify --only {options}`" in why_untested(Pair(source=NEW, target=target), {})
