"""Answers the requests to restore a table or a database into a running warehouse."""

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from functools import cache, partial

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import WAKE
from clickhouse_byoc.contract.restore import RestoreFrom
from clickhouse_byoc.contract.schemas.records import write
from clickhouse_byoc.contract.table_restore import (
    STATUS_KEY,
    Step,
    TableRestore,
    current_table_restore,
    recorded_tables,
    requested_tables,
)
from clickhouse_byoc.controller.backups.files import BackupFiles
from clickhouse_byoc.controller.backups.interfaces import BackupTools, RefusedError, keys_of
from clickhouse_byoc.controller.backups.records import all_statistics
from clickhouse_byoc.controller.backups.table_steps import Source, TableSteps
from clickhouse_byoc.controller.clickhouse.backups import first_line
from clickhouse_byoc.controller.clickhouse.sql_client import Sql
from clickhouse_byoc.controller.cluster import Cluster, Key
from clickhouse_byoc.controller.health.rounds import Checks
from clickhouse_byoc.controller.kubernetes.client import SERVICE, WAREHOUSE, KubeClient
from clickhouse_byoc.controller.kubernetes.indexes import RESTORES_TABLES
from clickhouse_byoc.warehouses.backups.restore import choose
from clickhouse_byoc.warehouses.backups.storage import places

EVERY = timedelta(seconds=2)
RETRY_PAUSE = timedelta(seconds=20)
HIDDEN = (Step.PREPARING, Step.COPYING, Step.REPLICATING)
"""No table of the round has its final name during these steps."""
PARTLY = ", and the tables that already have their names are complete and stay"


@dataclass(kw_only=True)
class TableRestores:
    kube: KubeClient
    cluster: Cluster
    tools: BackupTools
    sql: Sql
    namespace: str
    clock: Callable[[], datetime]
    paused_until: dict[str, datetime] = field(default_factory=dict)
    """End of the pause after a failed attempt, by warehouse."""

    def due(self) -> Checks:
        now = self.clock()
        paused = self.paused_until = {
            n: at for n, at in self.paused_until.copy().items() if at > now
        }
        found = self.kube.look_up(WAREHOUSE, self.namespace, RESTORES_TABLES)
        names = {each["metadata"]["name"] for each in found} - paused.keys()
        return {name: partial(self.advance, Key(self.namespace, name)) for name in names}

    def advance(self, key: Key) -> None:
        """Records each step before the next one starts, and goes on until one has to wait."""
        while self.take_step(key):
            pass

    def take_step(self, key: Key) -> bool:
        document = self.kube.find(WAREHOUSE, key.namespace, key.name)
        found = self.cluster.warehouse(key)
        state = current_table_restore(document) if document else None
        if document is None or found is None or state is None or state.ended or found[0].deleting:
            return False
        warehouse = found[0]
        if state.started_at is None:
            after = replace(state, started_at=self.clock(), raises_versions=True)
        elif is_cancellable(state) and requested_tables(document) != state.request:
            is_partly_done = bool(state.restored) or state.step not in HIDDEN
            after = state.at(Step.CLEANING_UP, "it was cancelled" + PARTLY * is_partly_done)
        else:
            after = self.next_state(warehouse, state)
        if after.ended:
            after = replace(after, finished_at=self.clock())
        if after != recorded_tables(document):
            self.cluster.report(warehouse, {STATUS_KEY: write(after)})
        if after.ended:  # more people can read events than warehouses, so no table is named
            failed = after.step is Step.FAILED
            reason = "TableRestoreFailed" if failed else "TablesRestored"
            self.cluster.announce(warehouse, reason, f"from {state.request.backup}", warning=failed)
        if after.failures > state.failures:
            self.paused_until[key.name] = self.clock() + RETRY_PAUSE
            return False
        return after.step is not state.step or state.started_at is None

    def next_state(self, warehouse: Warehouse, state: TableRestore) -> TableRestore:
        services = self.cluster.services_of(Key(warehouse.namespace, warehouse.name))
        serving = self.cluster.peers(services)
        primary = [each.name for each in services if each.is_primary]
        writers = [peer for peer in serving if peer.service in primary]
        login = self.cluster.login(warehouse)
        if login is None or not writers or warehouse.recovering:
            for name in primary:
                call = {WAKE: f"restore-{state.request.id}-{self.clock():%H%M}"}
                self.kube.patch(SERVICE, self.namespace, name, {"metadata": {"annotations": call}})
            return waiting(state, "no replica of the primary serves")
        steps = TableSteps(
            sql=self.sql,
            login=login,
            warehouse=warehouse.name,
            peer=next((peer for peer in writers if peer.rid == state.replica), writers[0]),
            serving=serving,
            source=cache(partial(self.source_of, warehouse, state.request.backup)),
        )
        try:
            return steps.take(replace(state, waiting_for=""))
        except RefusedError as error:
            partly = PARTLY * bool(state.restored)
            return replace(state, waiting_for="").at(Step.CLEANING_UP, f"{error}{partly}")
        except ClusterError as error:
            return waiting(state, first_line(str(error)))

    def source_of(self, warehouse: Warehouse, name: str) -> Source:
        backups = self.tools.objects.backups(self.namespace)
        chosen = choose(RestoreFrom(backup=name), backups)
        if chosen.place is None:
            raise RefusedError(chosen.message)
        readable = {(p.bucket, p.prefix) for p in places(self.cluster.deployment(), warehouse)}
        if (chosen.place.bucket, chosen.place.prefix) not in readable:
            raise RefusedError(
                f"the servers cannot read backup {name}, so restore it into a new warehouse"
            )
        keys = keys_of(self.tools, self.namespace, chosen.place)
        files = BackupFiles(store=self.tools.store, place=chosen.place, keys=keys, path=chosen.path)
        backup = next(each for each in backups if each.name == name)
        figures = all_statistics(backup, self.tools)
        return Source(files=files, figures=figures, not_included=backup.not_included)


def waiting(state: TableRestore, obstacle: str) -> TableRestore:
    return replace(state, waiting_for=obstacle)


def is_cancellable(state: TableRestore) -> bool:
    """Once tables get their names, only a restore that cannot continue may be cancelled."""
    return state.step in HIDDEN or (bool(state.waiting_for) and state.step is not Step.CLEANING_UP)
