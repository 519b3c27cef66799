"""The official provider makes more calls than the local one: each must be within the rights of the
role that makes the change."""

from __future__ import annotations

import pytest

from clickhouse_byoc.local.aws.iam.evaluation import Policies, decide
from clickhouse_byoc.permissions.aws.documents import document
from clickhouse_byoc.permissions.aws.operator.access_roles import phase_role
from clickhouse_byoc.permissions.aws.reading import READING_ROWS, reading_boundary
from clickhouse_byoc.permissions.aws.rows import Feature
from clickhouse_byoc.permissions.phases import Phase
from tests.access_proof.provider_requests import (
    ABOUT,
    Change,
    provider_asks,
    recorded_calls,
    requests,
)
from tests.access_proof.proving import OPERATOR, refused
from tests.access_proof.scenario import SCOPE
from tests.access_proof.trace import resources_of_the_life


@pytest.mark.parametrize("phase", Phase)
@pytest.mark.parametrize("type_", recorded_calls())
def test_the_role_that_makes_a_change_may_make_every_call_of_it(type_: str, phase: Phase) -> None:
    rows = phase_role(phase, SCOPE).rows(frozenset(Feature))
    asked = [a for a in provider_asks() if a.phase is phase and a.call.endswith(f" {type_}")]
    assert [item.text for item in refused(asked, rows)] == []


@pytest.mark.parametrize("type_", recorded_calls())
def test_the_reading_role_may_make_every_call_of_a_read(type_: str) -> None:
    """But for the one that tells whether a bucket exists: it would list its objects as well."""
    policies = Policies(
        identity={"reading": document(READING_ROWS, SCOPE)}, boundary=reading_boundary(SCOPE)
    )
    missing = {
        ask.action
        for ask in requests(type_, Change.READ)
        if not decide(ask, policies, OPERATOR).allowed
    }
    assert missing - {"s3:ListBucket"} == set()


def test_the_calls_of_every_type_of_a_deployment_are_known() -> None:
    made = {r.type for r in resources_of_the_life() if r.type.startswith("aws:")}
    assert made - recorded_calls().keys() == set()
    assert ABOUT.keys() <= recorded_calls().keys()
