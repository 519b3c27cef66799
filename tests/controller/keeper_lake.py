"""A warehouse in memory whose Keeper can lose its data."""

from copy import copy, deepcopy
from dataclasses import dataclass, field, replace
from typing import Any

from clickhouse_byoc.contract.names import GROUP, RECOVER_KEEPER, SERVICE_LABEL
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.keeper_recovery.definitions import (
    Nodes,
    SecretCopies,
)
from clickhouse_byoc.controller.keeper_recovery.tools import RecoveryTools
from clickhouse_byoc.controller.keeper_recovery.workspace import Workspace
from clickhouse_byoc.warehouses.keeper.manifests import EMPTY_VOLUME
from tests.controller.stage import PRIMARY, READER, Stage

USER, FUNCTION = "/clickhouse/access/uuid/1", "/clickhouse/user_defined/f"
DEFINED = {USER: b"ATTACH USER ann", FUNCTION: bytes(range(256))}
GUARDED = {
    "phase": "Pending",
    "initContainerStatuses": [{"state": {"terminated": {"exitCode": EMPTY_VOLUME}}}],
}


@dataclass
class Lake(Stage):
    """Also stands for the content of Keeper, which is on its volumes, and for the SQL."""

    contents: dict[str, dict[str, bytes]] = field(default_factory=dict)
    emptied: set[str] = field(default_factory=set)
    """Volumes of members that do not start."""
    recovered: list[tuple[list[str], Nodes | None]] = field(default_factory=list)
    sql: None = None

    def restart(self) -> None:
        super().restart()
        tools = RecoveryTools(definitions=self, copies=SecretCopies(self.kube), replicas=self)
        self.world = replace(self.world, recovery=tools)
        self.kube.unready = self.guard

    def copy(self) -> Lake:
        made = Lake(databases=deepcopy(self.databases))
        made.kube, made.ids = deepcopy(self.kube, {id(self): made}), copy(self.ids)
        made.contents, made.emptied = deepcopy(self.contents), set(self.emptied)
        made.restart()
        return made

    def volume(self, number: int | str) -> str:
        claim = self.kube.find("PersistentVolumeClaim", "clickhouse", f"data-lake-keeper-{number}")
        return claim["metadata"]["uid"] if claim else ""

    def guard(self, pod: dict[str, Any]) -> dict[str, Any] | None:
        number = pod["metadata"]["name"].removeprefix("lake-keeper-")
        return dict(GUARDED) if self.volume(number) in self.emptied else None

    def lose(self, *members: int) -> None:
        self.emptied |= {self.volume(number) for number in members}
        self.kube.tick()
        self.one_round()

    def read(self, address: str = "") -> Nodes | None:
        content = self.contents.get(self.volume(1))
        return None if content is None else dict(content)

    def write(self, address: str, nodes: Nodes) -> None:
        self.contents.setdefault(self.volume(1), {}).update(nodes)

    def forget_recovery(self, address: str) -> None:
        assert not self.servers()

    def prepare_stop(self, login: Login, peer: Peer) -> list[str]:
        return ["a mutation"]

    def advance(self, work: Workspace) -> str:
        assert not self.serving("main")
        self.recovered.append(([peer.service for peer in work.peers], self.read()))
        return "" if len(self.recovered) > 1 else "1 of 2 tables"

    def notes(self, work: Workspace) -> list[str]:
        return ["a KeeperMap"]

    def servers(self) -> list[dict[str, Any]]:
        pods = self.kube.list("Pod", "clickhouse", {})
        return [pod for pod in pods if SERVICE_LABEL in pod["metadata"]["labels"]]

    def request(self, token: str = "1") -> None:
        document = self.kube.present(f"{GROUP}/Warehouse", "clickhouse", "lake")
        document["metadata"]["annotations"] = {RECOVER_KEEPER: token}

    def recovery(self) -> dict[str, Any]:
        return self.status("lake", "Warehouse").get("recovery") or {}

    def reach(self, phase: str) -> Lake:
        self.run(lambda: self.recovery().get("phase") == phase)
        return self

    def said(self, kind: str) -> dict[str, Any]:
        return next(c for c in self.status("lake", "Warehouse")["conditions"] if c["type"] == kind)

    def secret(self) -> dict[str, Any] | None:
        return self.kube.find("Secret", "clickhouse", "lake-keeper-copy")


def running_lake() -> Lake:
    """With a secondary that is stopped."""
    lake = Lake()
    lake.warehouse_with(main=PRIMARY, reports=READER).run_until_running("main", "reports")
    lake.edit("reports", desired="Stopped")
    lake.write("", DEFINED)
    lake.run(lambda: lake.status("reports")["phase"] == "Stopped")
    return lake
