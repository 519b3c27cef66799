"""Creates, changes and removes infrastructures. Each change is a row and a queued run; a worker
does the rest."""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import Select, delete, func, select
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from clickhouse_byoc.errors import (
    AlreadyExistsError,
    InvalidRequestError,
    NotFoundError,
    OperationError,
)
from clickhouse_byoc.infra.accounts import stack_form_of
from clickhouse_byoc.infra.open_internet import find_open_database
from clickhouse_byoc.infra.site import NotOnboardedError
from clickhouse_byoc.infra.stack_facts import StackFacts, stack_facts
from clickhouse_byoc.operations.deployments.deployment import stack_file
from clickhouse_byoc.operations.deployments.preflight import Preflight
from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureDraft,
    InfrastructureState,
    RunOperation,
    select_existing,
)
from clickhouse_byoc.server.database.tables.organization import Activity, Organization
from clickhouse_byoc.server.provisioning.deletion import DataChoice, refuse_other_choice
from clickhouse_byoc.server.provisioning.new_infrastructure import (
    NewInfrastructure,
    check_account,
    denials,
    failed_claim,
    onboarding_template,
    planned_stack_file,
)
from clickhouse_byoc.server.provisioning.projects import Projects, config_of
from clickhouse_byoc.server.provisioning.runs.queue import (
    cancel,
    enqueue,
    newest_run,
    open_runs,
    was_asked_to_delete_data,
    was_built,
)
from clickhouse_byoc.server.provisioning.stack_file import Changes, changed_stack_file

ENDING_STATES = (InfrastructureState.TERMINATING, InfrastructureState.TERMINATED)
Recorded = Callable[[Infrastructure, Mapping[str, Any]], Activity]
"""Makes the activity of a change from the infrastructure and the values that changed."""


@dataclass(frozen=True, kw_only=True)
class PrivateEndpoint:
    service: str
    """The name that clients in other VPCs use to create their endpoints."""
    hostname: str


