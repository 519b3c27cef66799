"""An organization's activities, newest first."""

from __future__ import annotations

from datetime import UTC, date, datetime, time
from typing import Annotated
from uuid import UUID

from fastapi import APIRouter, Query, Response
from sqlalchemy import Select, select

from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization
from clickhouse_byoc.server.api.answers import identity as answers
from clickhouse_byoc.server.api.describing import PAGE, describe
from clickhouse_byoc.server.api.paging import Page, parse_cursor
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.visibility import visibility_of
from clickhouse_byoc.server.database.tables.organization import Activity
from clickhouse_byoc.server.identity.permissions import Permission

router = APIRouter(prefix="/organizations/{organization_id}/activities")
Viewing = Annotated[OrganizationAccess, on_organization(Permission.VIEW_ACTIVITIES)]
MAX_ACTIVITIES = 10_000
"""Clients expect the whole list. Longer lists continue with `nextCursor`."""


@router.get("")
@describe("List activities", list[answers.Activity], beside=PAGE)
def list_activities(
    access: Viewing,
    from_date: str | None = None,
    to_date: str | None = None,
    service_id: UUID | None = None,
    limit: Annotated[int, Query(ge=1)] = MAX_ACTIVITIES,
    cursor: str | None = None,
) -> Response:
    """Newest first."""
    asked = visible_activities(access)
    if from_date is not None:
        asked = asked.where(Activity.created_at >= parse_start(from_date, "from_date"))
    if to_date is not None:
        asked = asked.where(Activity.created_at <= parse_end(to_date, "to_date"))
    if service_id:
        asked = asked.where(Activity.service_id == service_id)
    page = Page(limit=min(limit, MAX_ACTIVITIES), after=parse_cursor(cursor) if cursor else None)
    with access.plane.database.read() as session:
        rows, following = page.cut(session.scalars(page.newest_first(asked, Activity)).all())
    found = [document(each) for each in rows]
    return success(access.request, found, limit=page.limit, nextCursor=following)


@router.get("/{activity_id}")
@describe("Get an activity", answers.Activity)
def get_activity(access: Viewing, activity_id: str) -> Response:
    with access.plane.database.read() as session:
        found = session.scalar(visible_activities(access).where(Activity.id == as_id(activity_id)))
    if found is None:
        raise ApiError(Problem.NOT_FOUND, f"There is no activity {activity_id}.")
    return success(access.request, document(found))


def visible_activities(access: OrganizationAccess) -> Select[Activity]:
    """Earlier releases recorded the service of an access request only in the request's name."""
    asked = select(Activity).where(Activity.organization_id == access.organization_id)
    visibility = visibility_of(access)
    if visibility.is_complete:
        return asked
    is_general = Activity.service_id.is_(None) & (
        ~Activity.type.startswith("access_request_")
        | Activity.after["request"].as_string().like("infrastructure-________-%")
    )
    return asked.where(is_general | visibility.condition(Activity.service_id))


def as_id(text: str) -> UUID:
    """The API's activity ids are free strings. One that is not a UUID is unknown."""
    try:
        return UUID(text)
    except ValueError:
        return UUID(int=0)


def parse_start(text: str, field: str) -> datetime:
    """Accepts a day in UTC or a timestamp."""
    try:
        if len(text) == len("2026-01-31"):
            return datetime.combine(date.fromisoformat(text), time(), UTC)
        moment = datetime.fromisoformat(text)
        return moment.astimezone(UTC) if moment.tzinfo else moment.replace(tzinfo=UTC)
    except ValueError, OverflowError:
        raise ApiError(
            Problem.BAD_REQUEST, f"{field}: {text[:80]!r} is not valid: use YYYY-MM-DD"
        ) from None


def parse_end(text: str, field: str) -> datetime:
    """A day is included as a whole."""
    moment = parse_start(text, field)
    is_day = len(text) == len("2026-01-31")
    return datetime.combine(moment, time.max, UTC) if is_day else moment


def document(found: Activity) -> answers.Activity:
    return answers.Activity(
        service_name=found.details.get("serviceName"),
        target_key_id=found.details.get("targetKeyId"),
        key_update_type=found.details.get("keyUpdateType"),
        target_actor_ids=found.details.get("targetActorIds"),
        target_role_ids=found.details.get("targetRoleIds"),
        target_role_names=found.details.get("targetRoleNames"),
        id=found.id,
        created_at=found.created_at,
        type=found.type,
        actor_type=found.actor_kind,
        actor_id=found.actor_id,
        actor_details=found.actor_details,
        actor_ip_address=found.address,
        organization_id=found.organization_id,
        service_id=found.service_id,
        infrastructure_id=found.infrastructure_id,
        user_agent=found.user_agent,
        before=found.before,
        after=found.after,
    )
