"""Genuine servers under the controller's passes over pipes. Kubernetes is in memory."""

from __future__ import annotations

import base64
import contextlib
import itertools
import threading
import time
import uuid
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

from clickhouse_byoc.contract.credentials import OPERATOR_USER, PASSWORD_KEYS
from clickhouse_byoc.contract.destinations import FACT, Destination, PortRange, destinations_fact
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.names import (
    NAMESPACE,
    REPLICA_LABEL,
    SERVICE_LABEL,
    SERVING_LABEL,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.pipes.sources import SourceKind
from clickhouse_byoc.contract.pipes.status import PipeStatus
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.controller.kubernetes.client import PIPE
from clickhouse_byoc.controller.pipes.bucket import BucketDriver
from clickhouse_byoc.controller.pipes.kafka import KafkaDriver
from clickhouse_byoc.controller.pipes.objects import KubePipes
from clickhouse_byoc.controller.pipes.tools import PipeTools
from clickhouse_byoc.controller.reconcile.pipe import reconcile_pipe
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.operations.pipes.discovery import Replica
from clickhouse_byoc.operations.sql.target import Target, client_for
from tests.clickhouse.bucket_warehouse import BucketWarehouse, bucket_warehouse
from tests.clickhouse.object_stores import NewStore, s3
from tests.clickhouse.processes import OPERATOR_PASSWORD, Server
from tests.clickhouse.product_warehouse import WRITER
from tests.controller.stage import PRIMARY, READER, Stage
from tests.waiting import wait_for
from tests.warehouses.samples import LAKE, MAIN

Document = dict[str, Any]
LOOPBACK = Destination(
    name="here", networks=(IPv4Network("127.0.0.0/8"),), ports=(PortRange(1024, 65535),)
)
COLUMNS = [{"name": "id", "type": "UInt64"}, {"name": "text", "type": "String"}]


@dataclass(kw_only=True)
class Lab:
    """Replicas a and b of the service `main`, and c of the secondary `writer`."""

    warehouse: BucketWarehouse
    stage: Stage = field(default_factory=Stage)
    lock: threading.RLock = field(default_factory=threading.RLock)
    """Held during a pass, and while a test changes the cluster."""
    due_s: dict[str, float] = field(default_factory=dict)
    crash: Exception | None = None
    numbers: Iterator[int] = field(default_factory=itertools.count)

    def __getitem__(self, rid: str) -> Server:
        return self.warehouse.servers[rid]

    def add_replicas(self, services: Mapping[str, Service], *, serving: bool = True) -> None:
        for rid, service in services.items():
            self.warehouse.define(rid, service).spawn()
        for rid, service in services.items():
            self[rid].wait_until_ready()
            self.warehouse.join(self[rid])
            self.set_pod(rid, service=service.name, serving=serving)

    def set_pod(
        self, rid: str, *, service: str = "main", serving: bool = True, ready: bool = True
    ) -> None:
        labels = {WAREHOUSE_LABEL: LAKE.name, SERVICE_LABEL: service, REPLICA_LABEL: rid}
        labels[SERVING_LABEL] = str(serving).lower()
        conditions = [{"type": "Ready", "status": str(ready)}]
        status = {"phase": "Running", "podIP": self[rid].address, "conditions": conditions}
        spec = {"containers": [{"name": "server", "image": "server"}]}
        self.put("Pod", rid, labels, spec=spec, status=status)

    def put(self, kind: str, name: str, labels: Mapping[str, str], **more: Any) -> None:
        meta = {"name": name, "namespace": NAMESPACE, "labels": dict(labels)}
        with self.lock:
            self.stage.kube.put({"apiVersion": "v1", "kind": kind, "metadata": meta, **more})

    def put_secret(self, name: str, values: Mapping[str, str]) -> None:
        data = {key: base64.b64encode(text.encode()).decode() for key, text in values.items()}
        self.put("Secret", name, {}, data=data)

    def kill(self, rid: str) -> None:
        self[rid].kill()
        self.set_pod(rid, ready=False)

    def revive(self, rid: str) -> None:
        self[rid].start()
        self.set_pod(rid)

    def create(
        self, name: str, source: Document, credentials: Mapping[str, str] | None = None, **more: Any
    ) -> None:
        """Into a table of the same name."""
        spec = {"service": "main", "source": source, "credentialsSecret": f"pipe-{name}"}
        spec |= {} if "postgres" in source else {"strict": True}
        spec["destination"] = {"table": name, "columns": COLUMNS} | more.pop("destination", {})
        with self.lock:
            self.put_secret(f"pipe-{name}", credentials or {})
            self.stage.kube.person_makes("Pipe", name, spec | more)
            self.stage.kube.present(PIPE, NAMESPACE, name)["metadata"]["uid"] = str(uuid.uuid4())

    def edit(self, name: str, **change: Any) -> None:
        with self.lock:
            self.stage.kube.person_edits("Pipe", name, change)
            self.due_s.pop(name, None)

    def start(self, name: str) -> None:
        self.edit(name, desired="Running", restartToken=str(next(self.numbers)))

    def delete(self, name: str, within_s: float = 30) -> None:
        with self.lock:
            self.stage.kube.delete(PIPE, NAMESPACE, name)
            self.due_s.pop(name, None)
        self.until(lambda: name not in self.pipes(), f"{name} is deleted", within_s)

    def pipes(self) -> list[str]:
        with self.lock:
            return self.stage.names("Pipe")

    def pipe(self, name: str) -> Pipe:
        with self.lock:
            return pipe_from(self.stage.kube.present(PIPE, NAMESPACE, name))

    def until(self, reached: Callable[[], object], what: str, within_s: float = 30) -> None:
        try:
            wait_for(lambda: self.crash or reached(), within_s=within_s, what=what)
        except AssertionError as error:
            error.add_note(str([self.pipe(name).status for name in self.pipes()]))
            raise
        if self.crash:
            raise self.crash

    def reach(self, name: str, phase: str, **figures: int) -> PipeStatus:
        def reached() -> bool:
            pipe = self.pipe(name)
            found = {figure: getattr(pipe.status.figures, figure) for figure in figures}
            return pipe.is_current and (pipe.status.phase, found) == (phase, figures)

        self.until(reached, f"{name} is {phase} with {figures}")
        return self.pipe(name).status

    def counts(self, table: str, rid: str = "a") -> tuple[int, int]:
        """Rows and distinct ids, with all that other replicas have written."""
        self[rid].query(f"SYSTEM SYNC REPLICA {table} LIGHTWEIGHT")
        rows, ids = self[rid].query(f"SELECT count(), uniqExact(id) FROM {table}").split()
        return int(rows), int(ids)

    def await_ids(self, table: str, ids: int, rid: str = "a") -> int:
        """Returns the number of rows."""
        self.until(lambda: self.counts(table, rid)[1] >= ids, f"{table} has {ids} ids")
        rows, found = self.counts(table, rid)
        assert found == ids
        return rows

    def local_tables(self, rid: str) -> list[str]:
        query = "SELECT name FROM system.tables WHERE database = '_byoc_pipes'"
        return self[rid].query(query).split()

    def everything_readable(self) -> str:
        """Definitions, logs, statuses and events."""
        texts = []
        for rid in ("a", "b"):
            self[rid].query("SYSTEM FLUSH LOGS")
            for table in ("tables", "named_collections", "query_log", "text_log"):
                among = " WHERE database != 'system'" if table == "tables" else ""
                texts.append(self[rid].query(f"SELECT * FROM system.{table}{among}"))
            texts.append(self[rid].log())
        with self.lock:
            objects = self.stage.kube.list(PIPE, NAMESPACE, {})
            return "\n".join([*texts, str(objects), str(self.stage.kube.events)])

    @contextlib.contextmanager
    def replica(self, credentials: Mapping[str, str]) -> Iterator[Replica]:
        """As operations reach one."""
        base = f"http://{self['a'].address}:8123/"
        target = Target(base=base, user=OPERATOR_USER, password=OPERATOR_PASSWORD)
        with client_for(None, target) as client:  # type: ignore[arg-type]
            yield Replica(client=client, target=target, external_id="", credentials=credentials)

    @property
    def bucket_driver(self) -> BucketDriver:
        assert self.stage.world.pipes is not None
        driver = self.stage.world.pipes.drivers[SourceKind.BUCKET]
        assert isinstance(driver, BucketDriver)
        return driver

    def restart_controller(self) -> None:
        """Forgets all that is in memory. The queries of the former loaders go on."""
        with self.lock:
            for loader in self.bucket_driver.loaders.values():
                loader.end()
            self.bucket_driver.loaders.clear()
            self.bucket_driver.writing.clear()
            self.due_s.clear()

    def reconcile(self, name: str) -> None:
        with self.lock:
            self.stage.kube.now = datetime.now(UTC)
            delay = reconcile_pipe(Key(NAMESPACE, name), self.stage.world)
            self.due_s[name] = time.monotonic() + (delay.total_seconds() if delay else 0)

    def control(self, ending: threading.Event) -> None:
        """Each pass comes when the last one asked for it."""
        try:
            while not ending.wait(0.05):
                for name in self.pipes():
                    if self.due_s.get(name, 0) <= time.monotonic():
                        self.reconcile(name)
        except Exception as error:
            self.crash = error


@contextlib.contextmanager
def running_lab(
    engine: Engine,
    network: str,
    folder: Path,
    services: Mapping[str, Service] | None = None,
    object_store: NewStore = s3,
) -> Iterator[Lab]:
    with bucket_warehouse(engine, network, folder, LAKE, object_store) as warehouse:
        lab = Lab(warehouse=warehouse)
        stage, sql = lab.stage, HttpSql()
        stage.kube.person_makes("Warehouse", LAKE.name, {"disk": "volume"})
        stage.kube.person_makes("Service", "main", PRIMARY)
        stage.kube.person_makes("Service", "writer", READER | {"access": "readWrite"})
        facts = stage.kube.present("ConfigMap", "byoc-system", "deployment")["data"]
        facts[FACT] = destinations_fact([LOOPBACK])
        lab.put_secret(LAKE.secret_name, {PASSWORD_KEYS[OPERATOR_USER]: OPERATOR_PASSWORD})
        drivers = {
            SourceKind.KAFKA: KafkaDriver(sql=sql, resolve=lambda host: None),
            SourceKind.BUCKET: BucketDriver(
                sql=sql,
                keeper=lambda _: keeper_session(warehouse.keeper.address),
            ),
        }
        tools = PipeTools(objects=KubePipes(stage.kube), drivers=drivers)
        stage.world = replace(stage.world, pipes=tools)
        lab.add_replicas(services or {"a": MAIN, "b": MAIN, "c": WRITER})
        ending = threading.Event()
        controller = threading.Thread(target=lab.control, args=(ending,))
        controller.start()
        try:
            yield lab
        finally:
            ending.set()
            controller.join()
            for loader in drivers[SourceKind.BUCKET].loaders.values():
                loader.end()
