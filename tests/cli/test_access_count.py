"""`byoc access count` agrees with `byoc access show` on every cloud."""

from pathlib import Path

import pytest
from typer.testing import CliRunner

from clickhouse_byoc.cli.root import app
from clickhouse_byoc.operations.deployments import operator_access
from clickhouse_byoc.permissions.phases import Phase

EXAMPLES = Path(__file__).parents[2] / "examples"


@pytest.mark.parametrize("stack", ["onboarding", "gcp-onboarding", "azure-onboarding"])
def test_the_actions_of_each_phase_are_counted(stack: str) -> None:
    file = EXAMPLES / f"Pulumi.{stack}.yaml"
    printed = CliRunner().invoke(app, ["access", "count", "--stack", str(file)])
    assert printed.exit_code == 0, printed.output
    rows = [line.rsplit(maxsplit=4) for line in printed.stdout.splitlines()[1:5]]
    shown = operator_access.show(file).permissions
    for row, phases in zip(rows, (*({phase} for phase in Phase), set(Phase)), strict=True):
        held = [each for each in shown if phases.intersection(each.phases)]
        actions = {each.action for each in held}
        assert row[1:3] == [str(len(actions)), str(sum("*" in each for each in actions))]
        assert (row[4] != "0%") == any(each.conditions for each in held)
