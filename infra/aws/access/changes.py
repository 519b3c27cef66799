"""Revokes and restores the operator's access; run by the account's owner.

An inline policy that denies everything disables a role. It also ends running sessions, changes
nothing that the onboarding tool created, and is easy to remove.
"""

import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from botocore.exceptions import ClientError

from clickhouse_byoc.infra.access.values import PHASES_BY_LEVEL, Level
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.operator.access_roles import phase_roles
from clickhouse_byoc.permissions.aws.operator.cluster import ADMIN_POLICY
from clickhouse_byoc.permissions.aws.reading import READERS, reading_role_arn, reading_role_name

SILENCE = "byoc-access-ended"
DENY_ALL = json.dumps(
    {
        "Version": "2012-10-17",
        "Statement": [{"Effect": "Deny", "Action": "*", "Resource": "*"}],
    }
)


class Entrance(StrEnum):
    """How the deployment admits a role to its cluster."""

    ADMINISTRATOR = "administrator"
    READER = "reader"


@dataclass(frozen=True, kw_only=True)
class Target:
    role: str
    arn: str
    silenced: bool
    loses_cluster: bool
    """This is true only when all access ends. Until then, the operating role is an administrator of
    the cluster anyway, and the deployment's state must still find its access entries."""
    entrance: Entrance | None
    """The access entry that the deployment creates, to be restored."""


@dataclass(frozen=True, kw_only=True)
class RoleChange:
    """One API call to make."""

    text: str
    service: str
    call: str
    params: dict[str, Any]


def targets(scope: Scope, level: Level, entering: Mapping[str, Entrance]) -> tuple[Target, ...]:
    """Every role that the operator may assume from outside, and whether to disable it.
    `entering` has the ARNs of roles with an access entry in the cluster."""
    manager = scope.role_arn("data-plane-mgmt")
    return (
        *(
            Target(
                role=role.name,
                arn=role.arn,
                silenced=role.phase not in PHASES_BY_LEVEL[level],
                loses_cluster=level is Level.NONE,
                entrance=entering.get(role.arn),
            )
            for role in phase_roles(scope)
        ),
        Target(
            role=reading_role_name(scope),
            arn=reading_role_arn(scope),
            silenced=level is Level.NONE,
            loses_cluster=level is Level.NONE,
            entrance=entering.get(reading_role_arn(scope)),
        ),
        Target(
            role=scope.role_name("data-plane-mgmt"),
            arn=manager,
            silenced=level is Level.NONE,
            loses_cluster=level is Level.NONE,
            entrance=None,
        ),
    )


@dataclass(frozen=True, kw_only=True)
class AccessState:
    """Existing roles, disabled roles, and the roles with access to the cluster."""

    roles: frozenset[str]
    silenced: frozenset[str]
    entries: frozenset[str] | None
    """ARNs; None if there is no cluster."""
    cluster_tags: Mapping[str, str]


def decide(wanted: Iterable[Target], seen: AccessState, scope: Scope) -> Iterator[RoleChange]:
    """Permissions are revoked before cluster access, and restored after it."""
    for target in wanted:
        if target.role not in seen.roles:
            continue
        if target.silenced and target.role not in seen.silenced:
            yield deny_all(target)
        if not target.silenced and target.role in seen.silenced:
            yield remove_deny_all(target)
        if seen.entries is None:
            continue
        if target.loses_cluster and target.arn in seen.entries:
            yield close(target, scope)
        if target.loses_cluster or target.entrance is None or target.arn in seen.entries:
            continue
        yield from reopen(target, target.entrance, scope, seen.cluster_tags)


def deny_all(target: Target) -> RoleChange:
    return RoleChange(
        text=f"deny everything to {target.role}",
        service="iam",
        call="put_role_policy",
        params={
            "RoleName": target.role,
            "PolicyName": SILENCE,
            "PolicyDocument": DENY_ALL,
        },
    )


def remove_deny_all(target: Target) -> RoleChange:
    return RoleChange(
        text=f"restore the permissions of {target.role}",
        service="iam",
        call="delete_role_policy",
        params={"RoleName": target.role, "PolicyName": SILENCE},
    )


def close(target: Target, scope: Scope) -> RoleChange:
    return RoleChange(
        text=f"remove the cluster access of {target.role}",
        service="eks",
        call="delete_access_entry",
        params={"clusterName": scope.cluster_name, "principalArn": target.arn},
    )


def reopen(
    target: Target, entrance: Entrance, scope: Scope, cluster_tags: Mapping[str, str]
) -> Iterator[RoleChange]:
    """A reader gets the permissions of its Kubernetes group, and no EKS access policy. The entry
    gets the tags that the deployment gives it, so that it is no drift."""
    tags = {key: value for key, value in cluster_tags.items() if not key.startswith("aws:")}
    tags["Name"] = f"{scope.name}-{target.role}"
    where = {"clusterName": scope.cluster_name, "principalArn": target.arn}
    groups = {"kubernetesGroups": [READERS]} if entrance is Entrance.READER else {}
    yield RoleChange(
        text=f"restore the cluster access of {target.role}",
        service="eks",
        call="create_access_entry",
        params={**where, **groups, "tags": tags},
    )
    if entrance is Entrance.READER:
        return
    yield RoleChange(
        text=f"make {target.role} a cluster administrator",
        service="eks",
        call="associate_access_policy",
        params={
            **where,
            "policyArn": scope.fill(ADMIN_POLICY),
            "accessScope": {"type": "cluster"},
        },
    )


def read_access_state(
    clients: dict[str, Any], wanted: Iterable[Target], scope: Scope
) -> AccessState:
    roles, silenced = set(), set()
    for target in wanted:
        try:
            names = clients["iam"].list_role_policies(RoleName=target.role)["PolicyNames"]
        except ClientError as error:
            if error.response["Error"]["Code"] != "NoSuchEntity":
                raise
            continue
        roles.add(target.role)
        if SILENCE in names:
            silenced.add(target.role)
    eks, cluster = clients["eks"], scope.cluster_name
    entries = find_entries(eks, cluster)
    tags = {} if entries is None else eks.describe_cluster(name=cluster)["cluster"]["tags"]
    return AccessState(
        roles=frozenset(roles),
        silenced=frozenset(silenced),
        entries=entries,
        cluster_tags=tags,
    )


def find_entries(eks: Any, cluster: str) -> frozenset[str] | None:
    try:
        pages = eks.get_paginator("list_access_entries").paginate(clusterName=cluster)
        return frozenset(arn for page in pages for arn in page["accessEntries"])
    except ClientError as error:
        if error.response["Error"]["Code"] != "ResourceNotFoundException":
            raise
        return None


def apply(clients: dict[str, Any], change: RoleChange) -> None:
    """Ignores changes that somebody else has already made."""
    try:
        getattr(clients[change.service], change.call)(**change.params)
    except ClientError as error:
        done = ("NoSuchEntity", "ResourceNotFoundException", "ResourceInUseException")
        if error.response["Error"]["Code"] not in done:
            raise
