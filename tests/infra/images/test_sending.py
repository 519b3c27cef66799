"""`byoc image push` and `mirror`, to a genuine registry on this machine."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from typer.testing import CliRunner

from clickhouse_byoc.cli.image import app
from clickhouse_byoc.components.kubernetes.images import IMAGES
from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.infra.config import load_file
from clickhouse_byoc.infra.config import parse as configured
from clickhouse_byoc.infra.images.control_image import NAME
from clickhouse_byoc.infra.images.copying import copy
from clickhouse_byoc.infra.images.deployed import sources_of
from clickhouse_byoc.infra.images.image import Base, Settings, made_image
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.manifest import INDEX, manifest_of
from clickhouse_byoc.infra.images.reference import parse
from clickhouse_byoc.infra.images.registry import Repository
from tests.infra.config.documents import GOOD
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.programs import program

ENDPOINTS = {"domain": "db.example.com", "tlsSecret": "ingress"}


@pytest.fixture
def built(folder: Path, tmp_path: Path) -> Path:
    layout = Layout(tmp_path / "built").create()
    image = made_image(layout, Base(), [layout.put_layer(folder)], Settings(), "amd64")
    layout.put_manifest(image.digest, image)
    platform = {"os": "linux", "architecture": "amd64"}
    members = [{**image.descriptor, "platform": platform}]
    index = {"schemaVersion": 2, "mediaType": INDEX, "manifests": members}
    layout.put_manifest(f"{NAME}:0.1.0", manifest_of(index, INDEX))
    return layout.folder


def printed(*argv: str) -> dict[str, str]:
    """What a command prints for the stack file."""
    done = CliRunner().invoke(app, [*argv])
    assert done.exit_code == 0, done.stderr
    images: dict[str, str] = yaml.safe_load(done.stdout)["config"]["byoc:platform"]["images"]
    return images


def test_push_prints_a_reference_by_digest_that_can_be_pulled(built: Path, address: str) -> None:
    images = printed("push", f"{address}/acme", "--layout", str(built))
    where = parse(images["control"])
    assert where.repository == "acme/control"
    assert where.tag.startswith("0.1.0-")
    pulled = Repository(where).manifest(where.version)
    assert pulled.digest == where.digest == Repository(where).manifest(where.tag).digest


def test_push_without_a_built_image_names_the_command(address: str, tmp_path: Path) -> None:
    done = CliRunner().invoke(app, ["push", address, "--layout", str(tmp_path)])
    assert done.exit_code == 1
    assert "byoc image build" in done.stderr


def stack_file(folder: Path, images: dict[str, str], **more: Any) -> str:
    pools = json.loads(json.dumps(GOOD["cluster"]["nodePools"]))
    for pool in pools:
        pool["instanceTypes"] = ["m6i.4xlarge"]
    document = {
        **GOOD,
        "cluster": {**GOOD["cluster"], "nodePools": pools},
        "platform": {"images": images, **more},
    }
    file = folder / "Pulumi.acme.yaml"
    file.write_text(yaml.safe_dump({"config": {f"byoc:{k}": v for k, v in document.items()}}))
    return str(file)


def test_mirror_copies_every_image_of_the_deployment(
    built: Path, address: str, tmp_path: Path
) -> None:
    there = printed("push", f"{address}/elsewhere", "--layout", str(built))["control"]
    stack = stack_file(tmp_path, {name.value: there for name in ImageName})
    images = printed("mirror", f"{address}/mine", "--stack", stack)
    assert {"clickhouse-server", "clickhouse-keeper", "control", "prometheus"} <= set(images)
    for name, reference in images.items():
        where = parse(reference)
        assert where.repository == f"mine/{name}"
        assert Repository(where).manifest(where.tag).digest == where.digest == parse(there).digest


def test_versions_that_warehouses_are_led_to_are_copied_by_their_tags(
    built: Path, address: str, tmp_path: Path
) -> None:
    there = printed("push", f"{address}/led", "--layout", str(built), "--tag", "26.9")["control"]
    copied = Layout(built)
    copy(copied, f"{NAME}:0.1.0", Repository(parse(f"{address}/led/control")), "26.10", ["amd64"])
    images = {name.value: there for name in ImageName}
    stack = stack_file(tmp_path, images, releases={"26.10": "2026-10-28"})
    printed("mirror", f"{address}/later", "--stack", stack)
    for name in ("clickhouse-server", "clickhouse-keeper"):
        assert Repository(parse(f"{address}/later/{name}")).manifest("26.10")


def test_what_the_mirror_has_is_looked_up_at_its_publisher_again() -> None:
    images = {
        "prometheus": "mine.example/byoc/prometheus:v1",
        "haproxy": "other.example/haproxy:v2",
    }
    own = {**images, "control": "mine.example/byoc/control:0.1.0-3f"}
    config = configured({**GOOD, "platform": {"images": own}, "endpoints": ENDPOINTS})
    found = sources_of(config, "mine.example/byoc")
    assert found[ImageName.PROMETHEUS] == IMAGES[ImageName.PROMETHEUS].reference
    assert found[ImageName.HAPROXY] == images["haproxy"]
    assert found[ImageName.CONTROL] == own["control"]  # nobody has published it yet


@pytest.mark.parametrize(
    ("named", "autoscaler"), [({}, "v1.34.5"), ({"version": "1.35"}, "v1.35.2")]
)
def test_a_mirror_keeps_the_versions_that_a_release_must_not_change(
    named: dict[str, str], autoscaler: str
) -> None:
    images = {
        "clickhouse-server": "mine.example/byoc/clickhouse-server:26.9@sha256:0a",
        "cluster-autoscaler": "mine.example/byoc/cluster-autoscaler:v1.34.5",
    }
    cluster = {**GOOD["cluster"], "autoscaling": "cluster-autoscaler", **named}
    config = configured({**GOOD, "platform": {"images": images}, "cluster": cluster})
    found = sources_of(config, "mine.example/byoc")
    assert found[ImageName.CLICKHOUSE_SERVER] == "clickhouse/clickhouse-server:26.9"
    assert found[ImageName.CLUSTER_AUTOSCALER].endswith(f"/cluster-autoscaler:{autoscaler}")


def test_mirror_wants_an_image_of_the_programs_first(address: str, tmp_path: Path) -> None:
    done = CliRunner().invoke(app, ["mirror", address, "--stack", stack_file(tmp_path, {})])
    assert done.exit_code == 1
    assert "byoc image push REGISTRY" in done.stderr


def test_push_writes_the_reference_and_keeps_the_rest_of_the_stack_file(
    built: Path, address: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", str(Path(program("pulumi")).parent), prepend=":")
    monkeypatch.setenv("PULUMI_HOME", str(tmp_path / "home"))
    monkeypatch.setenv("PULUMI_BACKEND_URL", f"file://{tmp_path}")
    monkeypatch.setenv("PULUMI_CONFIG_PASSPHRASE", "only for tests")
    monkeypatch.setenv("PULUMI_SKIP_UPDATE_CHECK", "true")
    (tmp_path / "Pulumi.yaml").write_text("name: clickhouse-byoc\nruntime: python\n")
    file = tmp_path / "Pulumi.acme.yaml"
    own = {key: value for key, value in GOOD.items() if key != "platform"}
    file.write_text(
        yaml.safe_dump({"config": {f"byoc:{key}": value for key, value in own.items()}})
        + "  # our mirror\n  byoc:platform:\n    images: {haproxy: mine.example/haproxy:3}\n"
        + '    releases: {"26.10": 2026-10-28}\n'
    )
    expected = load_file(file).model_dump()
    push = ["push", f"{address}/written", "--layout", str(built), "--stack", "acme", "--write"]

    without_stack = CliRunner().invoke(app, push)
    assert without_stack.exit_code == 1
    assert "cannot write Pulumi.acme.yaml" in without_stack.stderr

    subprocess.run(["pulumi", "stack", "init", "acme"], check=True)
    expected["platform"]["images"] |= printed(*push)
    assert load_file(file).model_dump() == expected
    assert "# our mirror" in file.read_text()


def test_the_image_of_another_cloud_is_not_written(built: Path, tmp_path: Path) -> None:
    file = tmp_path / "Pulumi.acme.yaml"
    file.write_text(yaml.safe_dump({"config": {f"byoc:{k}": v for k, v in GOOD_GCP.items()}}))
    push = ["push", "127.0.0.1:1", "--layout", str(built), "--stack", str(file), "--write"]
    done = CliRunner().invoke(app, push)
    assert done.exit_code == 2
    assert "control-gcp" in done.stderr
