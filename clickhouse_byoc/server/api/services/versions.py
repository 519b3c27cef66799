"""The version of ClickHouse that the warehouse of a service runs, and changes of it."""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import date
from typing import Annotated

from fastapi import APIRouter, Response
from pydantic import Field, field_validator

from clickhouse_byoc.contract.documents import UNKNOWN, Document
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.contract.releases import Release
from clickhouse_byoc.contract.warehouse_spec import VERSION_PATTERN
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.end_of_support.dates import clickhouse_end
from clickhouse_byoc.operations.cluster import SERVICE as SERVICE_KIND
from clickhouse_byoc.operations.warehouses.seeding import describe_upgrade
from clickhouse_byoc.operations.warehouses.upgrade import (
    preview_upgrade,
    read_offer,
    refuse_downgrade,
    requested_change,
    upgrade_view_among,
)
from clickhouse_byoc.scaling.upgrading import version_key
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import maintenance as answers
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.lifecycle import (
    SERVICE,
    require_primary,
    require_warehouse,
    warehouses_of,
)
from clickhouse_byoc.server.api.visibility import visibility_of, without_hidden_names
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.identity.permissions import Permission

PATH = SERVICE + "/version"

router = APIRouter()
Manager = Annotated[ServiceAccess, on_service(Permission.MANAGE_SERVICE)]
Viewer = Annotated[ServiceAccess, on_service(Permission.VIEW_SERVICE)]


class VersionChange(Body):
    version: str | None = Field(default=None, max_length=64)
    """Pins the warehouse to this version, which may be an older one."""
    follow: bool = False
    """Unpins the version, so that the release channel decides."""
    now: bool = False
    """With `version`: do not wait for the upgrade window."""
    force: bool = False
    """With `version`: install it although servers may not read the data."""

    @field_validator("version")
    @classmethod
    def is_a_version(cls, version: str | None) -> str | None:
        if version is not None and not re.fullmatch(VERSION_PATTERN, version):
            raise ValueError("must be a version such as 26.8 or 26.8.40.7")
        return version

    def patch(self) -> Document:
        if not (self.version or self.follow):
            raise ApiError(Problem.BAD_REQUEST, "version: is required, unless follow is true.")
        return requested_change(
            to=self.version,
            follow=self.follow,
            channel=None,
            window=None,
            now=self.now,
            force=self.force,
        )


@router.get(PATH)
@describe("Get the ClickHouse version", answers.Version, added=True)
def version(access: Viewer) -> Response:
    """With the progress of an upgrade, and the releases that the deployment lists."""
    warehouse = access.service.warehouse or {"metadata": {"name": access.service.warehouse_name}}
    return success(access.request, version_document(access, warehouse))


@router.post(PATH + "/estimate")
@describe("Preview an upgrade", answers.UpgradeEstimate, added=True)
def estimate_upgrade(access: Viewer, asked: VersionChange) -> Response:
    """What that change would mean for the warehouse. It changes nothing."""
    require_warehouse(access)
    warehouse, change = access.service.warehouse or {}, asked.patch()
    preview = preview_upgrade(warehouse, change, read_offer(warehouses_of(access).cluster), now())
    result = answers.UpgradeEstimate(
        version=preview.version,
        direction=preview.direction.value,
        is_listed=preview.is_listed,
        starts_at=preview.starts_at,
        duration=describe_upgrade(
            warehouses_of(access), access.service.warehouse_name, preview.version
        )
        or None,
        support_ends_on=support_end(preview.version),
    )
    return success(access.request, result)


@router.patch(PATH)
@describe("Change the ClickHouse version", answers.Version, added=True)
def upgrade(access: Manager, asked: VersionChange) -> Response:
    """Applies to all services of the warehouse and to its Keeper, without downtime."""
    require_primary(access, "The version belongs")
    warehouses, name = warehouses_of(access), access.service.warehouse_name
    change, warehouse = asked.patch(), warehouses.document(name)
    if asked.version:
        refuse_downgrade(warehouse, change, asked.version)
    before = pin_of(warehouse)
    warehouses.change(name, change)
    changed = warehouses.document(name)
    if (after := pin_of(changed)) != before:
        access.record("service_upgrade", service_id=access.service_id, before=before, after=after)
    return success(access.request, version_document(access, changed))


def pin_of(warehouse: Document) -> Document:
    spec = requested_warehouse(warehouse)
    return {"pinnedVersion": spec.version or None, "ignoresWindow": bool(spec.urgent_version)}


def version_document(access: ServiceAccess, warehouse: Document) -> answers.Version:
    state = access.service.state
    visible = visibility_of(access).names(state)
    documents = [each for each in state.all(SERVICE_KIND) if each["metadata"]["name"] in visible]
    view = upgrade_view_among(warehouse, documents)
    releases: tuple[Release, ...] = ()
    if state.is_current:
        with suppress(OperationError):  # no upgrade is offered meanwhile
            releases = read_offer(warehouses_of(access).cluster).releases
    return answers.Version(
        version=None if view.version == UNKNOWN else view.version,
        pinned_version=requested_warehouse(warehouse).version or None,
        support_ends_on=support_end(view.version),
        is_observed=view.heard,
        waits_because=without_hidden_names(access, view.waits) or None,
        problem=view.problem or None,
        services=[
            answers.ServiceInUpgrade(
                name=each.shown_name,
                is_this_service=each.name == access.service.name,
                is_settled=each.name not in view.rolling,
            )
            for each, _ in state.documents.services
            if each.name in visible
            if each.warehouse == access.service.warehouse_name and not each.deleting
        ],
        releases=[
            answers.Release(version=each.version, released_on=each.released_at.date())
            for each in sorted(releases, key=lambda each: version_key(each.version), reverse=True)
        ],
    )


def support_end(version: str) -> date | None:
    end = clickhouse_end(version)
    return end.day if end else None
