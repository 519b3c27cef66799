"""What `byoc destroy` does before the engine's part, against the genuine API server."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from lightkube.core.exceptions import ApiError
from lightkube.models.apps_v1 import DeploymentSpec
from lightkube.models.core_v1 import Container, PodSpec, PodTemplateSpec
from lightkube.models.meta_v1 import LabelSelector, ObjectMeta
from lightkube.resources.apps_v1 import Deployment
from lightkube.resources.core_v1 import Namespace
from lightkube.types import PatchType

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.contract.backup_record import backup_from
from clickhouse_byoc.contract.names import FINALIZER, KEEP_FILES, NAMESPACE
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.errors import KubeconfigError
from clickhouse_byoc.operations import waiting
from clickhouse_byoc.operations.backups.backups import Backups
from clickhouse_byoc.operations.cluster import BACKUP, PIPE, SERVICE, WAREHOUSE, Cluster, Kind
from clickhouse_byoc.operations.deployments import service_removal
from clickhouse_byoc.operations.deployments.listener import Listener
from clickhouse_byoc.operations.deployments.service_removal import (
    CONTROLLER,
    SYSTEM,
    delete_services,
)
from tests.cli.play import Play, play_on
from tests.kube_api import KubeApi
from tests.warehouses.samples import POSTGRES

pytestmark = [pytest.mark.cluster]
MEMORY = {"minGib": 8, "maxGib": 8}
PRIMARY = {"warehouse": "lake", "memory": MEMORY, "role": "primary", "replicas": 2}
SECONDARY = {**PRIMARY, "role": "secondary", "access": "readOnly", "replicas": 1}
KINDS = (SERVICE, WAREHOUSE, PIPE, BACKUP)
KAFKA = {"kafka": {"brokers": ["broker:9093"], "topics": ["clicks"]}}
CLICKS = {"table": "clicks", "columns": [{"name": "id", "type": "UInt64"}]}


@dataclass
class DeploymentSample:
    cluster: Callable[[], Cluster]


class Notes(Listener):
    def __init__(self) -> None:
        self.lines: list[str] = []

    def tell(self, text: str) -> None:
        self.lines.append(text)


def take_down(play: Play) -> list[str]:
    notes = Notes()
    deployment: Any = DeploymentSample(cluster=lambda: Cluster(play.client))
    delete_services(deployment, notes)
    return notes.lines


@pytest.fixture
def play(kube_api: KubeApi, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Play]:
    made = play_on(kube_api)
    monkeypatch.setattr(waiting, "POLL_INTERVAL_S", 0.05)
    made.client.delete(WAREHOUSE.resource(), "main", namespace=NAMESPACE)
    for kind, name, spec in (
        (WAREHOUSE, "lake", {}),
        (SERVICE, "boats", PRIMARY),
        (SERVICE, "shore", SECONDARY),
        (PIPE, "clicks", {"service": "boats", "source": KAFKA, "destination": CLICKS}),
        (
            PIPE,
            "shop",
            {
                "service": "boats",
                "source": {"postgres": POSTGRES | {"disableTls": True}},
                "credentialsSecret": "pipe-shop",
            },
        ),
        (BACKUP, "first", {"warehouse": "lake"}),
    ):
        made.make(kind, name, spec)
        finalizers(made, kind, name, [FINALIZER])
    yield made
    for kind in KINDS:
        for name in left(made, kind):
            made.client.delete(kind.resource(), name, namespace=NAMESPACE)
        for name in left(made, kind):
            finalizers(made, kind, name, None)


def finalizers(play: Play, kind: Kind, name: str, value: list[str] | None) -> None:
    change = {"metadata": {"finalizers": value}}
    resource: Any = kind.resource()
    play.client.patch(resource, name, change, namespace=NAMESPACE, patch_type=PatchType.MERGE)


def left(play: Play, kind: Kind) -> list[str]:
    resource: Any = kind.resource()
    found = play.client.list(resource, namespace=NAMESPACE)
    return sorted(each["metadata"]["name"] for each in found)


@pytest.fixture
def controller(play: Play) -> Iterator[None]:
    labels = {"app": CONTROLLER}
    container = Container(name=CONTROLLER, image="none")
    template = PodTemplateSpec(
        metadata=ObjectMeta(labels=labels), spec=PodSpec(containers=[container])
    )
    spec = DeploymentSpec(selector=LabelSelector(matchLabels=labels), template=template)
    try:
        play.client.create(Namespace(metadata=ObjectMeta(name=SYSTEM)))
    except ApiError as error:
        assert error.status.code == 409, error
    play.client.create(
        Deployment(metadata=ObjectMeta(name=CONTROLLER, namespace=SYSTEM), spec=spec)
    )
    yield
    play.client.delete(Deployment, CONTROLLER, namespace=SYSTEM)


def acting(play: Play, told: list[tuple[str, bool]]) -> Callable[..., Any]:
    """Plays the controller at every look: it lets go of what is being deleted."""
    real = service_removal.list_objects

    def look(cluster: Cluster, kind: Kind) -> Any:
        for each in real(cluster, kind):
            meta = each["metadata"]
            if "deletionTimestamp" in meta:
                told.append((meta["name"], KEEP_FILES in (meta.get("annotations") or {})))
                finalizers(play, kind, meta["name"], None)
        return real(cluster, kind)

    return look


def test_all_go_in_their_order_and_backups_keep_their_files(
    play: Play, controller: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    told: list[tuple[str, bool]] = []
    monkeypatch.setattr(service_removal, "list_objects", acting(play, told))
    take_down(play)
    assert [name for name, _ in told] == ["shop", "shore", "boats", "lake", "clicks", "first"]
    assert [name for name, keeps_files in told if keeps_files] == ["first"]
    assert [left(play, kind) for kind in KINDS] == [[], [], [], []]
    take_down(play)


def test_without_a_controller_nothing_is_waited_for(play: Play) -> None:
    """As after a destroy that was broken off: else its namespace would never go."""
    told = take_down(play)
    assert [left(play, kind) for kind in KINDS] == [[], [], [], []]
    assert "Removing their finalizers" in told[-1]


def test_a_controller_that_does_not_get_on_is_no_reason_to_drop_services(
    play: Play, controller: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(service_removal, "REMOVAL_TIMEOUT_S", 0.2)
    with pytest.raises(CliError, match="shop") as refused:
        take_down(play)
    assert "byoc pipe show shop" in refused.value.remedy
    finalizers(play, PIPE, "shop", None)
    with pytest.raises(CliError, match="shore") as refused:
        take_down(play)
    assert "byoc service show shore" in refused.value.remedy
    assert left(play, SERVICE) == ["boats", "shore"]
    assert left(play, WAREHOUSE) == ["lake"]


def test_a_deployment_without_a_cluster_is_left_to_the_engine(play: Play) -> None:
    def away() -> Cluster:
        raise KubeconfigError("The output 'kubeconfig' of stack sample is not a valid kubeconfig.")

    notes = Notes()
    deployment: Any = DeploymentSample(cluster=away)
    delete_services(deployment, notes)
    assert "so the engine deletes the services" in notes.lines[0]
    assert left(play, SERVICE) == ["boats", "shore"]


def test_a_backup_that_the_bucket_has_on_record_is_left_to_the_namespace(play: Play) -> None:
    finalizers(play, BACKUP, "first", None)
    take_down(play)
    assert left(play, BACKUP) == ["first"]


@pytest.mark.parametrize("keep_files", [False, True])
def test_deleting_a_backup_says_what_happens_to_its_files(play: Play, keep_files: bool) -> None:
    finalizers(play, BACKUP, "first", None)
    cluster = Cluster(play.client)
    Backups(cluster=cluster).delete("first", keep_files=not keep_files)
    Backups(cluster=cluster).delete("first", keep_files=keep_files)
    backup = backup_from(cluster.get(BACKUP, "first", NAMESPACE))
    assert (backup.deleting, backup.finalizing) == (True, True)
    assert (backup.keep_files, backup.erase_files) == (keep_files, not keep_files)


def block_on_last_backup(play: Play) -> None:
    for kind, name in ((PIPE, "shop"), (SERVICE, "shore")):
        finalizers(play, kind, name, None)
    failed = {"type": "BackedUp", "status": "False", "reason": "LastBackupFailed"}
    failed |= {"message": "the bucket refuses", "lastTransitionTime": "2026-01-05T12:00:00Z"}
    resource: Any = SERVICE.resource()
    change = {"status": {"conditions": [failed]}}
    play.client.patch(
        resource.Status, "boats", change, namespace=NAMESPACE, patch_type=PatchType.MERGE
    )


def test_a_last_backup_that_fails_ends_the_wait_at_once(play: Play, controller: None) -> None:
    block_on_last_backup(play)
    with pytest.raises(CliError, match="the bucket refuses") as refused:
        take_down(play)
    assert "--no-last-backup" in refused.value.remedy
    assert left(play, SERVICE) == ["boats"]


@pytest.mark.parametrize(
    ("options", "skips"),
    [
        ({"last_backup": False}, True),
        ({"doomed_buckets": ["ours"]}, True),
        ({"doomed_buckets": ["other"]}, False),
    ],
)
def test_no_last_backup_is_made_on_request_or_for_a_bucket_that_goes_too(
    play: Play, controller: None, monkeypatch: pytest.MonkeyPatch, options: Any, skips: bool
) -> None:
    block_on_last_backup(play)
    cluster = Cluster(play.client)
    cluster.patch(WAREHOUSE, "lake", NAMESPACE, {"spec": {"backup": {"bucket": {"name": "ours"}}}})
    monkeypatch.setattr(service_removal, "remove", lambda *_: None)
    deployment: Any = DeploymentSample(cluster=lambda: cluster)
    delete_services(deployment, Notes(), **options)
    assert service_from(cluster.get(SERVICE, "boats", NAMESPACE)).requests.skip_last_backup is skips
