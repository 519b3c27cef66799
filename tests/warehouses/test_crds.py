import json
from typing import Any

import pytest
from lightkube.resources.apiextensions_v1 import CustomResourceDefinition
from lightkube.types import PatchType

from clickhouse_byoc.contract.crds import crd_documents
from clickhouse_byoc.contract.limits import DEFAULT_PERIOD_HOURS, DEFAULT_RETENTION_HOURS
from clickhouse_byoc.controller.kubernetes.client import (
    BACKUP,
    SERVICE,
    WAREHOUSE,
    KubeClient,
    KubeError,
)
from clickhouse_byoc.operations.cluster import WAREHOUSE as WAREHOUSE_KIND
from tests.cli.play import play_on
from tests.waiting import wait_for
from tests.warehouses import documents
from tests.warehouses.documents import PRIMARY, READER, changed

KINDS = {"Warehouse": WAREHOUSE, "Service": SERVICE, "Backup": BACKUP}
ROLE = "arn:aws:iam::111111111111:role/ClickHouseAccessRole-backups"
REFUSED = {
    "name too long": (PRIMARY, "metadata.name", "a" * 21, "must have 1 to 20 lowercase letters"),
    "name begins with a digit": (PRIMARY, "metadata.name", "1st", "start with a letter"),
    "unknown role": (PRIMARY, "spec.role", "main", "Unsupported value"),
    "read-only primary": (
        PRIMARY,
        "spec.access",
        "readOnly",
        "primary of a warehouse must have access readWrite",
    ),
    "zone-safe reader": (READER, "spec.zoneSafeInserts", True, "needs a service that writes"),
    "writer with own merges": (PRIMARY, "spec.ownMerges", True, "for read-only services"),
    "primary of one": (PRIMARY, "spec.replicas", 1, "at least 2 replicas"),
    "21 replicas": (READER, "spec.replicas", 21, "less than or equal to 20"),
    "no replicas": (READER, "spec.replicas", 0, "greater than or equal to 1"),
    "10 GiB": (READER, "spec.memory.minGib", 10, "multiple of 4"),
    "4 GiB": (READER, "spec.memory.minGib", 4, "greater than or equal to 8"),
    "360 GiB": (READER, "spec.memory.maxGib", 360, "less than or equal to 356"),
    "bounds crossed": (PRIMARY, "spec.memory.minGib", 20, "must not exceed memory.maxGib"),
    "wanted memory out of bounds": (PRIMARY, "spec.memory.gib", 20, "must be between"),
    "no memory": (PRIMARY, "spec.memory", None, "Required value"),
    "bad network": (
        PRIMARY,
        "spec.allowlist",
        [{"cidr": "10.0.0.0/33"}],
        "must be a valid network",
    ),
    "TLS without a certificate": (
        PRIMARY,
        "spec.tls",
        {"hosts": ["db.example.com"]},
        "spec.tls.secret: Required value",
    ),
    "a name in capitals": (
        PRIMARY,
        "spec.tls",
        {"secret": "certificate", "hosts": ["DB.example.com"]},
        "spec.tls.hosts[0]",
    ),
    "schedule of nothing": (
        PRIMARY,
        "spec.schedule",
        [{"name": "night", "at": "22:00"}],
        "replicas, memoryGib or both",
    ),
    "time that is none": (
        PRIMARY,
        "spec.schedule",
        [{"name": "night", "at": "24:00", "replicas": 2}],
        "spec.schedule[0].at",
    ),
    "zero copy unasked": (
        documents.WAREHOUSE,
        "spec.storageProfile",
        "zero_copy",
        "set acceptExperimental to true",
    ),
    "shared objects on a volume": (
        changed(documents.WAREHOUSE, "spec.disk", "volume"),
        "spec.storageProfile",
        "smt",
        "disk must be objectStorage",
    ),
    "seeding on a volume": (
        changed(documents.WAREHOUSE, "spec.disk", "volume"),
        "spec.seeding",
        True,
        "seeding needs storageProfile replicated and disk objectStorage",
    ),
    "zero copy encrypted": (
        changed(documents.WAREHOUSE, "spec.encryption", {}),
        "spec",
        {"storageProfile": "zero_copy", "acceptExperimental": True, "encryption": {}},
        "cannot be encrypted",
    ),
    "another data key for shared objects": (
        documents.WAREHOUSE,
        "spec",
        {"storageProfile": "smt", "encryption": {"dataKeys": 2}},
        "encryption.dataKeys must be 1",
    ),
    "no data key": (
        documents.WAREHOUSE,
        "spec.encryption",
        {"dataKeys": 0},
        "greater than or equal to 1",
    ),
    "window at any hour": (
        documents.WAREHOUSE,
        "spec.maintenanceWindow",
        {"weekday": "Sun", "startHourUtc": 5},
        "spec.maintenanceWindow.startHourUtc",
    ),
    "window on any day": (
        documents.WAREHOUSE,
        "spec.maintenanceWindow",
        {"startHourUtc": 6},
        "spec.maintenanceWindow.weekday",
    ),
    "even Keeper": (documents.WAREHOUSE, "spec.keeper.replicas", 2, "Unsupported value"),
    "backup period that is none": (
        documents.WAREHOUSE,
        "spec.backup",
        {"periodHours": 7},
        "Unsupported value",
    ),
    "backup at half past": (
        documents.WAREHOUSE,
        "spec.backup",
        {"startTime": "03:30"},
        "spec.backup.startTime",
    ),
    "role and key for one bucket": (
        documents.WAREHOUSE,
        "spec.backup",
        {"bucket": {"name": "ours", "credentialsSecret": "keys", "roleArn": ROLE}},
        "roleArn or credentialsSecret",
    ),
    "a role that may not be taken on": (
        documents.WAREHOUSE,
        "spec.backup",
        {"bucket": {"name": "ours", "roleArn": "arn:aws:iam::111111111111:role/Admin"}},
        "spec.backup.bucket.roleArn",
    ),
    "restored from two": (
        documents.WAREHOUSE,
        "spec.restoreFrom",
        {"backup": "asked", "warehouse": "pond"},
        "set exactly one of restoreFrom.backup",
    ),
    "restored from nothing": (
        documents.WAREHOUSE,
        "spec.restoreFrom",
        {},
        "set exactly one of restoreFrom.backup",
    ),
    "a moment of one backup": (
        documents.WAREHOUSE,
        "spec.restoreFrom",
        {"backup": "asked", "at": "2026-01-01T00:00:00Z"},
        "restoreFrom.at requires restoreFrom.warehouse",
    ),
    "backup of nothing": (documents.BACKUP, "spec.warehouse", None, "Required value"),
    "scheduled for no time": (
        documents.BACKUP,
        "spec.trigger",
        "schedule",
        "requires scheduledFor",
    ),
    "version that is none": (documents.WAREHOUSE, "spec.version", "latest", "spec.version"),
}

