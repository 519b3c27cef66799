"""Replacements and first plans, with the genuine provider and its stand-in on an API server."""

import base64
import json
import tarfile
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

import pytest
import yaml
from lightkube import Client, KubeConfig
from lightkube.resources.core_v1 import Namespace

from clickhouse_byoc.components.kubernetes.cert_manager import VERSION
from clickhouse_byoc.local.pki import Authority
from tests.pipeline.provider_project import HEAD, project
from tests.stack.operating import WAREHOUSES

__all__ = ["project"]

HOLDERS = """
    from clickhouse_byoc.components.kubernetes.names import Namespace
    from clickhouse_byoc.components.kubernetes.platform import custom_resources, foundation
    from clickhouse_byoc.components.kubernetes.workload import Children
    from clickhouse_byoc.contract.crds import WAREHOUSE
    from clickhouse_byoc.infra.config import parse
    from clickhouse_byoc.infra.warehouses import create_warehouse
    from tests.components.kubernetes.baseline import DEPLOYMENT
    from tests.infra.config.documents import GOOD

    children = Children(prefix=os.environ.get("PREFIX", "platform"), parent=parent)
    needed = [
        foundation.create_namespace(children, DEPLOYMENT, Namespace.CLICKHOUSE),
        *custom_resources.create_custom_resources(children, DEPLOYMENT, (WAREHOUSE,)),
    ]
    config = parse(GOOD).warehouses[0].model_copy(update={"name": os.environ.get("NAME", "main")})
    create_warehouse("main", config, {}, pulumi.ResourceOptions(provider=kube, depends_on=needed))
"""
RELEASE = """
    from clickhouse_byoc.components.kubernetes import cert_manager

    cert_manager.REPOSITORY = os.environ["CHARTS"]
    cert_manager.install_cert_manager("cert-manager", parent, {})
"""
UP = ("up", "--yes", "--skip-preview")


def append_authority(project):
    file = project.folder / "kubeconfig"
    document = json.loads(file.read_text())
    cluster, key = document["clusters"][0]["cluster"], "certificate-authority-data"
    bundle = base64.b64decode(cluster[key]) + Authority.create("next").certificate_pem.encode()
    cluster[key] = base64.b64encode(bundle).decode()
    file.write_text(json.dumps(document))
    return cluster[key]


def test_no_update_replaces_what_holds_data(project, kube_api):
    kube = Client(KubeConfig.from_file(kube_api.kubeconfig), namespace="clickhouse")
    project.write(HEAD + HOLDERS)
    project.up().check()  # without an identifier, like an earlier release
    uid = kube.get(WAREHOUSES, "main").metadata.uid

    project.env["IDENTIFIER"] = "first"
    bundle = append_authority(project)
    assert "Run a second update" in project.up().check()
    assert "(replace)" not in project.up().check()
    assert bundle in project.run("stack", "export", "--show-secrets").check()

    for command in (("preview",), UP):
        project.run(*command, IDENTIFIER="other").failed("would replace the Namespace clickhouse")
    project.run(*UP, NAME="renamed").failed("would replace the Warehouse main")
    project.run(*UP, PREFIX="moved").failed("which deletes the data of warehouses")
    project.up("--replace=**::platform-clickhouse").failed("would replace the Namespace")
    project.up("--replace=**::platform-warehouses").failed("replace the CustomResourceDefinition")
    project.up("--expect-no-changes").check()
    assert kube.get(WAREHOUSES, "main").metadata.uid == uid

    kube.delete(WAREHOUSES, "main")
    project.run("up", "--yes", "--refresh").check()
    assert kube.get(WAREHOUSES, "main").metadata.uid != uid
    project.run("destroy", "--yes", "--skip-preview").check()
    assert "clickhouse" not in [each.metadata.name for each in kube.list(Namespace)]


@pytest.fixture
def fake_charts(tmp_path):
    """A repository with an empty chart in place of cert-manager's."""
    chart = {"apiVersion": "v2", "name": "cert-manager", "version": VERSION}
    index = {"apiVersion": "v1", "entries": {"cert-manager": [chart | {"urls": ["chart.tgz"]}]}}
    (tmp_path / "index.yaml").write_text(yaml.safe_dump(index))
    (tmp_path / "Chart.yaml").write_text(yaml.safe_dump(chart))
    with tarfile.open(tmp_path / "chart.tgz", "w:gz") as archive:
        archive.add(tmp_path / "Chart.yaml", "cert-manager/Chart.yaml")
    handler = partial(SimpleHTTPRequestHandler, directory=tmp_path)
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize("project", ["genuine"], indirect=True)
def test_a_helm_release_follows_the_plan_that_creates_its_cluster(project, fake_charts):
    project.env |= {"CHARTS": fake_charts, "IDENTIFIER": "first", "HOME": str(project.folder)}
    project.write(HEAD + RELEASE)
    project.preview("--save-plan=plan.json").check()
    project.up("--plan=plan.json").check()
    project.preview("--expect-no-changes").check()
