"""The engine keeps the label with a deployment's version of ClickHouse, and also its absence."""

from __future__ import annotations

import pytest

from clickhouse_byoc.components.kubernetes.images import VERSION_LABEL as LABEL
from clickhouse_byoc.components.kubernetes.kept_versions import IGNORED
from clickhouse_byoc.local.plugins.kubernetes.client import Client
from clickhouse_byoc.local.plugins.kubernetes.kubeconfig import parse_kubeconfig
from tests.kube_api import KubeApi
from tests.local.plugins.project import Project

pytestmark = [pytest.mark.engine, pytest.mark.cluster]

PROGRAM = """
    import pathlib, pulumi
    import pulumi_kubernetes as k8s

    kube = k8s.Provider("kube", kubeconfig=pathlib.Path({kubeconfig!r}).read_text())
    opts = pulumi.ResourceOptions(provider=kube, ignore_changes=[{ignored!r}])
    for name, labels in {namespaces!r}.items():
        made = k8s.core.v1.Namespace(name, metadata=dict(name=name, labels=labels), opts=opts)
        pulumi.export(name, made.metadata.apply(lambda found: found.labels.get({label!r}, "none")))
"""


def test_only_a_new_namespace_gets_the_new_label(kube_api: KubeApi, project: Project) -> None:
    def deploy(namespaces: dict[str, dict[str, str]]) -> None:
        known = {"kubeconfig": str(kube_api.kubeconfig), "ignored": IGNORED, "label": LABEL}
        project.write(PROGRAM.format(namespaces=namespaces, **known))
        project.up().check()

    deploy({"without": {"release": "1"}, "earlier": {"release": "1", LABEL: "26.8.1.1"}})
    later = {"release": "2", LABEL: "27.3.1.1"}
    deploy({"without": later, "earlier": later, "later": later})
    outputs = project.resources()["plugins-test"]["outputs"]
    assert outputs == {"without": "none", "earlier": "26.8.1.1", "later": "27.3.1.1"}
    kube = Client(parse_kubeconfig(str(kube_api.kubeconfig)))
    assert kube.get("/api/v1/namespaces/without")["metadata"]["labels"]["release"] == "2"
    project.refresh().check()
    project.preview("--expect-no-changes").check()