FIXED = {
    "role": (PRIMARY, {"role": "secondary"}, "role is fixed"),
    "access": (READER, {"access": "readWrite"}, "access is fixed"),
    "warehouse": (READER, {"warehouse": "pond"}, "warehouse is fixed"),
    "several to one": (
        changed(READER, "spec.replicas", 2),
        {"replicas": 1},
        "cannot be reduced to one",
    ),
    "storage profile": (
        documents.WAREHOUSE,
        {"storageProfile": "smt"},
        "storageProfile is fixed",
    ),
    "disk": (documents.WAREHOUSE, {"disk": "volume"}, "disk is fixed"),
    "encryption": (
        documents.WAREHOUSE,
        {"encryption": {}},
        "encryption cannot be enabled or disabled",
    ),
    "fewer data keys": (
        changed(documents.WAREHOUSE, "spec.encryption", {"dataKeys": 2}),
        {"encryption": {"dataKeys": 1}},
        "data keys cannot be removed",
    ),
    "what it was restored from": (
        documents.WAREHOUSE,
        {"restoreFrom": {"backup": "asked"}},
        "restoreFrom cannot be added",
    ),
    "what a backup is of": (documents.BACKUP, {"warehouse": "pond"}, "spec is fixed"),
    "the volume of a Keeper member": (
        documents.WAREHOUSE,
        {"keeper": {"volumeGib": 5}},
        "keeper.volumeGib is fixed",
    ),
}


