"""Commands on a stack that a program made with the library."""

import functools
import json
import os
from types import SimpleNamespace

import pytest

from clickhouse_byoc import aws
from clickhouse_byoc.cli import connection
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.deployments import removal
from tests.cli.conftest import byoc, folder  # noqa: F401 - fixtures
from tests.infra.library.programs import SMALL, run_program

# ruff: noqa: F811 (fixtures)


@functools.cache
def state(*names):
    def program():
        for name in names:
            aws.Deployment(name, {**SMALL, "name": f"acme-{name}"})

    return {"resources": run_program(program).state}


@pytest.fixture
def stack(folder, monkeypatch):
    """Sets the deployments of the selected stack, and returns the clusters that were asked."""
    clusters = []

    def signed_in(kubeconfig, _stack):
        clusters.append(json.loads(kubeconfig)["current-context"])
        raise InvalidRequestError("Not reachable.")

    def with_deployments(*names):
        found = (folder, "prod", state(*names))
        monkeypatch.setattr("clickhouse_byoc.cli.stack.choose_and_export", lambda _: found)
        return clusters

    monkeypatch.setattr(connection, "connect_with_token", signed_in)
    monkeypatch.setattr("clickhouse_byoc.cli.deployments.status.connect_with_token", signed_in)
    return with_deployments


def test_the_only_deployment_is_found_although_the_program_exports_nothing(byoc, stack):
    clusters = stack("eu")
    shown = json.loads(byoc("status", "--json").ok().out)
    assert shown["outputs"]["deployment"] == "acme-eu"
    assert {"network", "cluster", "platform"} <= shown["layers"].keys()
    byoc("service", "list")
    assert clusters == ["clickhouse-cloud-acme-eu"] * 2


def test_status_counts_only_the_chosen_deployment(byoc, stack):
    stack("eu")
    alone = json.loads(byoc("status", "--json").ok().out)
    stack("eu", "us")
    chosen = json.loads(byoc("--deployment", "us", "status", "--json").ok().out)
    assert (chosen["outputs"]["deployment"], chosen["layers"]) == ("acme-us", alone["layers"])


def test_a_chosen_deployment_goes_before_the_kubeconfig_of_the_environment(byoc, stack):
    clusters = stack("eu", "us")
    os.environ["KUBECONFIG"] = "another-cluster"
    byoc("--deployment", "us", "service", "list")
    assert clusters == ["clickhouse-cloud-acme-us"]


@pytest.mark.parametrize(
    ("names", "option", "message"),
    [
        (("eu", "us"), (), "`byoc --deployment NAME COMMAND`: eu, us."),
        (("eu",), ("--deployment", "us"), "no Deployment resource named 'us'"),
        ((), ("--deployment", "us"), "Leave out --deployment"),
    ],
)
def test_no_cluster_is_guessed(byoc, stack, names, option, message):
    clusters = stack(*names)
    answer = byoc(*option, "service", "list")
    assert (answer.code, clusters) == (2, [])
    assert message in answer.err


def test_byoc_destroy_leaves_the_stack_of_such_a_program_alone(folder, monkeypatch):
    opened = SimpleNamespace(state=lambda: state("eu"))
    monkeypatch.setattr(removal, "open_deployment", lambda *_: opened)
    with pytest.raises(InvalidRequestError, match="uses the library"):
        removal.open_for_removal(folder, "prod", {})
