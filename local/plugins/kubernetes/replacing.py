"""Which changes make a new object.

The table is that of the official plugin (provider/pkg/provider/diff.go in pulumi-kubernetes). A
change of any other fixed field is planned as an update, and the API server then refuses it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace

from clickhouse_byoc.local.plugins.kubernetes.discovery import ObjectKind
from clickhouse_byoc.local.plugins.kubernetes.identity import is_auto_named
from clickhouse_byoc.local.plugins.provider import UNKNOWN, Change, Props

Fields = frozenset[str]

SELECTOR = frozenset({"selector"})
SPEC: Mapping[tuple[str, str], Fields] = {
    ("apps/v1", "DaemonSet"): SELECTOR,
    ("apps/v1", "Deployment"): SELECTOR,
    ("apps/v1", "StatefulSet"): SELECTOR
    | {"podManagementPolicy", "revisionHistoryLimit", "serviceName", "volumeClaimTemplates"},
    ("batch/v1", "Job"): SELECTOR | {"completions", "parallelism", "template"},
    ("v1", "PersistentVolumeClaim"): SELECTOR | {"accessModes", "storageClassName", "volumeName"},
    ("v1", "ResourceQuota"): frozenset({"scopes"}),
    ("v1", "Service"): frozenset({"clusterIP"}),
}
"""Fields of the spec whose change replaces the object."""

POD_MUTABLE = frozenset({"activeDeadlineSeconds", "tolerations"})

TOP: Mapping[tuple[str, str], Fields] = {
    ("rbac.authorization.k8s.io/v1", "ClusterRoleBinding"): frozenset({"roleRef"}),
    ("rbac.authorization.k8s.io/v1", "RoleBinding"): frozenset({"roleRef"}),
    ("storage.k8s.io/v1", "StorageClass"): frozenset({"parameters", "provisioner"}),
    ("v1", "Secret"): frozenset({"type"}),
}
"""Top-level fields whose change replaces the object."""

VALUES = {"ConfigMap": ("data", "binaryData"), "Secret": ("data", "stringData", "type")}


def mark_replacements(
    kind: ObjectKind, changes: Iterable[Change], mutable_kinds: frozenset[str]
) -> list[Change]:
    """The changes, with those that need a new object marked.

    `mutable_kinds` are ConfigMap and Secret where the provider is told to change them in place;
    otherwise a change of their values makes a new object.
    """
    return [replace(change, replaces=_replaces(kind, change, mutable_kinds)) for change in changes]


def _replaces(kind: ObjectKind, change: Change, mutable_kinds: frozenset[str]) -> bool:
    top, below = str(change.path[0]), str(change.path[1]) if len(change.path) > 1 else None
    known = (kind.api_version, kind.kind)
    if top == "metadata":
        return below in ("name", "namespace")
    if kind.api_version == "v1" and kind.kind in VALUES and kind.kind not in mutable_kinds:
        return top in VALUES[kind.kind]
    if top != "spec":
        return top in TOP.get(known, ())
    if known == ("v1", "Pod"):
        return below is not None and below not in POD_MUTABLE
    return below in SPEC.get(known, ())


def delete_first(old: Props, new: Props) -> bool:
    """Two objects cannot share a name: unless it is automatic, the old one must go first."""
    if is_auto_named(new):
        return False
    return all(
        (old.get("metadata") or {}).get(part) == _part(new, part) for part in ("name", "namespace")
    )


def _part(inputs: Props, part: str) -> object:
    metadata = inputs.get("metadata")
    return UNKNOWN if metadata is UNKNOWN else (metadata or {}).get(part)
