"""A warehouse that is backed up and one that is restored: genuine servers and a bucket, under the
controller's own passes. Kubernetes is in memory."""

from __future__ import annotations

import contextlib
import logging
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import boto3
import httpx2
from moto.server import ThreadedMotoServer

from clickhouse_byoc.clouds.aws.backup_store import S3Store
from clickhouse_byoc.clouds.aws.servers import s3_servers
from clickhouse_byoc.contract.backup_record import backup_document
from clickhouse_byoc.contract.names import (
    ACTIVATE,
    GROUP,
    REPLICA_LABEL,
    SERVICE_LABEL,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.contract.restore import Restore
from clickhouse_byoc.controller.clickhouse.backups import SqlBackups
from clickhouse_byoc.controller.clickhouse.databases.comparing import tables_of_databases
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql, Row
from clickhouse_byoc.controller.cluster import Key, Login
from clickhouse_byoc.controller.kubernetes.backups import KubeBackups
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.warehouses.backups.storage import backup_place
from tests.clickhouse.documents import (
    DEFAULT_DATABASE,
    write_keeper,
)
from tests.clickhouse.processes import (
    OPERATOR_PASSWORD,
    Keeper,
    Server,
    ended_afterwards,
)
from tests.clickhouse.product_warehouse import product_server
from tests.controller.stage import PRIMARY, SMALL, Stage
from tests.waiting import wait_for
from tests.warehouses.samples import MAIN

REGION, BUCKET = "eu-central-1", "backups"
CREDENTIALS = {
    "AWS_ACCESS_KEY_ID": "testing",
    "AWS_SECRET_ACCESS_KEY": "testing",
    "AWS_EC2_METADATA_DISABLED": "true",  # servers else look for an instance's credentials
}
OPERATOR = Login(user="byoc_operator", password=OPERATOR_PASSWORD)
SOURCE, TARGET = "lake", "pond"
SERVICES = {SOURCE: "main", TARGET: "pool"}
TARGET_UID = "0e1d2c3b-"
"""The start of the UID names the backup folder, which is in the servers' configuration."""
ENDS_WITHIN_S = 60
STARTS_WITHIN_S = 40


@dataclass(kw_only=True)
class Routed:
    """SQL for the pods of the cluster in memory, answered by genuine servers."""

    servers: Mapping[str, Sequence[Server]]
    """By service; its replicas in the order of their ids."""
    stage: Stage | None = None
    sent: list[tuple[str, str]] = field(default_factory=list)
    """What was run, after the address of its server."""

    def server_of(self, pod_address: str) -> Server:
        assert self.stage
        for service, servers in self.servers.items():
            pods = self.stage.kube.list("Pod", "clickhouse", {SERVICE_LABEL: service})
            pods.sort(key=lambda pod: str(pod["metadata"]["labels"][REPLICA_LABEL]))
            addresses = [pod["status"].get("podIP") for pod in pods]
            if pod_address in addresses:
                return servers[addresses.index(pod_address)]
        raise AssertionError(f"no server for {pod_address}")

    def rows(self, login: Login, address: str, statement: str) -> list[Row]:
        return HttpSql().rows(OPERATOR, self.server_of(address).address, statement)

    def run(
        self,
        login: Login,
        address: str,
        statement: str,
        settings: Mapping[str, str | int] | None = None,
    ) -> None:
        server = self.server_of(address).address
        self.sent.append((server, statement))
        HttpSql().run(OPERATOR, server, statement, settings)


@dataclass(kw_only=True)
class TwoWarehouses:
    source: Sequence[Server]
    target: Sequence[Server]
    stage: Stage
    sql: Routed
    s3_url: str
    keepers: Mapping[str, str]
    """The address of each warehouse's Keeper."""

    def anew(self) -> TwoWarehouses:
        """The same servers under a cluster in which neither backup nor restore is known."""
        made = replace(self, stage=self.stage.copy(), sql=replace(self.sql, sent=[]))
        made.stage.kube.numbers = self.stage.kube.numbers  # servers remember operations by uid
        made.connect()
        return made

    def emptied(self, *, keep_source: bool = False) -> TwoWarehouses:
        """With only an empty database `default`, and anew."""
        names = "SELECT name FROM system.databases WHERE engine IN ('Replicated', 'Atomic')"
        for servers in (self.target,) if keep_source else (self.source, self.target):
            for each in servers:
                for name in set(operator(each, names).split()) - {"system"}:
                    operator(each, f"DROP DATABASE {name} SYNC")
            for each in servers:
                operator(each, DEFAULT_DATABASE)
        return self.anew()

    def connect(self) -> None:
        self.sql.stage = self.stage
        tools = replace(
            self.stage.world.backups,
            objects=KubeBackups(self.stage.kube, clock=lambda: self.stage.kube.now),
            sql=SqlBackups(self.sql, self.read_keeper),
            store=S3Store(lambda place, keys: s3_client(self.s3_url)),
        )
        self.stage.world = replace(self.stage.world, backups=tools)

    def read_keeper(self, pod_address: str, paths: Sequence[str]) -> Any:
        pods = self.stage.kube.list("Pod", "clickhouse", {})
        [pod] = [each for each in pods if each["status"].get("podIP") == pod_address]
        return tables_of_databases(self.keepers[pod["metadata"]["labels"][WAREHOUSE_LABEL]], paths)

    def until(self, ended: Callable[[], Any], what: str) -> None:
        def look() -> bool:
            wait = self.stage.one_round()
            self.stage.kube.tick(max(min(wait.total_seconds(), 5), 0.2))
            return bool(ended())

        wait_for(look, within_s=ENDS_WITHIN_S, what=what)

    def ask_for_backup(self, name: str, **spec: Any) -> None:
        self.stage.kube.create(
            backup_document(name, "clickhouse", {"warehouse": SOURCE, "type": "full", **spec})
        )

    def back_up(self, name: str, **spec: Any) -> dict[str, Any]:
        """Its status once it has ended."""
        self.ask_for_backup(name, **spec)
        return self.ended(name)

    def ended(self, name: str) -> dict[str, Any]:
        phases = ("Done", "Incomplete", "Failed")
        self.until(lambda: self.backup(name).get("phase") in phases, f"backup {name}")
        return self.backup(name)

    def backup(self, name: str) -> dict[str, Any]:
        return self.stage.status(name, "Backup")

    def restore(self, **source: Any) -> dict[str, Any]:
        self.ask_for_restore(**source)
        return self.restore_ended()

    def ask_for_restore(self, **source: Any) -> None:
        spec = {"disk": "volume", "restoreFrom": source, "dataRetention": "delete"}
        self.stage.kube.person_makes("Warehouse", TARGET, spec)
        metadata = self.stage.kube.documents[f"{GROUP}/Warehouse", "clickhouse", TARGET]["metadata"]
        metadata["uid"] = TARGET_UID + metadata["uid"]
        primary = {"warehouse": TARGET, "role": "primary", "replicas": 2, "memory": SMALL}
        self.stage.kube.person_makes("Service", SERVICES[TARGET], primary)

    def restore_ended(self) -> dict[str, Any]:
        self.until(lambda: self.restored().get("phase") in ("Done", "Failed"), "the restore")
        return self.restored()

    def activate(self, request: str = "1") -> dict[str, Any]:
        change = {"metadata": {"annotations": {ACTIVATE: request}}}
        self.stage.kube.patch(f"{GROUP}/Warehouse", "clickhouse", TARGET, change)
        self.until(lambda: self.restored().get("activationSeen") == request, "the activation")
        return self.restored()

    def restored(self) -> dict[str, Any]:
        return self.stage.status(TARGET, "Warehouse").get("restore") or {}


def operator(server: Server, statement: str) -> str:
    return server.query(statement, "byoc_operator", OPERATOR_PASSWORD, database="system")


def s3_client(url: str) -> Any:
    return boto3.client(
        "s3",
        endpoint_url=url,
        region_name=REGION,
        aws_access_key_id="testing",
        aws_secret_access_key="testing",
    )


@contextlib.contextmanager
def bucket() -> Iterator[str]:
    """The address of the S3 that has it."""
    logging.getLogger("werkzeug").setLevel(logging.WARNING)
    moto = ThreadedMotoServer(ip_address="127.0.0.1", port=0, verbose=False)
    moto.start()
    try:
        _, port = moto.get_host_and_port()
        url = f"http://127.0.0.1:{port}"
        s3_client(url).create_bucket(
            Bucket=BUCKET, CreateBucketConfiguration={"LocationConstraint": REGION}
        )
        yield url
        httpx2.post(f"{url}/moto-api/reset").raise_for_status()  # the process keeps its buckets
    finally:
        moto.stop()


def keeper(engine: Engine, folder: Path, address: str) -> Keeper:
    return Keeper(
        program=engine.keeper,
        config_file=write_keeper(folder, [address]),
        address=address,
        env={"KEEPER_SERVER_ID": "1"},
    )


def with_bucket_keys(server: Server) -> Server:
    return replace(server, env={**server.env, **CREDENTIALS})


@contextlib.contextmanager
def two_warehouses(engine: Engine, network: str, folder: Path) -> Iterator[TwoWarehouses]:
    """Both have a Keeper of their own, as two warehouses do, and the product's configuration."""
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    found = stage.world.cluster.warehouse(Key("clickhouse", SOURCE))
    assert found
    keepers = {
        name: keeper(engine, folder / f"keeper-{name}", f"{network}.{number}")
        for number, name in enumerate(SERVICES, 120)
    }
    with bucket() as url:
        deployment = replace(stage.world.cluster.deployment(), server_cloud=s3_servers(REGION, url))
        source = replace(found[0], writes_packed_parts=True)
        origin = Restore(place=backup_place(deployment, source))
        target = replace(source, name=TARGET, uid=TARGET_UID, restore=origin)
        configured = {SOURCE: source, TARGET: target}
        servers = {
            service: [
                with_bucket_keys(
                    product_server(
                        engine,
                        folder / f"{name}-{rid}",
                        f"{network}.{first + number}",
                        keepers[name].address,
                        MAIN,
                        rid,
                        warehouse=configured[name],
                        deployment=deployment,
                    )
                )
                for number, rid in enumerate(("a", "b"))
            ]
            for first, (name, service) in zip((130, 140), SERVICES.items(), strict=True)
        }
        everything = [each for group in servers.values() for each in group]
        with ended_afterwards(*keepers.values(), *everything):
            for one in keepers.values():
                one.spawn()
            wait_for(
                lambda: all(one.state() for one in keepers.values()),
                within_s=STARTS_WITHIN_S,
                what="Keepers serve",
            )
            for each in everything:
                each.spawn()
            for each in everything:
                each.wait_until_ready()
            made = TwoWarehouses(
                source=servers[SERVICES[SOURCE]],
                target=servers[SERVICES[TARGET]],
                stage=stage,
                sql=Routed(servers=servers),
                s3_url=url,
                keepers={name: each.address for name, each in keepers.items()},
            )
            made.connect()
            yield made
