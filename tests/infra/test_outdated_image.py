"""An upgrade gets the image of its own release, or stops before it changes anything."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
import yaml

from clickhouse_byoc.components.errors import ComponentError
from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.components.kubernetes.release import VERSION
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.images.deployed import images_of
from clickhouse_byoc.infra.images.outdated import is_older, require_current_image
from clickhouse_byoc.infra.preflight.images import problem_before_up
from tests.infra.config.documents import GOOD, Document
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.upgrade.released import RELEASES

ROOT = Path(__file__).parents[2]
DIGEST = f"@sha256:{'3f' * 32}"
CLOUDS = {"control": GOOD, "control-gcp": GOOD_GCP}


def test_the_package_and_its_images_have_one_version() -> None:
    assert tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["version"] == VERSION
    assert f"ARG VERSION={VERSION}\n" in (ROOT / "infra" / "images" / "Dockerfile").read_text()
    for document in CLOUDS.values():
        assert f":{VERSION}" in images_of(parse(document))[ImageName.CONTROL]


def test_the_version_is_above_that_of_each_release() -> None:
    assert [release.commit for release in RELEASES if not is_older(release.version)] == []


def with_control(name: str, tag: str) -> Document:
    return {**CLOUDS[name], "platform": {"images": {"control": f"127.0.0.1:1/byoc/{name}:{tag}"}}}


@pytest.mark.parametrize("name", CLOUDS)
@pytest.mark.parametrize("tag", [f"0.1.0-3f3f3f3f3f3f{DIGEST}", f"0.1.0{DIGEST}", "0.1.0"])
def test_an_older_image_is_refused_with_the_way_to_a_new_one(
    name: str, tag: str, tmp_path: Path
) -> None:
    document = with_control(name, tag)
    file = tmp_path / "Pulumi.acme.yaml"
    file.write_text(yaml.safe_dump({"config": {f"byoc:{k}": v for k, v in document.items()}}))
    with pytest.raises(ComponentError) as by_the_program:
        require_current_image(parse(document))
    for said in (str(by_the_program.value), problem_before_up(file, {}) or ""):
        assert f"images.control is the image of release 0.1.0, but this is {VERSION}" in said
        assert "byoc image push REGISTRY" in said
        assert ("--image control-gcp" in said) == (name == "control-gcp")


@pytest.mark.parametrize("tag", [VERSION, f"{VERSION}-3f3f3f3f3f3f{DIGEST}", "100.0.0", "mine"])
def test_other_images_are_accepted(tag: str) -> None:
    require_current_image(parse(with_control("control", tag)))


def test_versions_are_compared_as_numbers(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("clickhouse_byoc.infra.images.outdated.VERSION", "0.10.0")
    assert is_older("0.9.0")
