"""Google Cloud resources that grant permissions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial

from clickhouse_byoc.operations.plans.permissions.grant import (
    USE,
    Grant,
    GrantReader,
    cloud_name,
    value_text,
)
from clickhouse_byoc.operations.plans.permissions.rights import Condition, Right
from clickhouse_byoc.operations.plans.steps import Props, Step, as_list, value_at


def member(kind: str, path: str, step: Step, props: Props) -> Iterator[Grant]:
    """Reads a grant of one role to one principal, on the resource that `path` names."""
    expression = value_at(props, "condition.expression")
    condition = Condition(operator="Equals", key="the condition", values=(value_text(expression),))
    right = Right(
        action=f"{USE} {value_text(props.get('role'))}",
        resource=f"{kind} {value_text(props.get(path))}",
        conditions=(condition,) if expression else (),
    )
    yield Grant(holder=cloud_name("member", step, props), rights=frozenset({right}))


def custom_role(step: Step, props: Props) -> Iterator[Grant]:
    rights = {
        Right(action=value_text(each), resource="") for each in as_list(props.get("permissions"))
    }
    yield Grant(holder=f"role {cloud_name('roleId', step, props)}", rights=frozenset(rights))


GRANTS: Mapping[str, GrantReader] = {
    "gcp:projects/iAMCustomRole:IAMCustomRole": custom_role,
    "gcp:projects/iAMMember:IAMMember": partial(member, "project", "project"),
    "gcp:serviceaccount/iAMMember:IAMMember": partial(
        member, "service account", "serviceAccountId"
    ),
    "gcp:storage/bucketIAMMember:BucketIAMMember": partial(member, "bucket", "bucket"),
    "gcp:kms/cryptoKeyIAMMember:CryptoKeyIAMMember": partial(member, "key", "cryptoKeyId"),
    "gcp:dns/dnsManagedZoneIamMember:DnsManagedZoneIamMember": partial(
        member, "zone", "managedZone"
    ),
}
