"""What the preflight says of images, by a genuine registry on this machine."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any

import pytest
import yaml

from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.components.kubernetes.release import VERSION
from clickhouse_byoc.infra.config import parse as configured
from clickhouse_byoc.infra.images.control_image import settings
from clickhouse_byoc.infra.images.copying import copy
from clickhouse_byoc.infra.images.image import Settings
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.reference import parse
from clickhouse_byoc.infra.images.registry import Repository
from clickhouse_byoc.infra.preflight.account_check import CheckResult, Outcome
from clickhouse_byoc.infra.preflight.images import check_images, problem_before_up
from tests.infra.config.documents import GOOD, ONBOARDING, Document
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.infra.images.small_image import write_image

POOLS = GOOD["cluster"]["nodePools"]
X86 = {"nodePools": [{**pool, "instanceTypes": ["m6i.xlarge"]} for pool in POOLS]}


@pytest.fixture(autouse=True)
def real_account(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("AWS_ENDPOINT_URL", raising=False)


@pytest.fixture
def amd64(folder: Path, tmp_path: Path, address: str) -> str:
    """An image for x86 alone."""
    write_image(folder, tmp_path / "layout", name="some:1", settings=Settings())
    where = parse(f"{address}/preflight/some:1")
    sent = copy(Layout(tmp_path / "layout"), "some:1", Repository(where), "1", ["amd64"])
    return f"{where}@{sent.digest}"


def with_images(reference: str, **more: Any) -> Document:
    images = {name.value: reference for name in ImageName}
    return {**GOOD, "platform": {"images": {**images, **more}}}


def looked_at(document: Document) -> dict[str, CheckResult]:
    found = check_images(configured(document), os.environ)
    return {result.subject: result for result in found}


def test_an_image_that_nodes_can_pull_is_in_order(amd64: str) -> None:
    found = looked_at({**with_images(amd64), "cluster": X86})
    assert {result.outcome for result in found.values()} == {Outcome.OK}
    assert {"clickhouse-server", "control"} <= set(found)


def test_an_image_without_the_processor_of_a_node_pool_is_a_problem(amd64: str) -> None:
    found = looked_at(with_images(amd64))["control"]
    assert found.outcome is Outcome.PROBLEM
    assert "arm64" in found.found


def test_an_image_that_is_not_there_is_a_problem(amd64: str) -> None:
    missing = f"{amd64.partition(':1@')[0]}:2"
    found = looked_at(with_images(amd64, haproxy=missing, prometheus=missing))["prometheus"]
    assert found.outcome is Outcome.PROBLEM
    assert found.remedy == "correct platform.images.prometheus"


def test_a_registry_that_does_not_answer_leaves_it_open(
    amd64: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("clickhouse_byoc.infra.images.registry.RETRIES", 0)
    found = looked_at(with_images(amd64, control="127.0.0.1:1/none/control:1"))["control"]
    assert found.outcome is Outcome.UNKNOWN


def stack_file(folder: Path, document: Document) -> Path:
    file = folder / "Pulumi.acme.yaml"
    file.write_text(yaml.safe_dump({"config": {f"byoc:{k}": v for k, v in document.items()}}))
    return file


def test_up_is_refused_before_the_first_release_and_the_way_out_is_named(tmp_path: Path) -> None:
    said = problem_before_up(stack_file(tmp_path, GOOD), os.environ)
    assert said is not None
    assert "byoc image build" in said
    assert "byoc image push REGISTRY" in said


def test_google_cloud_has_an_image_of_its_own(tmp_path: Path) -> None:
    said = problem_before_up(stack_file(tmp_path, GOOD_GCP), os.environ)
    assert said is not None
    assert "byoc image push REGISTRY --image control-gcp" in said


def test_up_is_not_refused_with_an_image_of_the_accounts_own(tmp_path: Path) -> None:
    image = f"111111111111.dkr.ecr.eu-central-1.amazonaws.com/control:{VERSION}"
    document = {**GOOD, "platform": {"images": {"control": image}}}
    assert problem_before_up(stack_file(tmp_path, document), os.environ) is None


@pytest.mark.parametrize(
    ("rule", "is_refused"),
    [
        ({}, True),
        ({"level": "advisory"}, False),
        ({"parameters": {"registries": ["registry.example/", "*/"]}}, False),
    ],
)
def test_up_is_refused_if_the_cluster_would_refuse_an_image(
    tmp_path: Path, rule: Document, is_refused: bool
) -> None:
    settings = tmp_path / "policies" / "config.json"
    settings.parent.mkdir()
    settings.write_text(json.dumps({"rules": {"kubernetes-image-registry": rule}}))
    document = {**GOOD, "platform": {"images": {"control": f"registry.example/control:{VERSION}"}}}
    said = problem_before_up(stack_file(tmp_path, document), os.environ)
    assert (said is not None) == is_refused
    assert said is None or said.startswith("platform.images.control: registry.example/control:")


def test_up_is_not_refused_where_nodes_pull_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert problem_before_up(stack_file(tmp_path, ONBOARDING), os.environ) is None
    monkeypatch.setenv("AWS_ENDPOINT_URL", "http://127.4.0.1:4566")
    assert problem_before_up(stack_file(tmp_path, GOOD), os.environ) is None


@pytest.mark.parametrize(("release", "is_refused"), [("0.1.0", True), (VERSION, False)])
def test_the_label_tells_the_release_of_an_image_with_another_tag(
    folder: Path, tmp_path: Path, address: str, release: str, is_refused: bool
) -> None:
    write_image(folder, tmp_path / "layout", name="some:1", settings=settings(release))
    where = parse(f"{address}/of-{release}/control:mine")
    copy(Layout(tmp_path / "layout"), "some:1", Repository(where), "mine", ["amd64"])
    document = {**with_images(str(where)), "cluster": X86}
    said = problem_before_up(stack_file(tmp_path, document), os.environ)
    assert ("is the image of release 0.1.0" in (said or "")) == is_refused
    assert (looked_at(document)["control"].outcome is Outcome.PROBLEM) == is_refused
