"""Drafts of infrastructures, which the console's wizard fills in. The cloud's API has none."""

from __future__ import annotations

from uuid import UUID

from fastapi import APIRouter, Response

from clickhouse_byoc.server.api.access import OrganizationAccess
from clickhouse_byoc.server.api.answers import infrastructures as answers
from clickhouse_byoc.server.api.answers.base import as_stored
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.infrastructures import Manager, recorder
from clickhouse_byoc.server.api.organizations import summary
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.database.tables.infrastructure import InfrastructureDraft
from clickhouse_byoc.server.database.tables.organization import Activity
from clickhouse_byoc.server.provisioning.draft_choices import Choices
from clickhouse_byoc.server.provisioning.drafts import Drafts, RecordedDraft

router = APIRouter(prefix="/organizations/{organization_id}/byocInfrastructureDrafts")


@router.get("")
@describe("List drafts of infrastructures", list[answers.Draft], added=True)
def list_drafts(access: Manager) -> Response:
    """The one that was changed last comes first."""
    return success(access.request, [document(access, each) for each in drafts_of(access).all()])


@router.post("")
@describe("Start a draft of an infrastructure", answers.Draft, added=True)
def create(access: Manager, body: Choices) -> Response:
    """Only `cloudProvider` is required. Nothing is created in the account."""
    by = access.caller.email or access.caller.name
    recorded = draft_recorder(access, "byoc_infrastructure_draft_create")
    return success(access.request, document(access, drafts_of(access).create(body, by, recorded)))


@router.get("/{draft_id}")
@describe("Get a draft", answers.Draft, added=True)
def draft(access: Manager, draft_id: UUID) -> Response:
    return success(access.request, document(access, drafts_of(access).find(draft_id)))


@router.patch("/{draft_id}")
@describe("Change a draft", answers.Draft, added=True)
def change(access: Manager, draft_id: UUID, body: Choices) -> Response:
    """Absent fields stay, and empty ones are removed. Another cloud keeps only name and tags."""
    return success(access.request, document(access, drafts_of(access).change(draft_id, body)))


@router.delete("/{draft_id}")
@describe("Delete a draft", added=True)
def delete(access: Manager, draft_id: UUID) -> Response:
    """Access roles that were created for it stay in the account."""
    drafts_of(access).delete(draft_id, draft_recorder(access, "byoc_infrastructure_draft_delete"))
    return success(access.request)


@router.post("/{draft_id}/check")
@describe("Check the account of a draft", answers.Draft, added=True)
def check(access: Manager, draft_id: UUID) -> Response:
    """The result is kept in `lastCheck`. Nothing changes in the account."""
    return success(access.request, document(access, drafts_of(access).check(draft_id)))


@router.post("/{draft_id}/build")
@describe("Build a draft", answers.InfrastructureSummary, added=True)
def build(access: Manager, draft_id: UUID) -> Response:
    """Checks the account again, and replaces the draft by an infrastructure with the same ID.
    Repeating the request builds nothing twice."""
    built = drafts_of(access).build(draft_id, recorder(access, "byoc_infrastructure_create"))
    return success(access.request, summary(built))


def drafts_of(access: OrganizationAccess) -> Drafts:
    return Drafts(
        infrastructures=access.plane.infrastructures, organization_id=access.organization_id
    )


def draft_recorder(access: OrganizationAccess, type_: str) -> RecordedDraft:
    def record(found: InfrastructureDraft) -> Activity:
        shown = ("cloudProvider", "displayName", "accountId", "regionId")
        values = {name: found.choices[name] for name in shown if name in found.choices}
        return access.activity(type_, after=values)

    return record


def document(access: OrganizationAccess, found: InfrastructureDraft) -> answers.Draft:
    problems = drafts_of(access).problems(found)
    return answers.Draft(
        id=found.id,
        choices=as_stored(found.choices),
        problems=[
            answers.DraftProblem(field=name, message=text) for name, text in problems.items()
        ],
        last_check=as_stored(found.last_check or None),
        created_by=found.created_by,
        created_at=found.created_at,
        updated_at=found.updated_at,
    )
