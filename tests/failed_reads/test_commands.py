"""No destructive command deletes more, asks less or claims more because a read has failed."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from unittest.mock import MagicMock

import pytest
import typer
import yaml
from typer.testing import CliRunner

from clickhouse_byoc.cli.root import app
from clickhouse_byoc.infra.config import load_file
from clickhouse_byoc.operations.deployments.deployment import Deployment
from clickhouse_byoc.operations.projects.files import write_policies
from tests.failed_reads import situations as given
from tests.failed_reads.world import Fault, World, check_failed_reads
from tests.infra.config.documents import GOOD
from tests.package.command_reference import commands_below

DEPLOYMENTS = "clickhouse_byoc.operations.deployments"
ENGINE = "the engine runs"


@dataclass(frozen=True)
class Case:
    command: str
    deletes: str | None
    """One of its changes without a failure. None if it refuses."""
    situation: Callable[[World], None] = given.as_it_is


CASES = (
    Case("destroy --yes", None),
    Case("destroy", "DELETE pipes/shop"),
    Case("destroy --yes --delete-data acme", "DELETE warehouses/lake"),
    Case("up --yes", None, given.with_warehouse_in_state),
    Case("up --yes", ENGINE),
    Case("warehouse delete lake --yes", None),
    Case("warehouse delete lake", "DELETE warehouses/lake", given.without_services),
    Case("warehouse recover-keeper lake --yes", None),
    Case("warehouse recover-keeper lake --no-wait", "recover-keeper", given.with_lost_keeper),
    Case("warehouse reset-credentials lake --yes", None),
    Case("warehouse reset-credentials lake", "DELETE pods/", given.with_lost_credentials),
    Case("warehouse acknowledge-loss lake", "acknowledge-loss", given.with_lost_parts),
    Case("warehouse consolidate lake --yes", None),
    Case("warehouse consolidate lake", "PATCH services/reader", given.with_three_copies),
    Case("warehouse reapply lake", "services/main", given.with_drift),
    Case("service delete main --yes", None),
    Case("service delete main", "DELETE services/main", given.without_reader),
    Case("replica discard r00000 --yes", None, given.with_one_replica),
    Case("replica discard r00000", "discard", given.with_discarding_controller),
    Case("user drop main default --yes", None),
    Case("user drop main ada", "DROP USER"),
    Case("pipe delete shop", "DELETE pipes/shop"),
    Case("pipe delete shop --keep-slot", "PATCH pipes/shop"),
    Case("backup delete first", "DELETE backups/first"),
    Case("backup delete first --keep-files", "keep-files"),
    Case("backup restore-status lake --cancel", "restore-tables", given.with_table_restore),
    Case("verify --clean-up --yes", None, given.with_running_run),
    Case("verify --clean-up", f"DELETE warehouses/{given.RUN}", given.with_killed_run),
)
WITHOUT_CASE = {
    "refresh": "It changes only the state, from the engine's own reads.",
    "ci apply": "It has the checks of `up`, and the engine applies only the saved plan.",
    "warehouse import": "It replaces only partitions that it has copied itself.",
    "warehouse pack-parts": "It sets one field, and deletes nothing.",
    "access shrink": "It removes permissions, which `access restore` grants again.",
    "access revoke": "It removes permissions, which `access restore` grants again.",
    "access restore": "It only grants permissions.",
    "server remove-stack": "It reads and changes only the control plane's database.",
}
DESTRUCTIVE = re.compile("delete|destroy|discard|drop|erase|purge|prune|remove|retire|apply")


@pytest.fixture
def run_case(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., World]:
    """Everything but the engine and the three kinds of connections is real."""
    config = {"config": {f"byoc:{key}": value for key, value in GOOD.items()}}
    (tmp_path / "Pulumi.acme.yaml").write_text(yaml.safe_dump(config))
    write_policies(tmp_path, "{}")
    stack, worlds = MagicMock(), []
    stack.name, stack.workspace.env_vars = "acme", {}

    def open_deployment(*_: object) -> Deployment:
        return Deployment(project=tmp_path, stack=stack, engine=MagicMock(environment={}))

    def run_engine(*_: object) -> MagicMock:
        worlds[-1].changes.append(ENGINE)
        return MagicMock()

    def ask(question: str, *_: object) -> None:
        worlds[-1].questions.append(question)

    replaced = {
        "time.sleep": lambda _: None,
        "clickhouse_byoc.cli.stack.choose": lambda _: (tmp_path, "acme"),
        "clickhouse_byoc.cli.confirmation.require_terminal": lambda _: None,
        "clickhouse_byoc.cli.confirmation.confirm": ask,
        "clickhouse_byoc.cli.confirmation.confirm_by_typing": ask,
        "clickhouse_byoc.cli.connection.connect": lambda _: worlds[-1].cluster(),
        "clickhouse_byoc.cli.deployments.deploy.conclude": MagicMock(),
        "clickhouse_byoc.cli.deployments.destroy.show": MagicMock(),
        "clickhouse_byoc.cli.deployments.destroy.report_leftovers": MagicMock(),
        "clickhouse_byoc.infra.fixed.guard.load_file": cache(load_file),
        "clickhouse_byoc.infra.pulumi_cli.run": lambda *words: worlds[-1].pulumi(*words),
        "clickhouse_byoc.operations.kubeconfig.cluster_from_text": lambda *_: worlds[-1].cluster(),
        "clickhouse_byoc.operations.sql.tunnel.client_through": (
            lambda *way: worlds[-1].sql_client(*way)
        ),
        f"{DEPLOYMENTS}.checks.check_account": MagicMock(),
        f"{DEPLOYMENTS}.lifecycle.is_interrupted": lambda *_: False,
        f"{DEPLOYMENTS}.lifecycle.open_deployment": open_deployment,
        f"{DEPLOYMENTS}.lifecycle.up": run_engine,
        f"{DEPLOYMENTS}.lifecycle.use_role": MagicMock(),
        f"{DEPLOYMENTS}.removal.delete": run_engine,
        f"{DEPLOYMENTS}.removal.open_deployment": open_deployment,
        f"{DEPLOYMENTS}.removal.preview": MagicMock(),
        f"{DEPLOYMENTS}.removal.use_removal_identity": MagicMock(),
    }
    for name, replacement in replaced.items():
        monkeypatch.setattr(name, replacement)
    monkeypatch.chdir(tmp_path)

    def run(case: Case, fault: Fault | None) -> World:
        worlds[:] = [world := given.new_world(fault)]
        case.situation(world)
        done = CliRunner().invoke(app, case.command.split(), catch_exceptions=False)
        assert "Usage:" not in done.stderr
        if fault is None:
            print(done.output)  # pytest shows it after a failure
        world.has_succeeded = done.exit_code == 0
        return world

    return run


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.command)
def test_a_failed_read_never_deletes_more_or_asks_less(
    case: Case, run_case: Callable[..., World]
) -> None:
    check_failed_reads(lambda fault: run_case(case, fault), deletes=case.deletes)


@pytest.mark.parametrize("kept", ["pulumi:", "aws:"], ids=["outputs", "no outputs"])
def test_a_deployment_whose_cluster_is_deleted_has_no_unknown_warehouses(
    kept: str, run_case: Callable[..., World]
) -> None:
    def without_cluster(world: World) -> None:
        world.resources = [each for each in world.resources if each["type"].startswith(kept)]

    world = run_case(Case("destroy --yes", ENGINE, without_cluster), None)
    assert (world.has_succeeded, world.changes) == (True, [ENGINE])


def test_each_destructive_command_has_a_case() -> None:
    """Those are the commands that ask for confirmation, or whose name says so."""
    destructive = {
        command.name.removeprefix("byoc ").strip()
        for command in commands_below("byoc", typer.main.get_command(app))
        if DESTRUCTIVE.search(command.name) or any("--yes" in o.name for o in command.options)
    }
    covered = {
        name for name in destructive if any(f"{c.command} ".startswith(f"{name} ") for c in CASES)
    }
    assert destructive - covered == WITHOUT_CASE.keys()
