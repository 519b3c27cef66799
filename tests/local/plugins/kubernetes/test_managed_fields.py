"""Who owns a field after the first update."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.local.plugins.kubernetes.managed_fields import transfer_ownership


def entry(manager: str, operation: str, *fields: str, **more: str) -> dict[str, Any]:
    spec = {f"f:{field}": {} for field in fields}
    return {"manager": manager, "operation": operation, "fieldsV1": {"f:spec": spec}, **more}


def owned(*entries: dict[str, Any]) -> dict[str, Any]:
    return {"metadata": {"managedFields": list(entries)}}


def test_fields_of_the_creation_pass_to_the_resource() -> None:
    status = entry("pulumi-kubernetes", "Update", "s", subresource="status")
    others = entry("autoscaler", "Update", "replicas")
    made = entry("pulumi-kubernetes", "Update", "a", "b")
    ours = entry("pulumi-kubernetes-1", "Apply", "b", "c")
    found = transfer_ownership(owned(made, status, others, ours), "pulumi-kubernetes-1")
    assert found == [status, others, entry("pulumi-kubernetes-1", "Apply", "a", "b", "c")]


def test_nothing_passes_where_others_own_the_rest() -> None:
    ours = entry("pulumi-kubernetes-1", "Apply", "a")
    edited = entry("kubectl-edit", "Update", "b")
    assert transfer_ownership(owned(ours, edited), "pulumi-kubernetes-1") is None
