"""Read the state of Keeper members from their metrics port, and the membership from the leader."""

import http.client
import re
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass, replace
from datetime import timedelta
from typing import Protocol

from clickhouse_byoc.contract.ports import METRICS_PORT
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperError, keeper_session
from clickhouse_byoc.warehouses.keeper.members import KeeperReport, KeeperRole

PREFIX = "ClickHouseAsyncMetrics_Keeper"
TIMEOUT = timedelta(seconds=2)
MEMBERS_NODE = "/keeper/config"
VOTER = re.compile(rb"server\.(\d+)=[^;]+;participant\b")


class KeeperReports(Protocol):
    def of(self, address: str) -> KeeperReport | None:
        """Returns the member's report, or None if it does not respond."""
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
        except OSError, http.client.HTTPException:
            return None
        if response.status != http.HTTPStatus.OK:
            return None
        report = report_from(parse_metrics(text))
        return with_voters(report, address) if report.role is KeeperRole.LEADER else report


def parse_metrics(text: str) -> dict[str, float]:
    """Returns the Keeper metrics, by name without the prefix."""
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


def with_voters(report: KeeperReport, address: str) -> KeeperReport:
    """Opening a session needs a majority, so a deposed leader cannot return an outdated list."""
    try:
        with keeper_session(address, TIMEOUT) as session:
            node = session.get(MEMBERS_NODE)
        return replace(report, voters=parse_voters(node.data if node else b""))
    except KeeperError as error:
        return replace(report, voters_error=str(error))


def parse_voters(data: bytes) -> frozenset[int]:
    """Refuses unknown lines, because a skipped member would be taken for a removed one."""
    matches = [VOTER.match(line) for line in data.splitlines()]
    if not matches or not all(matches):
        raise KeeperError(f"{MEMBERS_NODE} is missing, or is not a list of voting members")
    return frozenset(int(match[1]) for match in matches if match)
