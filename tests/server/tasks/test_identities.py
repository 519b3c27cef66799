"""What commands and the API do about the pool of identities, on a genuine API server."""

import json
from collections.abc import Iterator

import pytest
import yaml
from lightkube import Client
from sqlalchemy import select

from clickhouse_byoc.contract.names import (
    FINALIZER,
    IDENTITIES_FACT,
    NAMESPACE,
    WAREHOUSE_BUCKETS_FACT,
)
from clickhouse_byoc.contract.stored_spec import restored_warehouse_spec
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.backups.backups import Backups, Source
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
from clickhouse_byoc.operations.warehouses.identities import describe_identities, list_warehouses
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure, Run
from clickhouse_byoc.warehouses.identities import NONE_FREE, REMEDY, describe_shortage
from tests.deployment_facts import deployment_facts
from tests.server.conftest import Api
from tests.server.provisioning.infrastructures import STACK_FILE
from tests.server.tasks.lake import Lake

pytestmark = pytest.mark.cluster

ACCOUNT = "byoc-servers-1"
FACTS = {IDENTITIES_FACT: json.dumps([[ACCOUNT, "data", "backups"]])}


@pytest.fixture
def full(lake: Lake) -> Iterator[Lake]:
    """The only identity is taken."""
    lake.create(serviceAccount=ACCOUNT)
    with deployment_facts(lake.cluster, FACTS):
        yield lake


def create_service(lake: Lake, name: str) -> dict:
    body = {"name": name, "provider": "aws", "region": "eu-central-1", "ipAccessList": []}
    return lake.api.client.post(f"{lake.api.organization}/services", json=body).json()


def test_without_a_free_identity_every_way_is_refused_and_leaves_nothing(full: Lake) -> None:
    full.add_backup("good")
    backups = Backups(cluster=full.cluster)
    for create in (
        lambda: Warehouses(cluster=full.cluster).create("pond", {}),
        lambda: backups.restore(Source(backup="good"), "pond", "pond"),
    ):
        with pytest.raises(OperationError) as refusal:
            create()
        assert refusal.value.remedy == REMEDY
    assert "spareIdentities" in create_service(full, "pond")["error"]
    assert (full.names(WAREHOUSE), full.names(SERVICE)) == ({"lake"}, {"shop", "side"})
    assert REMEDY in describe_identities(full.cluster)[-1]
    backups.drill(Source(backup="good"), "lake", "trial")
    assert full.object("trial", WAREHOUSE)["spec"]["serviceAccount"] == ACCOUNT


def test_deleted_warehouses_that_keep_an_identity_are_named(full: Lake) -> None:
    existing = list_warehouses(full.cluster)
    holders = {ACCOUNT: f"lake/{existing[0].uid}"}
    assert describe_shortage(holders, existing) == NONE_FREE
    holders |= {"byoc-servers-7": "gone/1", "byoc-servers-8": "/"}
    named = "gone has byoc-servers-7, an unknown one has byoc-servers-8."
    assert describe_shortage(holders, existing).endswith(f"deleted ones, {named}")


def test_the_control_plane_adds_identities_to_its_own_infrastructure(
    cluster_api: Api, kube_client: Client
) -> None:
    cluster_api.add_infrastructure(project=None, stack_file=STACK_FILE)
    full = Lake(cluster_api, kube_client)
    full.create(serviceAccount=ACCOUNT)
    with deployment_facts(full.cluster, FACTS):
        answer = create_service(full, "pond")
    assert answer["status"] == 200, answer
    with cluster_api.plane.database.read() as session:
        config = yaml.safe_load(session.scalars(select(Infrastructure.stack_file)).one())["config"]
        assert config["byoc:storage"]["spareIdentities"] == 4
        assert session.scalars(select(Run.operation)).all() == ["up"]
    assert "pond" in full.names(WAREHOUSE)


def test_warehouses_that_share_an_identity_are_named(full: Lake) -> None:
    for name in ("old", "older"):
        full.play.make(WAREHOUSE, name, {})
        change = {"metadata": {"finalizers": [FINALIZER]}}
        full.cluster.patch(WAREHOUSE, name, NAMESPACE, change)
    assert describe_identities(full.cluster)[0].startswith("old, older share one identity")


@pytest.mark.parametrize("account", [None, "byoc-servers-2", "clickhouse-server"])
def test_an_identity_cannot_be_changed(full: Lake, account: str | None) -> None:
    with pytest.raises(OperationError, match="selects where the data is"):
        full.cluster.patch(WAREHOUSE, "lake", NAMESPACE, {"spec": {"serviceAccount": account}})


def test_a_warehouse_that_has_run_cannot_get_an_identity(lake: Lake) -> None:
    lake.create()
    lake.report(WAREHOUSE, "lake", keeper={"founded": True})
    with pytest.raises(OperationError, match="selects where the data is"):
        lake.cluster.patch(WAREHOUSE, "lake", NAMESPACE, {"spec": {"serviceAccount": ACCOUNT}})


LISTED = {"serviceAccount": "warehouse-a", "dataBucket": "a", "backup": {"bucket": {"name": "b"}}}
PLACES = {
    "shared": ({}, {}),
    "from the pool": ({"serviceAccount": ACCOUNT}, {}),
    "listed": (LISTED, {}),
    "the user's account": ({"serviceAccount": "mine"}, {"serviceAccount": "mine"}),
    "the user's bucket": (
        {"dataBucket": "mine"},
        {"dataBucket": "mine", "serviceAccount": "clickhouse-server"},
    ),
}


@pytest.mark.parametrize(("original", "copy"), PLACES.values(), ids=PLACES)
def test_a_restored_copy_keeps_only_a_place_that_the_user_chose(original: dict, copy: dict) -> None:
    assert restored_warehouse_spec(original, FACTS | {WAREHOUSE_BUCKETS_FACT: "b"}) == copy
