"""`python -m control.log_store.manager`: creates the table and the agents' user in the log store,
and adds what is in no log file."""

from __future__ import annotations

import base64
import os
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

import structlog
from prometheus_client import CollectorRegistry, Counter

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.log_store import (
    ADDRESS,
    AGENT,
    AGENT_SECRET,
    CREDENTIALS,
    EVENTS_VARIABLE,
    PASSWORD_KEY,
    RETENTION_VARIABLE,
    TABLE,
)
from clickhouse_byoc.contract.names import LOGS_NAMESPACE, NAMESPACE, SYSTEM_NAMESPACE
from clickhouse_byoc.contract.timestamps import parse_timestamp
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql, Sql, SqlError
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.kubernetes.client import ACCESS_REQUEST, KubeClient
from clickhouse_byoc.controller.kubernetes.operator_login import operator_login
from clickhouse_byoc.log_store import records, table
from clickhouse_byoc.telemetry.program import Cluster, Loop, run_program
from clickhouse_byoc.warehouses.server.credentials import random_password, sha256

INTERVAL = timedelta(seconds=15)
EVERYWHERE = "*"
log = structlog.get_logger("log_manager")


class NoCredentialsError(ClusterError):
    """The controller has not created the warehouse yet."""


@dataclass(frozen=True, kw_only=True)
class LogManager:
    """Compares and repairs everything in each pass, so a store that was created again is set up
    without a restart."""

    kube: KubeClient
    sql: Sql
    retention_days: int
    collects_events: bool
    added: Counter

    def one_pass(self, now: datetime) -> None:
        operator = self.operator()
        self.ensure_table(operator)
        self.ensure_agent(operator)
        self.add_records(operator, now)

    def operator(self) -> Login:
        login = operator_login(self.kube, NAMESPACE, CREDENTIALS)
        if login is None:
            raise NoCredentialsError(f"Secret {NAMESPACE}/{CREDENTIALS} has no operator password")
        return login

    def ensure_table(self, operator: Login) -> None:
        [found] = self.sql.rows(operator, ADDRESS, table.DEFINITION)
        if not found["definition"]:
            create = table.create_table(
                version=found["version"], retention_days=self.retention_days
            )
            self.sql.run(operator, ADDRESS, create)
            log.info("created the table", table=TABLE)
        elif not table.has_retention(found["definition"], self.retention_days):
            self.sql.run(operator, ADDRESS, table.set_retention(self.retention_days))
            log.info("changed the retention", days=self.retention_days)
        if table.lacks_packed_parts(found["definition"] or "", found["version"]):
            self.sql.run(operator, ADDRESS, table.PACK_PARTS)

    def ensure_agent(self, operator: Login) -> None:
        """The grant is checked separately. It fails if it reaches a replica that does not know
        the new user yet."""
        agent = Login(user=AGENT, password=self.agent_password())
        try:
            [answer] = self.sql.rows(agent, ADDRESS, table.MAY_INSERT)
            if any(answer.values()):
                return
        except SqlError:
            self.sql.run(operator, ADDRESS, table.create_agent(sha256(agent.password)))
            log.info("created the user of the agents", user=AGENT)
        self.sql.run(operator, ADDRESS, table.GRANT_INSERT)

    def agent_password(self) -> str:
        found = values_of(self.kube.find("Secret", LOGS_NAMESPACE, AGENT_SECRET))
        if PASSWORD_KEY in found:
            return found[PASSWORD_KEY]
        password = random_password()
        self.kube.create(secret_document(password))
        return password

    def add_records(self, operator: Login, now: datetime) -> None:
        found = self.new_audit(operator, now)
        if self.collects_events:
            found += self.new_events(operator, now)
        if found:
            self.sql.run(operator, ADDRESS, records.insert(found), records.INSERT_SETTINGS)
            self.added.inc(len(found))

    def new_audit(self, operator: Login, now: datetime) -> list[records.Record]:
        requests = self.kube.list(ACCESS_REQUEST, SYSTEM_NAMESPACE, {})
        entries = [entry for request in requests for entry in records.access_records(request)]
        if not entries:
            return []
        rows = self.sql.rows(operator, ADDRESS, records.STORED_AUDIT)
        stored = {(row["second"], row["text"]) for row in rows}
        return records.new_audit(entries, stored, now)

    def new_events(self, operator: Login, now: datetime) -> list[records.Record]:
        [row] = self.sql.rows(operator, ADDRESS, records.NEWEST_EVENT)
        newest = parse_timestamp(row["newest"]).replace(tzinfo=UTC)
        events = map(records.event_record, self.kube.stream("Event", EVERYWHERE))
        return records.new_events(filter(None, events), newest, now)


def values_of(secret: Document | None) -> Mapping[str, str]:
    data = (secret or {}).get("data") or {}
    return {key: base64.b64decode(value).decode() for key, value in data.items()}


def secret_document(password: str) -> Document:
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "type": "Opaque",
        "metadata": {"name": AGENT_SECRET, "namespace": LOGS_NAMESPACE},
        "data": {PASSWORD_KEY: base64.b64encode(password.encode()).decode()},
    }


def build(cluster: Cluster, registry: CollectorRegistry) -> Loop:
    manager = LogManager(
        kube=cluster.kube,
        sql=HttpSql(),
        retention_days=int(os.environ[RETENTION_VARIABLE]),
        collects_events=os.environ[EVENTS_VARIABLE] == "true",
        added=Counter(
            "byoc_log_records_added_total",
            "Events and entries of access requests added to the log store.",
            registry=registry,
        ),
    )
    return Loop(one_pass=manager.one_pass, interval=INTERVAL, registry=registry)


if __name__ == "__main__":
    run_program(build)
