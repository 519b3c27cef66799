"""What a deployment has when a destructive command runs. Each function changes a World."""

from __future__ import annotations

from functools import cache

from clickhouse_byoc.contract.declared.record import DECLARED, record_text
from clickhouse_byoc.contract.loss import ACKNOWLEDGE_LOSS
from clickhouse_byoc.contract.names import API_VERSION, DISCARD, GROUP
from clickhouse_byoc.contract.verification import labels_of
from clickhouse_byoc.operations.backups.backups import Backups
from clickhouse_byoc.operations.backups.drills import Drills
from clickhouse_byoc.operations.backups.table_restores import Selection, TableRestores
from clickhouse_byoc.warehouses.server.credentials import LOST
from tests.controller.backup_steps import ask, finish
from tests.controller.memory_kube import MemoryKube, condition, copied
from tests.controller.memory_seeds import answer_pass, record_sharing
from tests.controller.stage import PRIMARY, READER, WAREHOUSE, Stage
from tests.failed_reads.world import Document, Fault, World
from tests.warehouses.samples import POSTGRES

RUN = "verify-abc123"
URN = "urn:pulumi:acme::byoc::"


@cache
def running_lake() -> MemoryKube:
    """It has two services, a backup and a pipe."""
    stage = Stage().warehouse_with(main=PRIMARY, reader=READER).run_until_running("main", "reader")
    ask(stage, "first")
    finish(stage, "first").one_round()
    pipe = {"service": "main", "source": {"postgres": POSTGRES}, "credentialsSecret": "pipe-shop"}
    stage.kube.person_makes("Pipe", "shop", pipe)
    for number, document in enumerate(stage.kube.documents.values()):
        document["metadata"]["uid"] = f"{number:08}-0000-4000-8000-000000000000"
    return stage.kube


def new_world(fault: Fault | None) -> World:
    kube = MemoryKube()
    kube.documents = copied(running_lake().documents)
    resources = [
        resource("pulumi:pulumi:Stack", outputs={"kubeconfig": "text"}),
        resource("byoc:aws:Cluster", outputs={"kubeconfig": "text"}),
        resource("aws:s3/bucket:Bucket", id="acme-data", protect=True),
        resource("kubernetes:apps/v1:Deployment"),
    ]
    return World(kube=kube, fault=fault, resources=resources)


def resource(type_: str, **fields: object) -> Document:
    return {"urn": f"{URN}{type_}::acme", "type": type_, **fields}


def as_it_is(world: World) -> None:
    return


def remove(world: World, kind: str, *names: str) -> None:
    for name in names:
        del world.kube.documents[f"{GROUP}/{kind}", "clickhouse", name]


def without_reader(world: World) -> None:
    remove(world, "Service", "reader")


def without_services(world: World) -> None:
    remove(world, "Service", "main", "reader")


def without_warehouses(world: World) -> None:
    without_services(world)
    remove(world, "Warehouse", "lake")


def with_warehouse_in_state(world: World) -> None:
    """The stack file no longer has it."""
    fields = {"metadata": {"name": "lake", "namespace": "clickhouse"}, "spec": WAREHOUSE}
    type_ = f"kubernetes:{API_VERSION}:Warehouse"
    world.resources.append(resource(type_, inputs=fields, outputs=fields))


def with_one_replica(world: World) -> None:
    without_reader(world)
    del world.document("Service", "main")["status"]["replicas"][1:]


def with_discarding_controller(world: World) -> None:
    def discard(world: World) -> None:
        service = world.document("Service", "main")
        for replica in service["status"]["replicas"]:
            if replica["rid"] == service["metadata"]["annotations"].get(DISCARD):
                replica["phase"] = "Removing"

    world.controller = discard


def with_three_copies(world: World) -> None:
    warehouse = world.document("Warehouse", "lake")
    warehouse["spec"]["disk"] = "objectStorage"
    record_sharing(world.kube)
    world.controller = lambda _: answer_pass(warehouse, copies=3)


def with_drift(world: World) -> None:
    service = world.document("Service", "main")
    declared = {"replicas": service["spec"]["replicas"] + 1}
    service["metadata"].setdefault("annotations", {})[DECLARED] = record_text(declared)


def with_lost_parts(world: World) -> None:
    warehouse = world.document("Warehouse", "lake")
    warehouse["status"]["loss"] = {"tables": [{"uuid": "u", "name": "shop.sales", "lost": 1}]}

    def acknowledge(world: World) -> None:
        if ACKNOWLEDGE_LOSS in warehouse["metadata"]["annotations"]:
            warehouse["status"]["loss"] = {"acknowledgedAt": "2026-01-06T00:00:00Z"}

    world.controller = acknowledge


def with_lost_keeper(world: World) -> None:
    world.document("Warehouse", "lake")["status"]["keeper"]["dataLost"] = True


def with_lost_credentials(world: World) -> None:
    status = world.document("Warehouse", "lake")["status"]
    status["conditions"] = [condition("Ready", "False", world.kube.now, reason=LOST, message="")]
    del world.kube.documents["Secret", "clickhouse", status["credentialsSecret"]]


def with_killed_run(world: World) -> None:
    meta = {"name": RUN, "namespace": "clickhouse", "labels": labels_of(RUN)}
    world.kube.put({"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta})
    world.kube.put({"apiVersion": API_VERSION, "kind": "Warehouse", "metadata": meta, "spec": {}})


def with_running_run(world: World) -> None:
    """Its heartbeat has a new version at each read."""
    with_killed_run(world)
    heartbeat, listed = world.kube.present("ConfigMap", "clickhouse", RUN), world.kube.list

    def beat_and_list(*given: object) -> list[Document]:
        world.kube.version(heartbeat)
        return listed(*given)

    world.kube.list = beat_and_list


def with_drill(world: World) -> None:
    Drills(backups=Backups(cluster=World(kube=world.kube).cluster())).start("lake", "first")


def with_table_restore(world: World) -> None:
    restores = TableRestores(backups=Backups(cluster=World(kube=world.kube).cluster()))
    restores.start("lake", Selection(table="default.orders"), backup="first")
