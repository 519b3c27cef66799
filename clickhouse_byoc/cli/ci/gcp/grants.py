"""Google Cloud resources that grant permissions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial

from clickhouse_byoc.cli.ci.permissions.grant import USE, Grant, GrantReader, known
from clickhouse_byoc.cli.ci.permissions.rights import Condition, Right
from clickhouse_byoc.cli.ci.plans.steps import UNKNOWN, Props, Step, at, listed

NOT_KNOWN = "a value that is not yet known"


def member(kind: str, path: str, step: Step, props: Props) -> Iterator[Grant]:
    """One role for one principal, on the resource that `path` names."""
    expression = at(props, "condition.expression")
    condition = Condition(operator="Equals", key="the condition", values=(shown(expression),))
    right = Right(
        action=f"{USE} {shown(props.get('role'))}",
        resource=f"{kind} {shown(props.get(path))}",
        conditions=(condition,) if expression else (),
    )
    yield Grant(holder=known("member", step, props), rights=frozenset({right}))


def custom_role(step: Step, props: Props) -> Iterator[Grant]:
    rights = {Right(action=shown(each), resource="") for each in listed(props.get("permissions"))}
    yield Grant(holder=f"role {known('roleId', step, props)}", rights=frozenset(rights))


def shown(value: object) -> str:
    return NOT_KNOWN if value is None or UNKNOWN in str(value) else str(value)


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
