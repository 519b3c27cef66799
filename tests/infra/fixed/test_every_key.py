"""Every key of the stack file is changed on a deployed state. What loses data is refused, by the
commands and by the program, with the name of the setting."""

import functools
import re
from collections.abc import Iterator
from pathlib import Path

import pulumi
import pytest
import yaml

from clickhouse_byoc.infra.config import AnyConfig, parse
from clickhouse_byoc.infra.fixed.guard import problems, refused_changes
from tests.engine import Run, run
from tests.infra.config.documents import Document
from tests.infra.fixed import aws_cases, azure_cases, gcp_cases
from tests.infra.fixed.changes import Change, packed, valid_changes
from tests.infra.fixed.losses import losses
from tests.infra.fixed.runs import deployed
from tests.infra.stack_program import as_stack, program

pytestmark = pytest.mark.timeout(900)

CLOUDS = {"aws": aws_cases.CASES, "gcp": gcp_cases.CASES, "azure": azure_cases.CASES}
DEPLOYED = [(cloud, name) for cloud, cases in CLOUDS.items() for name in cases.deployed]
ROTATIONS = {"encryption.tdeKey", "encryption.tdeKeyArn"}
"""From the customer's key to another: the controller re-encrypts the data keys."""
UNSUPPORTED = {
    "cluster.version": "nodes have to go back before the control plane",
    "network.vpc": "EKS cannot move a cluster to another VPC",
    "network.vpc.id": "the same",
    "network.podsCidr": "Google cannot change a range that a cluster uses",
    "network.servicesCidr": "the same",
    "endpoints.privateLink.cidr": "Azure cannot change a subnet that is in use",
    "storage.backupLockDays": "Google cannot shorten a lock",
    "access.podIdentity": "servers lose their access until they restart",
    "access": "the provider refuses to create the resource group of an onboarding again",
    "encryption.deletionWindowDays": "Azure cannot change it for a vault",
}
"""Refused although the plan shows no loss."""


@functools.cache
def standing(cloud: str, name: str) -> Run:
    return deployed(parse(CLOUDS[cloud].deployed[name]))


@functools.cache
def changes(cloud: str, name: str) -> list[tuple[Change, AnyConfig]]:
    return list(valid_changes(CLOUDS[cloud].deployed[name], CLOUDS[cloud]))


@pytest.mark.parametrize(("cloud", "name"), DEPLOYED)
def test_what_is_accepted_loses_no_data(cloud: str, name: str) -> None:
    """Each change is judged alone. They are planned in groups, because a run takes seconds."""
    before, document = standing(cloud, name), CLOUDS[cloud].deployed[name]
    assert refused_changes(before.state, parse(document)) == ()
    accepted = [
        c for c, config in changes(cloud, name) if not refused_changes(before.state, config)
    ]
    rotations = [change for change in accepted if change.key in ROTATIONS]
    for change in rotations:
        found = losses(before, deployed(parse(change.applied(document))))
        assert [loss for loss in found if "data-keys-" not in loss] == [], change
    others = [change for change in accepted if change.key not in ROTATIONS]
    found = [each for group in packed(others, document) for each in lossy(group, document, before)]
    assert found == []


def lossy(group: list[Change], document: Document, before: Run) -> Iterator[str]:
    """Halves a group until it has the changes that lose something."""
    config = parse(functools.reduce(lambda done, change: change.applied(done), group, document))
    after = deployed(config, before)
    assert refused_changes(after.state, config) == (), "a second `up` must be accepted"
    if found := list(losses(before, after)):
        halves = (group[::2], group[1::2]) if len(group) > 1 else ()
        smaller = [each for half in halves for each in lossy(half, document, before)]
        yield from smaller or [f"{'; '.join(map(str, group))}: {found}"]


@pytest.mark.parametrize(("cloud", "name"), [(c, n) for c, n in DEPLOYED if n != "onboarding"])
def test_a_refusal_names_the_setting_and_has_a_reason(
    cloud: str, name: str, tmp_path: Path
) -> None:
    before, document = standing(cloud, name), CLOUDS[cloud].deployed[name]
    planned: set[str] = set()
    wrong = []
    for change, config in changes(cloud, name):
        fields = [p.field.removeprefix("byoc:") for p in refused_changes(before.state, config)]
        if not fields:
            continue
        if not any(names(field, change) for field in fields):
            wrong.append(f"{change}: names {fields}")
        after, file = change.applied(document), tmp_path / "Pulumi.test.yaml"
        file.write_text(yaml.safe_dump({"config": {f"byoc:{k}": v for k, v in after.items()}}))
        assert f"byoc:{fields[0]}: " in (problems(file, before.state) or ""), change
        with pytest.raises(pulumi.RunError, match=re.escape(f"byoc:{fields[0]}: ")):
            run(program, config=as_stack(after), state=before.state)
        if fields[0] not in planned | UNSUPPORTED.keys():
            planned.add(fields[0])
            if not any(losses(before, deployed(config))):
                wrong.append(f"{change}: loses nothing")
    assert wrong == []


def names(field: str, change: Change) -> bool:
    """The key itself, its section, a key in it, or one that had to change with it."""
    keys = {change.key, *(re.sub(r"\.\d+", "[]", path) for path in change.edits)}
    return any(key.startswith(field) or field.startswith(key) for key in keys)
