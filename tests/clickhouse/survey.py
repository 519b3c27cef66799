"""The controller's survey of the databases of genuine servers."""

from datetime import UTC, datetime, timedelta

from clickhouse_byoc.controller.clickhouse.databases.comparing import tables_in_keeper
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.health.loss_survey import LossSurvey
from clickhouse_byoc.controller.health.table_checks import TableChecks
from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.warehouses.loss.consequences import missing_from_backups
from tests.clickhouse.controlled_warehouse import Controlled
from tests.warehouses.samples import LAKE


class Checks:
    """The controller's survey, with a clock of its own."""

    def __init__(self, lake: Controlled, keeper: str) -> None:
        self.lake, self.now, self.cluster = lake, datetime.now(UTC), lake.stage.world.cluster
        shared = {"cluster": self.cluster, "sql": lake, "clock": lambda: self.now}
        self.tables = TableChecks(
            **shared, read_keeper=lambda _, path: tables_in_keeper(keeper, path)
        )
        self.survey = LossSurvey(
            **shared,
            kube=lake.stage.kube,
            namespace="clickhouse",
            open_keeper=lambda _: keeper_session(keeper),
        )
        self.survey.table_checks[LAKE.name] = self.tables

    def after(self, minutes: float) -> list[str]:
        self.now += timedelta(minutes=minutes)
        self.survey.survey(LAKE.name)
        return self.lake.stage.status("main").get("tableProblems", [])

    def lost(self, database: str) -> set[str]:
        texts = missing_from_backups(self.cluster.warehouse(Key("clickhouse", LAKE.name))[0])
        return {text.partition(f" {database}.")[2].strip("`") for text in texts} - {""}
