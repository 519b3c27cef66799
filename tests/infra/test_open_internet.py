"""The program and the library refuse a database that is open to the whole internet."""

import pulumi
import pytest
import yaml
from typer.testing import CliRunner

from clickhouse_byoc import aws
from clickhouse_byoc.cli.root import app
from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.infra.open_internet import find_open_database
from clickhouse_byoc.infra.operation import OPERATION
from clickhouse_byoc.policies.rules.byoc_traffic import LOAD_BALANCER_SOURCES
from tests.components.aws.deployments import PROJECT
from tests.engine import run
from tests.infra.config.documents import changed
from tests.infra.library.programs import SMALL, run_program
from tests.infra.stack_program import as_stack, program

STACKS = ("local", "local-gcp", "local-azure", "local-kubernetes")
HALVES = ["0.0.0.0/1", "128.0.0.0/1"]
RANGES = {
    "everything": (["0.0.0.0/0"], True),
    "two halves": (HALVES, True),
    "all but a few": ([f"{first}.0.0.0/8" for first in range(1, 223)], True),
    "one half": (HALVES[:1], False),
    "an office": (["11.22.33.0/24"], False),
}


def stack(name="local", **endpoints):
    config = yaml.safe_load((PROJECT / f"Pulumi.{name}.yaml").read_text())["config"]
    document = {key.removeprefix("byoc:"): value for key, value in config.items()}
    return changed("endpoints", document["endpoints"] | endpoints, document)


def fields(document):
    return [each.field for each in find_open_database(parse(document))]


@pytest.mark.parametrize("key", ["publicSourceRanges", "privateSourceRanges"])
@pytest.mark.parametrize(("ranges", "is_open"), RANGES.values(), ids=RANGES.keys())
def test_the_program_and_the_policy_agree(key, ranges, is_open):
    service = {"spec": {"type": "LoadBalancer", "loadBalancerSourceRanges": ranges}}
    assert bool(list(LOAD_BALANCER_SOURCES.run(service, {}))) is is_open
    assert fields(stack(**{key: ranges})) == [f"byoc:endpoints.{key}"] * is_open
    assert fields(stack(**{key: ranges}, openToInternet=True)) == []


@pytest.mark.parametrize("name", STACKS)
def test_the_program_refuses_it_on_every_cloud(name):
    with pytest.raises(pulumi.RunError, match=r"(?s)nothing was planned.*openToInternet"):
        run(program, config=as_stack(stack(name, publicSourceRanges=HALVES)))
    with pytest.raises(ConfigError, match="IPv6"):
        parse(stack(name, publicSourceRanges=["::/0"]))


def test_the_networks_of_an_existing_cluster_reach_its_private_load_balancer():
    document = changed("cluster.networks", ["0.0.0.0/0"], stack("local-kubernetes"))
    assert fields(document) == ["byoc:cluster.networks"]
    assert fields(changed("endpoints", {}, document)) == []


@pytest.mark.parametrize("is_meant", [True, False], ids=["with the key", "in a removal"])
def test_it_can_be_deployed_on_purpose_and_always_be_deleted(is_meant, monkeypatch):
    if not is_meant:
        monkeypatch.setenv(OPERATION, "unguard")
    document = stack("local-kubernetes", publicSourceRanges=HALVES, openToInternet=is_meant)
    seen = run(program, config=as_stack(document))
    specs = [each.inputs["spec"] for each in seen.all("kubernetes:core/v1:Service")]
    assert HALVES in [each.get("loadBalancerSourceRanges") for each in specs]


def test_the_library_refuses_it_in_its_own_words():
    endpoints = {"domain": "db.example.com", "tls_secret": "tls", "public_source_ranges": HALVES}
    words = r"endpoints.public_source_ranges: .* set endpoints.open_to_internet"
    with pytest.raises(aws.ArgumentError, match=words):
        run_program(lambda: aws.Deployment("byoc", {**SMALL, "endpoints": endpoints}))


def test_the_check_of_the_file_names_it(tmp_path):
    config = {f"byoc:{key}": each for key, each in stack(publicSourceRanges=HALVES).items()}
    file = tmp_path / "Pulumi.open.yaml"
    file.write_text(yaml.safe_dump({"config": config}))
    checked = CliRunner().invoke(app, ["config", "check", str(file)])
    assert (checked.exit_code, "whole internet" in checked.stderr) == (2, True)
