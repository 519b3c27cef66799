"""Quotas of an organization."""

from __future__ import annotations

from typing import Annotated

from fastapi import APIRouter, Response

from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization
from clickhouse_byoc.server.api.answers import identity as answers
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.quotas import Quota, quotas

router = APIRouter(prefix="/organizations/{organization_id}/quotas")
Viewing = Annotated[OrganizationAccess, on_organization(Permission.VIEW)]


@router.get("")
@describe("List quotas", list[answers.Quota])
def list_quotas(access: Viewing) -> Response:
    found = quotas(access.plane, access.organization_id)
    return success(access.request, [document(each) for each in found])


@router.get("/{quota_code}")
@describe("Get a quota", answers.Quota)
def get_quota(access: Viewing, quota_code: str) -> Response:
    for each in quotas(access.plane, access.organization_id):
        if each.code == quota_code:
            return success(access.request, document(each))
    raise ApiError(Problem.NOT_FOUND, f"There is no quota {quota_code}.")


def document(quota: Quota) -> answers.Quota:
    return answers.Quota(
        quota_code=quota.code,
        name=quota.name,
        description=quota.description,
        scope=quota.scope,
        value=quota.value,
        usage=quota.usage,
        adjustable=True,
    )
