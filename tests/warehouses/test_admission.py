from dataclasses import replace
from datetime import timedelta

import pytest

from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.service_spec import Access, Desired, Role
from clickhouse_byoc.contract.warehouse_spec import Disk
from clickhouse_byoc.warehouses.admission import Refusal, admit, admit_stop
from tests.warehouses.samples import DEPLOYMENT, LAKE, MAIN, NOW, READER

LATER = NOW + timedelta(minutes=5)
SECOND = replace(MAIN, name="second", created_at=LATER)
OTHERS = tuple(
    replace(READER, name=f"reader{n}", created_at=NOW + timedelta(seconds=n)) for n in range(1, 5)
)
SIXTH = replace(READER, name="sixth", created_at=LATER)
ON_OBJECTS = replace(LAKE, disk=Disk.OBJECT_STORAGE)
NO_BUCKET = replace(DEPLOYMENT, data_bucket="")

CASES = {
    "the first primary": (MAIN, LAKE, (MAIN,), None),
    "a reader beside it": (READER, LAKE, (MAIN, READER), None),
    "an older primary stays": (MAIN, LAKE, (MAIN, SECOND), None),
    "a second primary": (SECOND, LAKE, (MAIN, SECOND), Refusal.SECOND_PRIMARY),
    "a reader without primary": (READER, LAKE, (READER,), Refusal.NO_PRIMARY),
    "no warehouse": (MAIN, None, (MAIN,), Refusal.NO_WAREHOUSE),
    "the fifth service": (OTHERS[-1], LAKE, (MAIN, *OTHERS), None),
    "the sixth service": (SIXTH, LAKE, (MAIN, *OTHERS, SIXTH), Refusal.TOO_MANY_SERVICES),
    "a primary of another warehouse": (MAIN, LAKE, (replace(SECOND, warehouse="pond"),), None),
}


@pytest.mark.parametrize(
    ("service", "warehouse", "neighbours", "refusal"), CASES.values(), ids=CASES.keys()
)
def test_admission(
    service: Service,
    warehouse: Warehouse | None,
    neighbours: tuple[Service, ...],
    refusal: Refusal | None,
) -> None:
    verdict = admit(service, warehouse, DEPLOYMENT, neighbours)
    assert verdict.refusal == refusal
    assert bool(verdict.message) == (refusal is not None)


def test_data_on_objects_needs_a_bucket() -> None:
    assert admit(MAIN, ON_OBJECTS, DEPLOYMENT, ()).accepted
    assert admit(MAIN, ON_OBJECTS, NO_BUCKET, ()).refusal is Refusal.NO_DATA_BUCKET
    assert admit(MAIN, LAKE, NO_BUCKET, ()).accepted


SHARED = replace(ON_OBJECTS, profile="smt")
MIRRORED = "1.dkr.ecr.eu-central-1.amazonaws.com/clickhouse/clickhouse-server:26.9"
ENGINES = {
    "the public image": (SHARED, DEPLOYMENT, Refusal.NO_ENGINE),
    "a copy of it": (SHARED, replace(DEPLOYMENT, image_server=MIRRORED), Refusal.NO_ENGINE),
    "the vendor's": (SHARED, replace(DEPLOYMENT, image_server="vendor/server:26.9"), None),
    "one that the warehouse names": (replace(SHARED, image="vendor/server"), DEPLOYMENT, None),
    "another profile": (ON_OBJECTS, DEPLOYMENT, None),
}


@pytest.mark.parametrize(
    ("warehouse", "deployment", "refusal"), ENGINES.values(), ids=ENGINES.keys()
)
def test_a_shared_engine_needs_an_image_that_has_it(
    warehouse: Warehouse, deployment: Deployment, refusal: Refusal | None
) -> None:
    """system.table_engines of the public 26.9.2.1 lists no Shared engine."""
    assert admit(MAIN, warehouse, deployment, ()).refusal is refusal


def test_two_services_never_share_the_names_of_their_objects() -> None:
    first = replace(MAIN, warehouse="a", name="b-c")
    second = replace(MAIN, warehouse="a-b", name="c", created_at=LATER)
    pond = replace(LAKE, name="a-b")
    assert admit(second, pond, DEPLOYMENT, (first,)).refusal is Refusal.NAME_TAKEN
    peers = replace(READER, name="main-replicas", created_at=LATER)
    assert admit(peers, LAKE, DEPLOYMENT, (MAIN, peers)).refusal is Refusal.NAME_TAKEN


@pytest.mark.parametrize("access", [Access.READ_ONLY, Access.READ_WRITE])
def test_a_primary_with_secondaries_is_not_stopped(access: Access) -> None:
    stopped = replace(MAIN, desired=Desired.STOPPED)
    secondary = replace(READER, access=access)
    assert admit_stop(stopped, (stopped,)).accepted
    assert admit_stop(stopped, (stopped, secondary)).refusal is Refusal.PRIMARY_MUST_RUN
    assert admit_stop(MAIN, (MAIN, secondary)).accepted
    asleep = replace(secondary, desired=Desired.STOPPED, role=Role.SECONDARY)
    assert admit_stop(asleep, (MAIN, asleep)).accepted
