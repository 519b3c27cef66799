"""Every method that is answered has its permissions."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.access.needs import BESIDES, INSTEAD
from clickhouse_byoc.local.gcp.access.permissions import all_permissions, of_method, of_role
from clickhouse_byoc.local.gcp.discovery import Node, service
from clickhouse_byoc.local.gcp.table import HANDLERS

NEEDS_NONE = frozenset(
    {
        *("cloudresourcemanager.operations.get", "container.projects.locations.getServerConfig"),
        "iam.projects.locations.workloadIdentityPools.operations.get",
        "iam.projects.locations.workloadIdentityPools.providers.operations.get",
        "serviceusage.services.generateServiceIdentity",
    }
)
"""Google's documentation names no permission."""


def methods(node: Node) -> set[str]:
    found = {method.id for method, _ in node.methods.values()}
    for inner in (*node.literals.values(), *([node.any] if node.any else [])):
        found |= methods(inner)
    return found


def test_every_method_has_its_permissions() -> None:
    services = {method.partition(".")[0] for method in HANDLERS}
    answered = HANDLERS.keys() & set().union(*(methods(service(name).root) for name in services))
    without = {method for method in answered if not (INSTEAD.get(method) or of_method(method))}
    assert {name for name in without if not name.endswith("testIamPermissions")} == NEEDS_NONE
    named = {p for m in answered for p in (*(INSTEAD.get(m) or of_method(m)), *BESIDES.get(m, ()))}
    assert named <= all_permissions()


def test_predefined_roles() -> None:
    user = of_role("roles/storage.objectUser")
    assert "storage.objects.create" in user
    assert "storage.buckets.delete" not in user
    assert of_role("roles/owner") <= all_permissions()
