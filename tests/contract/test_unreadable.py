"""One object that cannot be parsed does not hide the others."""

from types import SimpleNamespace
from typing import Any
from uuid import UUID, uuid4

import pytest

from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.contract.scaling import Mode
from clickhouse_byoc.errors import UnreadableObjectError
from clickhouse_byoc.ingress.routes import routed_service
from clickhouse_byoc.ingress.services import trim_own_service
from clickhouse_byoc.operations.backups.backups import Backups
from clickhouse_byoc.operations.cluster import SERVICE
from clickhouse_byoc.operations.services.rules import check_deletion
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.server.clusters.cluster_state import ClusterState, Documents
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.services.rendered_services import render_cluster
from clickhouse_byoc.telemetry.deployment_state import deployment_state
from tests.warehouses.documents import BACKUP, PRIMARY, READER, WAREHOUSE, changed

FAULTS = {
    "a newer value": changed(READER, "spec.desired", "Hibernating"),
    "a missing field": changed(READER, "spec.memory", None),
    "a wrong type": changed(READER, "spec.memory.minGib", "8Gi"),
}
unreadable = pytest.mark.parametrize("reader", FAULTS.values(), ids=FAULTS.keys())


def fake_cluster(*documents: dict[str, Any]) -> Any:
    return SimpleNamespace(list=lambda *_: list(documents))


def stored(document: dict[str, Any]) -> dict[str, Any]:
    added = {
        "uid": str(uuid4()),
        "resourceVersion": "1",
        "creationTimestamp": "2026-01-01T00:00:00Z",
    }
    return document | {"metadata": document["metadata"] | added}


def names_in_the_api(*services: dict[str, Any]) -> list[str]:
    infrastructure = Infrastructure(id=UUID(int=1), cloud_provider="aws", region_id="eu-central-1")
    documents = Documents({SERVICE.name: [stored(each) for each in services]})
    state = ClusterState(infrastructure_id=infrastructure.id, seen_at=None, documents=documents)
    return [each.spec.name for each in render_cluster(infrastructure, state, (), None).services]


@unreadable
def test_listings_leave_it_out(reader: dict[str, Any], caplog: pytest.LogCaptureFixture) -> None:
    assert [each.name for each in Services(cluster=fake_cluster(reader, PRIMARY)).all()] == ["main"]
    assert "Service 'reader' cannot be read" in caplog.text
    assert names_in_the_api(reader, PRIMARY) == ["main"]
    [warehouse] = deployment_state({}, [WAREHOUSE], [reader, PRIMARY])["warehouses"]
    assert [each["name"] for each in warehouse["services"]] == ["main"]


def test_listings_of_warehouses_and_backups_leave_it_out() -> None:
    warehouses = fake_cluster(changed(WAREHOUSE, "spec.disk", "tape"), WAREHOUSE)
    backups = fake_cluster(changed(BACKUP, "spec.trigger", "storm"), BACKUP)
    assert len(Warehouses(cluster=warehouses).all()) == len(Backups(cluster=backups).all()) == 1


@unreadable
def test_the_ingress_still_routes_to_it(reader: dict[str, Any]) -> None:
    route = routed_service(trim_own_service(stored(reader)))
    assert route is not None
    assert (route.client_service, route.read_only) == ("lake-reader", True)


def test_an_unreadable_allowlist_admits_nobody() -> None:
    assert routed_service(changed(READER, "spec.allowlist", [{"range": "10.0.0.0/8"}])) is None


@unreadable
def test_its_primary_cannot_be_deleted(reader: dict[str, Any]) -> None:
    with pytest.raises(UnreadableObjectError, match="'reader'"):
        check_deletion(PRIMARY, [PRIMARY, reader])


def test_an_unknown_policy_only_turns_autoscaling_off() -> None:
    newer = changed(READER, "spec.scaling", {"mode": "apply", "policy": "predictive"})
    assert service_from(newer).autoscaling.mode is Mode.OFF


def test_the_api_lists_a_service_in_an_unknown_phase() -> None:
    assert names_in_the_api(READER | {"status": {"phase": "Migrating"}}) == ["reader"]