@dataclass(frozen=True, kw_only=True)
class Infrastructures:
    database: Database
    projects: Projects

    def find(self, organization_id: UUID, infrastructure_id: UUID) -> Infrastructure:
        with self.database.read() as session:
            return require_infrastructure(session, organization_id, infrastructure_id)

    def facts(self, infrastructure: Infrastructure) -> StackFacts:
        return facts_of(self.projects.stack_text(infrastructure))

    def is_shared(self) -> bool:
        """Whether the control plane has several organizations."""
        with self.database.read() as session:
            return session.execute(select(func.count(Organization.id))).scalar_one() > 1

    def template(self, organization_id: UUID, request: NewInfrastructure, tool: str) -> Any:
        """Returns the access template, which remains valid for an existing infrastructure."""
        settings = self.projects.settings.provisioning
        own = self._in_account(request).where(
            Infrastructure.organization_id == organization_id,
            Infrastructure.region_id == request.region,
        )
        with self.database.read() as session:
            existing = session.scalar(own)
        config = config_of(self.projects.stack_text(existing)) if existing else None
        return onboarding_template(self._asked_by(organization_id, request), tool, settings, config)

    def validate(self, organization_id: UUID, request: NewInfrastructure) -> Preflight:
        """Raises InvalidRequestError if the values do not make a deployment."""
        try:
            text = planned_stack_file(self._asked_by(organization_id, request), self.projects)
        except NotOnboardedError as error:
            return failed_claim(error)
        return check_account(text, self.projects)

    def create(
        self,
        organization_id: UUID,
        request: NewInfrastructure,
        display_name: str,
        recorded: Recorded,
        draft_id: UUID | None = None,
    ) -> Infrastructure:
        """Raises InvalidRequestError if the account is not ready. It replaces the draft, and gets
        its id."""
        name = self.projects.settings.provisioning.deployment
        self.refuse_second(request)
        text = planned_stack_file(self._asked_by(organization_id, request), self.projects)
        if problems := denials(check_account(text, self.projects)):
            raise InvalidRequestError(f"The account is not ready. {'; '.join(problems)}")
        id_ = draft_id or uuid4()
        infrastructure = Infrastructure(
            id=id_,
            organization_id=organization_id,
            cloud_provider=request.cloud,
            region_id=request.region,
            account_id=request.account,
            display_name=display_name,
            state=InfrastructureState.PROVISIONING,
            deployment=name,
            stack=f"{request.region}-{request.account}-{id_.hex[:8]}",
            stack_file=text,
        )
        try:
            with self.database.write() as session:
                session.execute(delete(InfrastructureDraft).where(InfrastructureDraft.id == id_))
                session.add(infrastructure)
                session.flush()
                activity = recorded(infrastructure, {"displayName": display_name})
                enqueue(session, infrastructure, RunOperation.UP, activity.actor_id)
                session.add(activity)
        except IntegrityError:
            raise duplicate_error(request, name, request.region) from None
        return infrastructure

    def change(
        self,
        organization_id: UUID,
        infrastructure_id: UUID,
        display_name: str | None,
        changes: Changes,
        recorded: Recorded,
    ) -> Infrastructure:
        """Checks everything before the first change. The same changes again start a run only if the
        last one failed."""
        with self.database.write() as session:
            found = require_infrastructure(session, organization_id, infrastructure_id, lock=True)
            refuse_ending(found)
            defaults = self.projects.settings.provisioning.defaults_of(found.cloud_provider)
            after = change_stack_file(found, changes, defaults)
            needs_run = bool(after) or found.state == InfrastructureState.DEGRADED
            if display_name not in (None, found.display_name):
                after["displayName"] = found.display_name = str(display_name)
            activity = recorded(found, after)
            if changes != Changes() and needs_run:
                enqueue(session, found, RunOperation.UP, activity.actor_id)
                if found.state != InfrastructureState.PROVISIONING:
                    found.state = InfrastructureState.UPGRADING
            if after:
                found.updated_at = now()
                session.add(activity)
        return found

    def remove(
        self,
        organization_id: UUID,
        infrastructure_id: UUID,
        recorded: Recorded,
        *,
        data: DataChoice | None = None,
        force: bool = False,
    ) -> Infrastructure:
        """Queues the deletion of everything in the account. Guarded buckets stay unless `data` is
        `delete`. The run fails if it finds a service."""
        with self.database.write() as session:
            found = require_infrastructure(session, organization_id, infrastructure_id, lock=True)
            refuse_maintained(found)
            check_data_choice(session, found, data)
            if found.state in ENDING_STATES:
                return found
            asked = {"deletes_data": data == "delete", "force": force}
            cancel(session, found.id)
            found.state, found.updated_at = InfrastructureState.TERMINATING, now()
            activity = recorded(found, {name: True for name, is_set in asked.items() if is_set})
            enqueue(session, found, RunOperation.DESTROY, activity.actor_id, **asked)
            session.add(activity)
        return found

    def retry(
        self, organization_id: UUID, infrastructure_id: UUID, recorded: Recorded
    ) -> Infrastructure:
        """Repeats the run that failed, with what its request asked for. Does nothing unless the
        last run failed."""
        with self.database.write() as session:
            found = require_infrastructure(session, organization_id, infrastructure_id, lock=True)
            run = newest_run(session, found.id)
            if run is None or found.state != InfrastructureState.DEGRADED:
                return found
            operation = RunOperation(run.operation)
            if operation is RunOperation.DESTROY:
                check_data_choice(session, found, "delete" if run.deletes_data else None)
                found.state = InfrastructureState.TERMINATING
            elif was_built(session, found.id):
                found.state = InfrastructureState.UPGRADING
            else:
                found.state = InfrastructureState.PROVISIONING
            found.updated_at = now()
            activity = recorded(found, {"state": found.state})
            asked = {"deletes_data": run.deletes_data, "force": run.force}
            enqueue(session, found, operation, activity.actor_id, **asked)
            session.add(activity)
        return found

    def private_endpoint(self, infrastructure: Infrastructure) -> PrivateEndpoint:
        """Asks the engine, which takes a second or two."""
        domain = None
        with suppress(OperationError):  # the server offers no private link without a stack file
            domain = self.facts(infrastructure).private_link_domain
        if domain is None:
            raise NotFoundError("Private link is not enabled on this infrastructure.")
        form = stack_form_of(infrastructure.cloud_provider).FORM
        found = self.projects.output(infrastructure, form.private_link)
        if not found:
            raise NotFoundError("Private link is not ready yet.")
        return PrivateEndpoint(service=found["serviceName"], hostname=domain)

    def refuse_second(self, request: NewInfrastructure) -> None:
        same = self._in_account(request)
        if stack_form_of(request.cloud).FORM.one_for_each_region:
            same = same.where(Infrastructure.region_id == request.region)
        with self.database.read() as session:
            if (first := session.scalar(same)) is not None:
                raise duplicate_error(request, first.deployment, first.region_id)

    def _in_account(self, request: NewInfrastructure) -> Select[Infrastructure]:
        deployment = self.projects.settings.provisioning.deployment
        return select_existing(request.cloud, request.account, deployment)

    def _asked_by(self, organization_id: UUID, request: NewInfrastructure) -> NewInfrastructure:
        return replace(request, organization=organization_id, is_shared=self.is_shared())


