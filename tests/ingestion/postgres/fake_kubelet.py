"""Runs Debezium's pods of a lab as processes, from their manifests and Secrets."""

from __future__ import annotations

import base64
import contextlib
import os
import subprocess
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

from clickhouse_byoc.contract.names import APP_LABEL, NAMESPACE
from clickhouse_byoc.contract.pipes.sources import SourceKind
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql
from clickhouse_byoc.controller.pipes.postgres import CATALOG_TIMEOUT, PostgresDriver
from clickhouse_byoc.local.debezium import IMAGE_ENV
from clickhouse_byoc.warehouses.pipes.postgres.debezium import CONFIG_FOLDER, ERROR_FILE
from clickhouse_byoc.warehouses.pipes.postgres.pod import APP
from tests.ingestion.pipes.lab import Document, Lab
from tests.programs import program

MAX_MESSAGE_BYTES = 4096
QUICK_START = "-XX:TieredStopAtLevel=1"


@dataclass(kw_only=True)
class FakeKubelet:
    """It restarts a container without a delay."""

    lab: Lab
    folder: Path
    java_options: str = QUICK_START
    processes: dict[str, subprocess.Popen[bytes]] = field(default_factory=dict)
    """By the uid of the pod."""
    secrets: set[str] = field(default_factory=set)
    """The contents of all that it has mounted."""

    def log(self) -> str:
        return "".join(path.read_text() for path in self.folder.glob("*/log"))

    def kill(self) -> None:
        with self.lab.lock:
            for process in self.processes.values():
                process.kill()
                process.wait()

    def sync(self) -> None:
        kube = self.lab.stage.kube
        pods = {
            pod["metadata"]["uid"]: pod for pod in kube.list("Pod", NAMESPACE, {APP_LABEL: APP})
        }
        for uid in self.processes.keys() - pods.keys():
            self.processes[uid].kill()
            self.processes.pop(uid).wait()
        for uid, pod in pods.items():
            state: Document = {"state": {"running": {}}}
            if uid in self.processes:
                if (code := self.processes[uid].poll()) is None:
                    continue
                message = (self.folder / uid / "error").read_text()[-MAX_MESSAGE_BYTES:]
                state["lastState"] = {"terminated": {"exitCode": code, "message": message}}
            self.processes[uid] = self.spawn(pod, self.folder / uid)
            stored = kube.present("Pod", NAMESPACE, pod["metadata"]["name"])
            stored["status"] = {"phase": "Running", "containerStatuses": [state]}

    def spawn(self, pod: Document, folder: Path) -> subprocess.Popen[bytes]:
        def placed(text: str) -> str:
            return text.replace(CONFIG_FOLDER, str(folder)).replace(ERROR_FILE, f"{folder}/error")

        folder.mkdir(exist_ok=True)
        (folder / "error").write_text("")
        name = pod["spec"]["volumes"][0]["secret"]["secretName"]
        for key, value in self.lab.stage.kube.present("Secret", NAMESPACE, name)["data"].items():
            self.secrets.add(text := base64.b64decode(value).decode())
            (folder / key).write_text(placed(text))
        [container] = pod["spec"]["containers"]
        env = IMAGE_ENV | {each["name"]: placed(each["value"]) for each in container["env"]}
        env |= {"PATH": os.environ["PATH"], "DEBEZIUM_OPTS": self.java_options}
        with (folder / "log").open("ab") as log:
            return subprocess.Popen([program("debezium")], env=env, stdout=log, stderr=log)

    def run(self, ending: threading.Event) -> None:
        while not ending.wait(0.1):
            with self.lab.lock:
                self.sync()


@contextlib.contextmanager
def running_kubelet(
    lab: Lab, folder: Path, rid: str, java_options: str = QUICK_START
) -> Iterator[FakeKubelet]:
    """Also gives the lab a driver for PostgreSQL, whose pods insert through the replica `rid`."""
    stage, endpoint = lab.stage, f"{lab[rid].address}:8123"
    driver = PostgresDriver(
        sql=HttpSql(query_timeout=CATALOG_TIMEOUT), kube=stage.kube, endpoint=lambda _: endpoint
    )
    assert stage.world.pipes
    tools = replace(stage.world.pipes, drivers={SourceKind.POSTGRES: driver})
    stage.world = replace(stage.world, pipes=tools)
    kubelet = FakeKubelet(lab=lab, folder=folder, java_options=java_options)
    ending = threading.Event()
    thread = threading.Thread(target=kubelet.run, args=(ending,))
    thread.start()
    try:
        yield kubelet
    finally:
        ending.set()
        thread.join()
        kubelet.kill()
