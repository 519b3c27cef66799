"""Read the state of Keeper members from their metrics port, which exposes no data or secrets and
accepts no commands."""

import http.client
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass
from datetime import timedelta
from typing import Protocol

from clickhouse_byoc.contract.ports import METRICS_PORT
from clickhouse_byoc.warehouses.keeper.members import KeeperReport, KeeperRole

PREFIX = "ClickHouseAsyncMetrics_Keeper"
TIMEOUT = timedelta(seconds=2)


class KeeperReports(Protocol):
    def of(self, address: str) -> KeeperReport | None:
        """None if it does not respond."""
        ...


@dataclass(frozen=True, kw_only=True)
class HttpKeeperReports:
    port: int = METRICS_PORT

    def of(self, address: str) -> KeeperReport | None:
        connection = http.client.HTTPConnection(address, self.port, timeout=TIMEOUT.total_seconds())
        try:
            with closing(connection):
                connection.request("GET", "/metrics")
                response = connection.getresponse()
                text = response.read().decode(errors="replace")
        except (OSError, http.client.HTTPException):
            return None
        return report_from(parse_metrics(text)) if response.status == http.HTTPStatus.OK else None


def parse_metrics(text: str) -> dict[str, float]:
    """Keeper metrics, by name without the prefix."""
    rows = (line.split() for line in text.splitlines() if line.startswith(PREFIX))
    return {row[0].removeprefix(PREFIX): float(row[1]) for row in rows if len(row) >= 2}


def report_from(figures_by_name: Mapping[str, float]) -> KeeperReport:
    """A member that has not caught up yet, or knows no leader, has no role."""
    return KeeperReport(
        role=role_from(figures_by_name),
        followers=int(figures_by_name.get("Followers", 0)),
        synced=int(figures_by_name.get("SyncedFollowers", 0)),
        znodes=int(figures_by_name.get("ZnodeCount", 0)),
    )


def role_from(figures_by_name: Mapping[str, float]) -> KeeperRole:
    if figures_by_name.get("IsLeader"):
        return KeeperRole.LEADER
    return KeeperRole.FOLLOWER if figures_by_name.get("IsFollower") else KeeperRole.NONE
