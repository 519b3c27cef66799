"""Asks for backups and restores on a stage, and follows them."""

from typing import Any

from clickhouse_byoc.contract.backup_record import backup_document
from clickhouse_byoc.contract.names import GROUP
from tests.controller.stage import SMALL, Stage

HOUR = 3600.0


def ask(stage: Stage, name: str, **spec: Any) -> None:
    stage.kube.create(backup_document(name, "clickhouse", {"warehouse": "lake", **spec}))


def status(stage: Stage, name: str) -> dict[str, Any]:
    return stage.status(name, "Backup")


def backups(stage: Stage) -> list[dict[str, Any]]:
    return stage.kube.list(f"{GROUP}/Backup", "clickhouse", {})


def finish(stage: Stage, *names: str) -> Stage:
    return stage.run(lambda: all(status(stage, n).get("phase") == "Done" for n in names))


def gone(stage: Stage, name: str) -> bool:
    return all(b["metadata"]["name"] != name for b in backups(stage))


def restored(stage: Stage) -> dict[str, Any]:
    return stage.status("pond", "Warehouse").get("restore") or {}


def fill_pond(stage: Stage, version: str = "", **source: Any) -> None:
    spec = {"disk": "volume", "restoreFrom": source} | ({"version": version} if version else {})
    stage.kube.person_makes("Warehouse", "pond", spec)
    primary = {"warehouse": "pond", "role": "primary", "replicas": 2, "memory": SMALL}
    stage.kube.person_makes("Service", "pool", primary)


def back_up(stage: Stage, name: str, **spec: Any) -> None:
    stage.kube.tick(60)
    ask(stage, name, **spec)
    settle(finish(stage, name), rounds=1)


def settle(stage: Stage, rounds: int = 15) -> None:
    for _ in range(rounds):
        stage.one_round()
