"""Sizes of replicas that an infrastructure can hold."""

from __future__ import annotations

from typing import Annotated
from uuid import UUID

from fastapi import APIRouter, Response

from clickhouse_byoc.operations.services.room import largest_replica_gib
from clickhouse_byoc.scaling.profiles import profiles
from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization
from clickhouse_byoc.server.api.answers import services as answers
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.identity.permissions import Permission

router = APIRouter()


@router.get("/organizations/{organization_id}/serviceProfiles")
@describe("List sizes of replicas", list[answers.Profile])
def service_profiles(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW)],
    region_id: str | None = None,
    byoc_id: UUID | None = None,
) -> Response:
    """Services run on infrastructures only, so a region alone has no profiles."""
    if byoc_id is None:
        if region_id is None:
            raise ApiError(Problem.BAD_REQUEST, "region_id: is required unless byoc_id is set")
        return success(access.request, [])
    clusters = access.plane.clusters
    own = {each.id: each for each in clusters.infrastructures(access.organization_id)}
    if (infrastructure := own.get(byoc_id)) is None:
        raise ApiError(Problem.NOT_FOUND, f"There is no infrastructure {byoc_id}.")
    if region_id not in (None, infrastructure.region_id):
        raise ApiError(
            Problem.BAD_REQUEST, f"region_id: the infrastructure is in {infrastructure.region_id}"
        )
    found = profiles(largest_replica_gib(clusters.cluster(infrastructure)))
    return success(
        access.request,
        [
            answers.Profile(profile=each.name, cpu_cores=each.cpus, memory_gi=each.memory_gib)
            for each in found
        ],
    )
