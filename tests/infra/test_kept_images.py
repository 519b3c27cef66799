"""The preflight and a mirror use the versions that an existing deployment keeps."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.contract.image_names import tag_of
from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.stack import Cloud
from clickhouse_byoc.infra.images.deployed import images_of, sources_of
from clickhouse_byoc.infra.images.kept import EKS_CLUSTER, NAMESPACE, with_kept_images
from clickhouse_byoc.infra.preflight.account import checks_of_stack
from tests.infra.config.documents import GOOD, changed

MIRROR = "mine.example/byoc"
KEPT = (ImageName.CLICKHOUSE_KEEPER, ImageName.PROMETHEUS, ImageName.CLUSTER_AUTOSCALER)
SCALED = changed("cluster.autoscaling", "cluster-autoscaler")


def state(labels: dict[str, str]) -> list[dict[str, Any]]:
    return [
        {"type": EKS_CLUSTER, "outputs": {"version": "1.34"}},
        {"type": NAMESPACE, "outputs": {"metadata": {"name": "clickhouse", "labels": labels}}},
        {"type": NAMESPACE, "outputs": {"metadata": {"name": "byoc-system", "labels": {}}}},
    ]


def tags(images: Mapping[ImageName, str]) -> list[str]:
    return [tag_of(images[name]) for name in KEPT]


STATES = {
    "no deployment": ([], ["26.8.40.7", "v3.13.5", "v1.36.1"]),
    "without the label": (state({}), ["26.9", "v3.14.0", "v1.34.5"]),
    "with it": (state({"clickhouse-version": "26.3.2.7"}), ["26.3.2.7", "v3.13.5", "v1.34.5"]),
}


@pytest.mark.parametrize(("resources", "kept"), STATES.values(), ids=STATES.keys())
def test_the_state_decides(resources: list[dict[str, Any]], kept: list[str]) -> None:
    config = with_kept_images(parse(SCALED), resources)
    assert tags(images_of(config)) == tags(sources_of(config, MIRROR)) == kept


def test_the_stack_file_takes_precedence() -> None:
    own = {"images": {"clickhouse-keeper": "own/keeper:26.10"}}
    document = {**SCALED, "cluster": {**SCALED["cluster"], "version": "1.35"}, "platform": own}
    found = images_of(with_kept_images(parse(document), state({})))
    assert tags(found) == ["26.10", "v3.14.0", "v1.35.2"]


@pytest.mark.parametrize(("had", "gets"), [("v3.14.0", "v3.14.0"), ("v3.9.1", "v3.13.5")])
def test_a_mirror_does_not_downgrade_prometheus(had: str, gets: str) -> None:
    config = parse({**GOOD, "platform": {"images": {"prometheus": f"{MIRROR}/prometheus:{had}"}}})
    found = sources_of(config, MIRROR)[ImageName.PROMETHEUS]
    assert found == f"quay.io/prometheus/prometheus:{gets}"


@pytest.mark.parametrize(("stack", "tag"), [("old", "26.9"), ("new", "26.8.40.7")])
def test_the_preflight_asks_for_the_state_of_its_stack(
    stack: str, tag: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    export = json.dumps({"deployment": {"resources": state({})}})
    fake_pulumi = tmp_path / "pulumi"
    fake_pulumi.write_text(f"#!/bin/sh\n[ \"$2 $4\" = 'export old' ] && echo '{export}'\n")
    fake_pulumi.chmod(0o755)
    (tmp_path / "Pulumi.yaml").touch()
    file = tmp_path / f"Pulumi.{stack}.yaml"
    file.write_text(yaml.safe_dump({"config": {f"byoc:{k}": v for k, v in GOOD.items()}}))
    checked: dict[ImageName, str] = {}
    monkeypatch.setattr(
        support_of(Cloud.AWS),
        "preflight",
        lambda config, _: checked.update(images_of(config)) or [],
    )
    checks_of_stack(file, {"PATH": str(tmp_path)})
    assert tag_of(checked[ImageName.CLICKHOUSE_SERVER]) == tag
