"""What an engine was making that was killed, or that got no answer, is settled by the record."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

import pytest

from clickhouse_byoc.infra.pending.plan import LookupResult, LookupStatus, Pending
from tests.cli.conftest import Byoc
from tests.cli.no_program import CREATED, no_program
from tests.cli.sample_program import Project, sample_project, set_step

pytestmark = pytest.mark.engine


@pytest.fixture
def project(folder: Path, pulumi_cli: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Project]:
    made = sample_project(folder, pulumi_cli)
    for name, value in made.environment().items():
        monkeypatch.setenv(name, value)
    no_program(monkeypatch)
    made.init()
    yield made


def forget(project: Project, name: str) -> str:
    """As an engine leaves the record that is killed while it makes something; returns its id."""
    document = json.loads(project.state_file.read_text())
    latest = document["checkpoint"]["latest"]
    [made] = [each for each in latest["resources"] if each["urn"].endswith(f"::{name}")]
    latest["resources"].remove(made)
    id_ = str(made.pop("id"))
    made.pop("outputs")
    latest["pending_operations"] = [{"resource": made, "type": "creating"}]
    project.state_file.write_text(json.dumps(document))
    return id_


THERE = LookupResult(fate=LookupStatus.THERE, id="lost-1")


def sees(monkeypatch: pytest.MonkeyPatch, *sights: LookupResult) -> None:
    """One after the other, each time that is looked; the last of them from then on."""
    left = list(sights)

    def find(
        _file: Path, creates: Sequence[Pending], *_: object, leaving: bool
    ) -> Mapping[str, LookupResult]:
        sight = left.pop(0) if len(left) > 1 else left[0]
        return {each.urn: sight for each in creates}

    monkeypatch.setattr(CREATED, find)


def test_what_was_made_is_taken_in_and_not_made_twice(
    project: Project, byoc: Byoc, terminal: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    byoc("up", "--no-policies", "--yes").ok()
    id_ = forget(project, "network-vpc")
    shelf = sorted((project.folder / "shelf").iterdir())
    before = project.state_file.read_text()

    unknown = byoc("up", "--no-policies", "--yes")
    assert unknown.code == 1
    assert "shelf:index:Book network-vpc: could not be checked" in unknown.err
    assert "pulumi refresh --clear-pending-creates --stack test" in unknown.err

    sees(monkeypatch, LookupResult(fate=LookupStatus.THERE, id=id_))
    declined = byoc("up", "--no-policies", typed="n\n")
    assert declined.code == 1
    assert f"shelf:index:Book network-vpc: exists as {id_}" in declined.err
    assert project.state_file.read_text() == before

    taken = byoc("up", "--no-policies", "--yes").ok()
    assert "test: 5 unchanged in " in taken.out
    assert sorted((project.folder / "shelf").iterdir()) == shelf
    assert "killed" not in byoc("up", "--no-policies", "--yes").ok().err


def test_a_destroy_takes_with_it_what_was_made(
    project: Project, byoc: Byoc, monkeypatch: pytest.MonkeyPatch
) -> None:
    byoc("up", "--no-policies", "--yes").ok()
    sees(monkeypatch, LookupResult(fate=LookupStatus.THERE, id=forget(project, "network-vpc")))
    byoc("destroy", "--yes").ok()
    assert list((project.folder / "shelf").iterdir()) == []


def test_what_was_made_and_never_answered_is_taken_in_and_gone_on_with(
    project: Project, byoc: Byoc, monkeypatch: pytest.MonkeyPatch
) -> None:
    set_step(project, "lost")
    project.up().failed("the shelf did not answer")
    sees(
        monkeypatch,
        LookupResult(fate=LookupStatus.SEVERAL, why="lost-1, lost-2: delete all but one"),
    )
    refused = byoc("up", "--no-policies", "--yes")
    assert refused.code == 1
    assert "there are several candidates (lost-1, lost-2: delete all but one)" in refused.err
    assert "stands on the shelf already" not in refused.err

    why = "lost-1 is of deployment other"
    sees(monkeypatch, LookupResult(fate=LookupStatus.FOREIGN, id="lost-1", why=why), THERE)
    told = byoc("up", "--no-policies", "--yes").ok().err
    before, _, after = told.partition("shelf:index:Book cluster-nodes: exists as lost-1")
    assert "The last deployment did not finish." in before
    assert f"its name is taken by a resource that is not part of this deployment ({why})" in before
    assert "lost-1 stands on the shelf already" in after
    assert "It was created anyway. Continuing with the rest." in after
    byoc("destroy", "--yes").ok()
    assert list((project.folder / "shelf").iterdir()) == []