def duplicate_error(request: NewInfrastructure, name: str, region: str) -> AlreadyExistsError:
    return AlreadyExistsError(
        f"The account {request.account} already has the deployment {name!r} in {region}."
    )


def require_infrastructure(
    session: Session, organization_id: UUID, infrastructure_id: UUID, *, lock: bool = False
) -> Infrastructure:
    found = session.get(Infrastructure, infrastructure_id, with_for_update=lock)
    if found is None or found.organization_id != organization_id:
        raise NotFoundError(f"There is no BYOC infrastructure {infrastructure_id}.")
    return found


def facts_of(text: str) -> StackFacts:
    with tempfile.TemporaryDirectory() as folder:
        file = stack_file(Path(folder), "infrastructure")
        file.write_text(text)
        return stack_facts(file)


def change_stack_file(
    found: Infrastructure, changes: Changes, defaults: Mapping[str, Any]
) -> dict[str, Any]:
    """Returns the changes, empty if nothing differs."""
    if changes == Changes():
        return {}
    refuse_maintained(found)
    form = stack_form_of(found.cloud_provider).FORM
    check_switches(changes, facts_of(found.stack_file))
    text = changed_stack_file(found.stack_file, changes, dict(defaults), form)
    if text == found.stack_file:
        return {}
    facts_of(text)  # raises if the changes do not fit together
    if not changes.deletes_data and any(find_open_database(config_of(text))):
        raise InvalidRequestError(
            "enablePublicLoadBalancer: this control plane opens no database to the whole internet.",
            "Turn it off. Or the operator sets `publicSourceRanges` or `openToInternet` in"
            " `provisioning.defaults.endpoints`: docs/provisioning.md#policies.",
        )
    found.stack_file = text
    return {name: value for name, value in vars(changes).items() if value is not None}


def check_data_choice(session: Session, found: Infrastructure, data: DataChoice | None) -> None:
    if found.state == InfrastructureState.TERMINATED and data is None:
        return
    has_begun = found.state in ENDING_STATES
    is_deleting_data = any(run.deletes_data for run in open_runs(session, found.id))
    refuse_other_choice(
        data,
        loses_buckets=is_deleting_data or not facts_of(found.stack_file).keeps_data,
        was_asked=was_asked_to_delete_data(session, found.id),
        has_begun=has_begun,
    )


def refuse_ending(infrastructure: Infrastructure) -> None:
    if infrastructure.state in ENDING_STATES:
        raise OperationError(
            "An infrastructure cannot be changed while it is being removed.",
            f"Current state: {infrastructure.state!r}",
        )


def refuse_maintained(infrastructure: Infrastructure) -> None:
    if infrastructure.project is not None:
        file = stack_file(Path(infrastructure.project), infrastructure.stack)
        raise OperationError(
            f"This infrastructure is maintained manually in {file}.",
            f"Change it there, then run `byoc up --stack {infrastructure.stack}`."
            f" `byoc destroy --stack {infrastructure.stack}` removes it.",
        )


def check_switches(changes: Changes, facts: StackFacts) -> None:
    wanted = (
        ("enablePrivateLink", changes.private_link),
        ("enablePrivateLoadBalancer", changes.private_load_balancer),
        ("enablePublicLoadBalancer", changes.public_load_balancer),
    )
    if facts.domain is None and (switched_on := [name for name, is_on in wanted if is_on]):
        raise InvalidRequestError(
            f"{', '.join(switched_on)}: load balancers need a domain.",
            "The operator sets it in `provisioning.defaults.endpoints`.",
        )
