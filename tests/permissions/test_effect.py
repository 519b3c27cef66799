"""Every right can take effect: IAM accepts a statement that no request will ever match."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

import pytest

from clickhouse_byoc.local.aws.iam.authorization import action
from clickhouse_byoc.permissions.aws.audit import AUDIT
from clickhouse_byoc.permissions.aws.boundary import boundary_document
from clickhouse_byoc.permissions.aws.ci.boundary import ci_boundary
from clickhouse_byoc.permissions.aws.ci.pipelines import CiSystem, Pipelines
from clickhouse_byoc.permissions.aws.ci.roles import CiRole, rows_of
from clickhouse_byoc.permissions.aws.deployment.roles import (
    DEPLOYMENT_ROLES,
    Outside,
    RoleOfPods,
    ServiceAccount,
)
from clickhouse_byoc.permissions.aws.documents import document
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.operator import OPERATOR_ROWS
from clickhouse_byoc.permissions.aws.operator.boundary import operator_boundary
from clickhouse_byoc.permissions.aws.reading import READING_ROWS, reading_boundary
from clickhouse_byoc.permissions.aws.rows import Feature, Grant
from clickhouse_byoc.permissions.aws.trust import Operator, operator_trust
from clickhouse_byoc.permissions.phases import Phase
from tests.permissions.effect import idle_parts
from tests.permissions.evaluator import allows
from tests.permissions.requests import request

SCOPE = Scope(
    name="acme",
    region="us-east-1",
    account="111111111111",
    operator_account="222222222222",
    replica_region="eu-west-1",
)
KEY = "arn:aws:kms:us-east-1:111111111111:key/1"
PIPELINES = Pipelines(
    system=CiSystem.GITHUB, repository="a/b", environment="prod", state_bucket="s", keys=(KEY,)
)
BOUNDARIES = {
    "of the operator": operator_boundary(SCOPE, frozenset(Feature)),
    "of the deployment": boundary_document(SCOPE),
    "of the reading role": reading_boundary(SCOPE),
    "of pipelines": ci_boundary(SCOPE, PIPELINES),
}
ROWS = {
    "of the operator": OPERATOR_ROWS,
    "of the deployment": tuple(row for role in DEPLOYMENT_ROLES for row in role.rows),
    "of the reading role": READING_ROWS,
    "of pipelines": tuple(row for role in CiRole for row in rows_of(role, PIPELINES)),
}


def rows() -> Iterator[Grant]:
    for group in ROWS.values():
        yield from group
    yield from AUDIT


def name_of(row: Grant) -> str:
    return f"{row.component} {row.action} {row.resource}"


@pytest.mark.parametrize("row", dict.fromkeys(rows()), ids=name_of)
def test_a_row_can_take_effect(row: Grant) -> None:
    [statement] = document([row], SCOPE)["Statement"]
    assert list(idle_parts(statement)) == []


@pytest.mark.parametrize("boundary", BOUNDARIES.values(), ids=BOUNDARIES.keys())
def test_every_part_of_a_boundary_can_take_effect(boundary: Mapping[str, Any]) -> None:
    assert [part for s in boundary["Statement"] for part in idle_parts(s)] == []


@pytest.mark.parametrize(
    ("whose", "row"),
    [(whose, row) for whose, group in ROWS.items() for row in dict.fromkeys(group)],
    ids=lambda value: value if isinstance(value, str) else name_of(value),
)
def test_a_row_is_within_its_boundary(whose: str, row: Grant) -> None:
    asked = request(row, SCOPE)
    assert allows(document([row], SCOPE), asked.action, asked.resource, asked.context)
    assert allows(BOUNDARIES[whose], asked.action, asked.resource, asked.context)


CHAINED = [
    row
    for role in DEPLOYMENT_ROLES
    if isinstance(role.taken_on_by, ServiceAccount | RoleOfPods)
    for row in role.rows
    if row.action == "sts:AssumeRole"
]


@pytest.mark.parametrize("row", CHAINED, ids=name_of)
def test_a_pods_session_may_take_its_tags_into_every_role_that_it_assumes(row: Grant) -> None:
    assert [
        other
        for other in ROWS["of the deployment"]
        if (other.component, other.resource) == (row.component, row.resource)
        and other.action == "sts:TagSession"
    ]


def test_the_operators_pods_may_bring_their_tags_along() -> None:
    operator = Operator(account="222222222222", principal="*", external_id="agreed-upon")
    assuming, tagging = operator_trust(operator, "aws")["Statement"]
    assert assuming["Condition"]["StringEquals"] == {"sts:ExternalId": "agreed-upon"}
    assert tagging["Action"] == ["sts:TagSession"] and "ExternalId" not in str(tagging)
    assert [role.suffix for role in DEPLOYMENT_ROLES if isinstance(role.taken_on_by, Outside)]


QUOTAS_ALONE = "Quotas of other services are not asked for."
NOT_ASKED = {
    "autoscaling:DescribeAccountLimits": QUOTAS_ALONE,
    "cloudformation:DescribeAccountLimits": QUOTAS_ALONE,
    "dynamodb:DescribeLimits": QUOTAS_ALONE,
    "elasticloadbalancing:DescribeAccountLimits": QUOTAS_ALONE,
    "iam:GetAccountSummary": QUOTAS_ALONE,
    "kinesis:DescribeLimits": QUOTAS_ALONE,
    "rds:DescribeAccountAttributes": QUOTAS_ALONE,
    "route53:GetAccountLimit": QUOTAS_ALONE,
    "ecs:ListClusters": "Flow logs of a VPC have no fields of ECS.",
    "ecs:ListContainerInstances": "Flow logs of a VPC have no fields of ECS.",
    "ecs:ListServices": "Flow logs of a VPC have no fields of ECS.",
    "ecs:ListTaskDefinitions": "Flow logs of a VPC have no fields of ECS.",
    "ecs:ListTasks": "Flow logs of a VPC have no fields of ECS.",
    "ssm:GetParameters": "Launch templates name no image by a parameter.",
}
"""Dependent actions of requests that the deployment does not make."""


@pytest.mark.parametrize("phase", [Phase.PROVISION, Phase.OPERATE])
def test_a_phase_has_the_dependent_actions_of_its_rights(phase: Phase) -> None:
    granted = {row.action for row in OPERATOR_ROWS if phase in row.phases}
    needed = {name for row in granted for name in getattr(action(row), "needs", ())}
    assert needed - granted - NOT_ASKED.keys() == set()
