"""Everything that a reconcile pass reads from and acts on."""

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime

from clickhouse_byoc.clouds.data_keys import DataKeys
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.controller.access_interfaces import AccessTools
from clickhouse_byoc.controller.backups.interfaces import BackupTools
from clickhouse_byoc.controller.cluster import Cluster
from clickhouse_byoc.controller.databases import Databases
from clickhouse_byoc.controller.keeper_recovery.tools import RecoveryTools
from clickhouse_byoc.controller.last_results import LastResults
from clickhouse_byoc.controller.parallel_queries import MapFunction, map_sequentially
from clickhouse_byoc.controller.pipes.tools import PipeTools
from clickhouse_byoc.controller.reconcile.journal import Journal
from clickhouse_byoc.controller.reconcile.keeper.reports import HttpKeeperReports, KeeperReports
from clickhouse_byoc.controller.reconcile.service_inputs import (
    desired_replicas,
)
from clickhouse_byoc.controller.reconcile.step_context import IdSource
from clickhouse_byoc.scaling.steps import WantedReplicas
from clickhouse_byoc.scaling.time_limits import Limits


@dataclass(frozen=True, kw_only=True)
class World:
    cluster: Cluster
    databases: Databases
    journal: Journal
    clock: Callable[[], datetime]
    new_id: IdSource
    backups: BackupTools
    data_keys: DataKeys
    access: AccessTools
    keepers: KeeperReports = field(default_factory=HttpKeeperReports)
    recovery: RecoveryTools | None = None
    """This is None where no Keeper runs."""
    pipes: PipeTools | None = None
    limits: Limits = field(default_factory=Limits)
    ask: MapFunction = map_sequentially
    wanted_replicas: LastResults[[Deployment, Warehouse | None, Service], WantedReplicas] = field(
        default_factory=lambda: LastResults(desired_replicas)
    )