def test_the_documents_are_plain_data_and_fresh_each_time() -> None:
    assert json.loads(json.dumps(crd_documents())) == crd_documents()
    crd_documents()[0]["spec"].clear()
    assert crd_documents()[0]["spec"]["group"] == "byoc.clickhouse.dev"


@pytest.mark.cluster
@pytest.mark.parametrize(
    ("document", "path", "value", "because"), REFUSED.values(), ids=REFUSED.keys()
)
def test_refused(
    kube: KubeClient, document: dict[str, Any], path: str, value: object, because: str
) -> None:
    with pytest.raises(KubeError) as refused:
        kube.create(changed(document, path, value))
    assert because in str(refused.value)


@pytest.fixture
def made(kube: KubeClient, request: pytest.FixtureRequest) -> Any:
    document = request.param
    kube.create(document)
    yield document
    kind = KINDS[document["kind"]]
    kube.delete(kind, "clickhouse", document["metadata"]["name"])


@pytest.mark.cluster
@pytest.mark.parametrize(
    ("made", "change", "because"), FIXED.values(), ids=FIXED.keys(), indirect=["made"]
)
def test_fixed_after_creation(
    kube: KubeClient, made: dict[str, Any], change: dict[str, Any], because: str
) -> None:
    kind = KINDS[made["kind"]]
    with pytest.raises(KubeError) as refused:
        kube.patch(kind, "clickhouse", made["metadata"]["name"], {"spec": change})
    assert because in str(refused.value)


@pytest.mark.cluster
@pytest.mark.parametrize("made", [changed(documents.WAREHOUSE, "spec", {})], indirect=True)
def test_an_empty_warehouse_gets_the_defaults(kube: KubeClient, made: dict[str, Any]) -> None:
    found = kube.find(WAREHOUSE, "clickhouse", "lake")
    assert found is not None
    assert found["spec"]["storageProfile"] == "replicated"
    assert found["spec"]["keeper"]["replicas"] == 3
    assert found["spec"]["dataRetention"] == "retain"
    assert found["spec"]["backup"] == {"enabled": True, "periodHours": 1, "retentionHours": 168}


@pytest.mark.cluster
def test_a_warehouse_keeps_the_backup_defaults_of_the_release_that_created_it(kube_api) -> None:
    play = play_on(kube_api)
    [crd] = (each for each in crd_documents() if each["spec"]["names"]["kind"] == "Warehouse")
    path = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/backup/properties"
    resource: Any = WAREHOUSE_KIND.resource()

    def plan_of(document: Any) -> list[int]:
        return [document["spec"]["backup"][key] for key in ("periodHours", "retentionHours")]

    def install_defaults(*hours: int) -> None:
        changes = [
            {"op": "replace", "path": f"{path}/{key}/default", "value": value}
            for key, value in zip(("periodHours", "retentionHours"), hours, strict=True)
        ]
        name = crd["metadata"]["name"]
        play.client.patch(CustomResourceDefinition, name, changes, patch_type=PatchType.JSON)
        new = resource(metadata={"name": "new", "namespace": "clickhouse"}, spec={})
        wait_for(
            lambda: plan_of(play.client.create(new, dry_run=True)) == list(hours),
            within_s=20,
            what="the defaults",
        )

    old = resource(metadata={"name": "old", "namespace": "clickhouse"}, spec={"disk": "volume"})
    try:
        install_defaults(24, 24)
        play.client.apply(old)
    finally:
        install_defaults(DEFAULT_PERIOD_HOURS, DEFAULT_RETENTION_HOURS)
    old["spec"]["channel"] = "slow"
    assert plan_of(play.client.apply(old)) == [24, 24], "Pulumi applies on the server's side too"
    play.client.delete(resource, "old", namespace="clickhouse")
