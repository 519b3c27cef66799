"""A project for an API server, with the genuine Kubernetes provider or its stand-in."""

import json

import pytest
import yaml

from tests.local.plugins.project import new_project
from tests.programs import program

HEAD = """
    import os, pathlib, pulumi
    from clickhouse_byoc.infra.kubernetes_provider import kubernetes_provider

    cluster = pulumi.CustomResource("shelf:index/book:Book", "cluster", {"title": "cluster"})
    kubeconfig = cluster.id.apply(lambda _: pathlib.Path("kubeconfig").read_text())
    identifier = os.environ.get("IDENTIFIER")
    kube = kubernetes_provider(pulumi.Output.secret(kubeconfig), [], cluster_identifier=identifier)
    parent = pulumi.ComponentResource("t:t:T", "t", None, pulumi.ResourceOptions(providers=[kube]))
"""


@pytest.fixture(params=["genuine", "stand-in"])
def project(request, tmp_path, pulumi_cli, kube_api):
    made = new_project(tmp_path, pulumi_cli)
    if request.param == "genuine":
        plugin = tmp_path / "bin" / "pulumi-resource-kubernetes"
        plugin.unlink()
        plugin.symlink_to(program(plugin.name))
    made.configure({"shelf:folder": str(tmp_path)})
    (tmp_path / "kubeconfig").write_text(
        json.dumps(yaml.safe_load(kube_api.kubeconfig.read_text()))
    )
    return made
