"""Registers the stacks that people maintain themselves."""

from __future__ import annotations

from pathlib import Path
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from clickhouse_byoc.errors import (
    AlreadyExistsError,
    OperationError,
)
from clickhouse_byoc.infra.stack_facts import StackFacts, stack_facts
from clickhouse_byoc.operations.deployments.deployment import stack_file
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
    select_existing,
)
from clickhouse_byoc.server.provisioning.runs.queue import (
    open_runs,
)


def register(
    session: Session,
    organization_id: UUID,
    *,
    project: Path,
    stack: str,
    environment_file: Path | None = None,
    display_name: str | None = None,
) -> Infrastructure:
    """Registers a manually maintained stack in a project folder. Calling it again updates its row.

    `environment_file` is a JSON object with variables for Pulumi and the cloud's SDK.
    """
    facts = stack_facts(stack_file(project, stack))
    known = session.scalar(
        select(Infrastructure).where(
            Infrastructure.organization_id == organization_id,
            Infrastructure.project == str(project),
            Infrastructure.stack == stack,
        )
    )
    refuse_second_registration(session, organization_id, facts, known)
    found = known or Infrastructure(organization_id=organization_id, display_name=facts.name)
    found.cloud_provider, found.region_id, found.account_id = (
        facts.cloud,
        facts.region,
        facts.account,
    )
    found.project, found.stack, found.deployment = str(project), stack, facts.name
    found.environment_file = str(environment_file) if environment_file else None
    found.state, found.updated_at = InfrastructureState.READY, now()
    found.display_name = display_name or found.display_name
    session.add(found)
    session.flush()
    return found


def refuse_second_registration(
    session: Session, organization_id: UUID, facts: StackFacts, known: Infrastructure | None
) -> None:
    same_name = select_existing(facts.cloud, facts.account, facts.name)
    other = session.scalar(same_name.where(Infrastructure.region_id == facts.region))
    if other is None or other is known:
        return
    problem = f"The control plane already has the deployment {facts.name!r}"
    if other.organization_id != organization_id:
        raise AlreadyExistsError(f"{problem}, in another organization.")
    if other.project is None:
        raise AlreadyExistsError(f"{problem}, which it has created itself.")
    raise AlreadyExistsError(
        f"{problem}, as the stack {other.stack!r} of {other.project}.",
        "If the project has moved, run `byoc server remove-stack` for that stack first.",
    )


def unregister(session: Session, infrastructure: Infrastructure) -> None:
    """Forgets a registered stack. Nothing in its account changes."""
    if infrastructure.project is None or open_runs(session, infrastructure.id):
        raise OperationError("Only manually maintained infrastructures can be unregistered.")
    session.delete(infrastructure)
