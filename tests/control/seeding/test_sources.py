from dataclasses import replace

import pytest

from clickhouse_byoc.contract.model import Disk, Warehouse
from clickhouse_byoc.scaling.seeds import SeedPhase, SeedRecord
from clickhouse_byoc.seeding.sources import Candidate, plan_seed
from tests.control.warehouses.samples import LAKE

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
    assert plan_seed(SEEDED, IMAGE, candidates, "") == SeedRecord(phase=SeedPhase.OPEN, source="m")


def test_the_image_of_the_source_has_the_version_that_the_source_reports() -> None:
    plan = plan_seed(SEEDED, "server:26.8", [replace(GOOD, image="server:26.8")], "")
    assert plan == SeedRecord(phase=SeedPhase.OPEN, source="m")


COPIES = {
    "disk objectStorage": (LAKE, IMAGE, GOOD),
    "storageProfile replicated": (replace(SEEDED, profile="zero_copy"), IMAGE, GOOD),
    "was in sync": (SEEDED, IMAGE, replace(GOOD, in_sync=False)),
    "from version 26.8.1.1 to 26.9": (SEEDED, IMAGE, replace(GOOD, image="", version="26.8.1.1")),
    "from version 26.8.1.1 to 26.8.1.1": (SEEDED, IMAGE, replace(GOOD, version="26.8.1.1")),
    "from version 26.9.2.1 to 26.10": (SEEDED, "server:26.10", GOOD),
    "to latest": (SEEDED, "server:latest", replace(GOOD, image="server:latest")),
}


@pytest.mark.parametrize(("why", "case"), COPIES.items(), ids=COPIES.keys())
def test_otherwise_the_replica_copies(why: str, case: tuple[Warehouse, str, Candidate]) -> None:
    warehouse, image, candidate = case
    plan = plan_seed(warehouse, image, [candidate], "")
    assert plan and plan.phase is SeedPhase.COPIED and plan.doubt and why in plan.doubt.why
