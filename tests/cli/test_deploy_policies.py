"""`byoc up` and `byoc preview` run the project's policies, with the genuine engine."""

from __future__ import annotations

import json
import shutil
import textwrap

import pytest
import yaml

from tests.cli.ci.repository import project
from tests.cli.conftest import Byoc
from tests.cli.sample_program import PROGRAM, Project, books, set_step

__all__ = ["project"]
pytestmark = pytest.mark.engine

PACK = """
    from pulumi_policy import EnforcementLevel, PolicyPack, StackValidationPolicy

    def check(args, report):
        if any(each.name == "cluster-nodes" for each in args.resources):
            report("It has a cluster.")

    mandatory = EnforcementLevel.MANDATORY
    PolicyPack("own", [StackValidationPolicy("no-cluster", "No cluster.", check, mandatory)])
"""
"""A rule over the whole stack, which an update alone would run after all changes."""
COUNTING = """
    with open("runs", "a") as runs:
        runs.write("preview " if pulumi.runtime.is_dry_run() else "update ")
    address = pulumi.UNKNOWN if pulumi.runtime.is_dry_run() else ""
    pulumi.export("address", pulumi.Output.from_input("").apply(lambda _: address))
"""
"""The address is that of a load balancer which has none yet."""


@pytest.fixture(autouse=True)
def own_pack(project: Project) -> None:
    pack = project.folder / "policies"
    pack.mkdir()
    runtime = yaml.safe_load((project.folder / "Pulumi.yaml").read_text())["runtime"]
    (pack / "PulumiPolicy.yaml").write_text(yaml.safe_dump({"runtime": runtime}))
    (pack / "__main__.py").write_text(textwrap.dedent(PACK))
    project.write(PROGRAM + COUNTING)


def runs(project: Project) -> list[str]:
    """Returns the runs of the program since the last call."""
    file = project.folder / "runs"
    found = file.read_text().split()
    file.unlink()
    return found


def test_a_violation_stops_both_commands_before_any_change(project: Project, byoc: Byoc) -> None:
    set_step(project, "lost")
    for command in (("preview",), ("up", "--yes")):
        refused = byoc(*command)
        assert (refused.code, books(project), runs(project)) == (1, set(), ["preview"])
        for words in ("It has a cluster.", "add an exemption", "Nothing was changed"):
            assert words in refused.err
        assert f"run `byoc {command[0]} --stack test` again" in refused.err
    assert "policies do not check this plan" in byoc("preview", "--no-policies").ok().err


def test_an_update_is_planned_once(project: Project, byoc: Byoc, terminal: None) -> None:
    first = json.loads(byoc("up", "--yes", "--json").ok().out)
    assert runs(project) == ["preview", "update"]

    again = json.loads(byoc("up", "--yes", "--json").ok().out)
    assert runs(project) == ["preview"]
    assert (again["operation"], again["outputs"]) == ("up", first["outputs"])
    assert again["changes"]["same"] == first["changes"]["create"]

    set_step(project, "second")
    byoc("up", typed="y\n").ok()
    assert runs(project) == ["preview", "update"]

    assert "policies do not check this plan" in byoc("up", "--yes", "--no-policies").ok().err
    assert runs(project) == ["update"]


def test_what_changes_only_the_state_is_recorded(project: Project, byoc: Byoc) -> None:
    byoc("up", "--yes").ok()
    program = PROGRAM.replace('"acme-data"', '"other"')
    project.write(program)
    assert json.loads(byoc("up", "--yes", "--json").ok().out)["outputs"]["bucket"] == "other"

    project.write(program.replace("parent=self,", "parent=self, protect=True,"))
    byoc("up", "--yes").ok()
    assert project.resources()["network-vpc"]["protect"]


def test_a_project_without_its_pack_is_refused(project: Project, byoc: Byoc) -> None:
    shutil.rmtree(project.folder / "policies")
    for command in (("preview",), ("up", "--yes")):
        refused = byoc(*command)
        assert (refused.code, "There is no policy pack" in refused.err) == (2, True)
