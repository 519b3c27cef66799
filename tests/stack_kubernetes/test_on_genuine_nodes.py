"""A project from `byoc new` is deployed by its pipeline to nodes that enforce network policies."""

from __future__ import annotations

import json
import os
import shutil
import tempfile
from dataclasses import replace
from pathlib import Path

import pytest

from clickhouse_byoc.local.genuine_node.requirements import missing_parts
from tests.stack_kubernetes.owner import checkout_with_genuine_provider, kubectl

ANSWERS = {
    "<context of your kubeconfig, from kubectl config get-contexts>": "local",
    "<storage class, from kubectl get storageclasses>": """standard
    acceptOpenKeeper: true
    workloadNodes:
      selector: {byoc.clickhouse.dev/pool: workload}
      tolerations: [{key: byoc.clickhouse.dev/pool}]""",
    "<URL of the object store; remove this line for Amazon S3, and set region>": (
        "https://seaweedfs.storage.svc:8333\n    caFile: store-ca.crt"
    ),
    "<bucket for tables>": "local-data",
    "<bucket for backups>": "local-backups",
    "<namespace/name of a Secret with access_key_id and secret_access_key>": "storage/bucket-keys",
    "  byoc:warehouses:": "  byoc:monitoring: {enabled: false}\n  byoc:warehouses:",
    "      services:": "      keeper: {replicas: 1}\n      services:",
    "replicas: 3": "replicas: 2",  # the nodes share one machine
}
CHECKS = ("dns", "object-storage", "sql-isolation", "inbound-policy", "outbound-policy", "backup")


@pytest.fixture
def local():
    if missing := list(missing_parts(os.environ)):
        pytest.skip(f"Genuine nodes cannot run here: {'; '.join(missing)}")
    folder = Path(tempfile.mkdtemp(prefix="byoc-genuine-", dir="/var/tmp"))  # pods cover /tmp
    checkout = checkout_with_genuine_provider(folder / "clone")
    try:
        checkout.byoc("local", "up", "--cloud", "kubernetes", "--nodes", "genuine").ok()
        yield checkout
    finally:
        checkout.byoc("local", "down").ok()
    shutil.rmtree(folder)


def test_a_pipeline_deploys_and_verify_finds_the_policies_enforced(local) -> None:
    env = local.stack_env() | {"BYOC_STACK": "acme", "BYOC_BASE": "HEAD", "GITHUB_ACTOR": "ada"}
    project = replace(local, folder=local.folder.with_name("acme"), env=env)
    beside = replace(project, folder=local.folder.parent)
    beside.run("byoc", "new", "acme", "--cloud", "kubernetes").ok()
    shutil.copy(local.state_dir / "pki" / "store-ca.crt", project.folder)
    file = project.folder / "Pulumi.acme.yaml"
    for placeholder, value in ANSWERS.items():
        file.write_text(file.read_text().replace(placeholder, value))
    project.run("pulumi", "stack", "init", "acme").ok()
    git = ("git", "-c", "user.name=t", "-c", "user.email=t@example.com")
    for words in (("init", "--quiet"), ("add", "--all"), ("commit", "--quiet", "--message=First")):
        project.run(*git, *words).ok()

    output = project.folder / ".byoc" / "output"
    project.run("ci/preview.sh", env=env | {"GITHUB_OUTPUT": str(output)}).ok()
    digest = output.read_text().strip().removeprefix("digest=")
    project.run("ci/apply.sh", env=env | {"BYOC_DIGEST": digest}).ok()
    assert project.run("ci/drift.sh").ok().out == "acme: no drift\n"
    nodes = kubectl(
        local, "get", "pods", "-n=clickhouse", "-l=byoc.clickhouse.dev/warehouse", "-owide"
    )
    assert "workload-0" in nodes
    assert "system-0" not in nodes

    def limits() -> str:
        return " ".join(json.loads(project.run("byoc", "status", "--json").ok().out)["limits"])

    assert "network policies" in limits()
    only = [f"--only={name}" for name in CHECKS]
    lines = project.run("byoc", "verify", "--yes", *only).ok().out.splitlines()
    assert {line.split()[1] for line in lines if line.startswith("ok")} == {"start", *CHECKS}
    assert "network policies" not in limits()
    # The local plugin is no known one, so only that result makes the key unnecessary.
    project.run("pulumi", "config", "rm", "--path", "byoc:cluster.acceptOpenKeeper").ok()
    project.run("byoc", "preview").ok()
