"""Permissions for IAM roles: only the deployment's own, with the boundary, and for its services."""

from clickhouse_byoc.permissions.aws.conditions import (
    CARRIES_TAG,
    CREATED_WITH_TAG,
    IN_ACCOUNT,
    KEEPS_TAG,
    UNDER_BOUNDARY,
    arn_equals,
    equals,
    passed_to,
)
from clickhouse_byoc.permissions.aws.deployment.managed_policies import MANAGED_POLICIES
from clickhouse_byoc.permissions.aws.rows import Condition, Feature, Grant, grants
from clickhouse_byoc.permissions.phases import CHANGE, SET_UP, SET_UP_AND_TAKE_DOWN, Phase

OWN_ROLES = "arn:{partition}:iam::{account}:role/{prefix}-*"


def own_role_grants(
    actions: str, phases: frozenset[Phase], *conditions: Condition
) -> tuple[Grant, ...]:
    return tuple(
        grants(
            actions,
            OWN_ROLES,
            component="roles",
            conditions=conditions,
            feature=Feature.IAM_WRITE,
            phases=phases,
        )
    )


def pass_role(
    suffix: str, phases: frozenset[Phase], *services: str, feature: Feature = Feature.CORE
) -> tuple[Grant, ...]:
    return tuple(
        grants(
            "iam: PassRole",
            "arn:{partition}:iam::{account}:role/{prefix}-" + suffix,
            component="roles",
            conditions=(passed_to(*services),),
            feature=feature,
            phases=phases,
        )
    )


def service_linked_role(service: str, feature: Feature = Feature.CORE) -> tuple[Grant, ...]:
    """AWS creates it with the caller's permissions when an account first uses the service."""
    return tuple(
        grants(
            "iam: CreateServiceLinkedRole",
            "arn:{partition}:iam::{account}:role/aws-service-role/" + service + "/*",
            component="roles",
            conditions=(equals("iam:AWSServiceName", service),),
            feature=feature,
            phases=SET_UP,
        )
    )


ROLES = (
    *grants(
        "iam: GetRole ListAttachedRolePolicies",
        OWN_ROLES,
        component="roles",
        conditions=(IN_ACCOUNT,),
    ),
    *grants(
        "iam: GetRolePolicy ListRolePolicies ListInstanceProfilesForRole",
        OWN_ROLES,
        component="roles",
        conditions=(IN_ACCOUNT,),
        phases=SET_UP_AND_TAKE_DOWN,
    ),
    *pass_role("k8s-control-plane", SET_UP, "eks.amazonaws.com"),
    *pass_role("k8s-worker", CHANGE, "eks.amazonaws.com", "ec2.amazonaws.com"),
    *pass_role("flow-logs", SET_UP, "vpc-flow-logs.amazonaws.com"),
    *pass_role("backup-replication", SET_UP, "s3.amazonaws.com", feature=Feature.BACKUP_REPLICA),
    *pass_role("*", CHANGE, "pods.eks.amazonaws.com"),
    *service_linked_role("eks.amazonaws.com"),
    *service_linked_role("eks-nodegroup.amazonaws.com"),
    *own_role_grants("iam: CreateRole", SET_UP, CREATED_WITH_TAG, UNDER_BOUNDARY),
    *own_role_grants("iam: PutRolePolicy", SET_UP, UNDER_BOUNDARY),
    *own_role_grants(
        "iam: AttachRolePolicy",
        SET_UP,
        UNDER_BOUNDARY,
        arn_equals("iam:PolicyARN", *MANAGED_POLICIES),
    ),
    *own_role_grants("iam: TagRole UntagRole", SET_UP, CARRIES_TAG, KEEPS_TAG),
    *own_role_grants("iam: TagRole", SET_UP, CREATED_WITH_TAG),
    *own_role_grants("iam: UpdateAssumeRolePolicy UpdateRoleDescription", SET_UP, CARRIES_TAG),
    *own_role_grants("iam: DeleteRolePolicy DetachRolePolicy", SET_UP_AND_TAKE_DOWN, CARRIES_TAG),
    *own_role_grants("iam: DeleteRole", SET_UP_AND_TAKE_DOWN, CARRIES_TAG),
)
