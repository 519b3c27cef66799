"""Only the contract reads the spec of a Service, a Warehouse or a Backup."""

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest

PACKAGE = Path(__file__).parents[2] / "clickhouse_byoc"
LINKED = ("components", "control", "infra", "local", "permissions", "policies")
READERS_OF_OTHER_KINDS = {
    # AccessPolicy and AccessRequest
    "operations/access/requests.py",
    "operations/access/view.py",
    # Pipe, before it is created
    "cli/pipes/bucket.py",
    "cli/pipes/creation.py",
    "cli/pipes/kafka.py",
    "operations/pipes/pipes.py",
    "operations/pipes/rules.py",
    # The record of a backup in the bucket, whose spec goes to backup_from unread
    "warehouses/backups/bucket_record.py",
    # Kubernetes' own kinds
    "operations/plans/risks/exposure.py",
    "cli/services/replica.py",
    "common/kubeconfig/credentials.py",
    "controller/autoscaler/crashes.py",
    "controller/collection/observation.py",
    "controller/kubernetes/access.py",
    "controller/kubernetes/cached_fields.py",
    "controller/kubernetes/cluster.py",
    "controller/kubernetes/replicas.py",
    "operations/bill.py",
    "controller/kubernetes/identities.py",
    "controller/kubernetes/init_containers.py",
    "controller/kubernetes/lease.py",
    "controller/kubernetes/replica_documents.py",
    "controller/kubernetes/replica_volumes.py",
    "controller/kubernetes/seeds.py",
    "controller/kubernetes/volume_growth.py",
    "ingress/services.py",
    "operations/backups/role_trust.py",
    "operations/deployments/cluster_state.py",
    "operations/deployments/service_removal.py",
    "operations/pod_logs.py",
    "operations/services/connectivity.py",
    "operations/sql/target.py",
    "operations/verification/checks/certificate.py",
    "operations/verification/checks/identity.py",
    "operations/verification/checks/renewal.py",
    "operations/verification/checks/resize.py",
    "operations/verification/checks/upgrade.py",
    "operations/verification/evidence.py",
    "operations/verification/site.py",
    "telemetry/hourly_usage.py",
    "warehouses/manifests/request.py",
    "warehouses/manifests/service.py",
}


def spec_reads(source: str) -> Iterator[str]:
    for node in ast.walk(ast.parse(source)):
        match node:
            case (
                ast.Subscript(value=owner, slice=key, ctx=ast.Load())
                | ast.Call(func=ast.Attribute(value=owner, attr="get"), args=[key, *_])
            ) if is_spec(owner) or (isinstance(key, ast.Constant) and key.value == "spec"):
                yield ast.unparse(node)


def is_spec(node: ast.expr) -> bool:
    return ast.unparse(node).partition("(")[0] in ("spec", "stored_spec")


@pytest.mark.parametrize(
    "source", ['each["spec"]', 'each.get("spec")', 'spec["role"]', 'stored_spec(each).get("role")']
)
def test_a_raw_read_is_found(source: str) -> None:
    assert list(spec_reads(source))


def test_raw_specs_are_read_only_of_other_kinds() -> None:
    paths = {path.relative_to(PACKAGE) for path in PACKAGE.rglob("*.py")}
    readers = {
        path.as_posix()
        for path in paths
        if path.parts[0] not in ("contract", *LINKED)
        and any(spec_reads((PACKAGE / path).read_text()))
    }
    assert readers == READERS_OF_OTHER_KINDS, "Use service_from, warehouse_from or backup_from."
