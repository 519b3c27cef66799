"""The operations of ClickPipes, on the Pipe objects of a service.

Pipes are read from the cluster for each request. A watch of them would never start in a cluster of
an earlier release, which does not have the kind.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated
from uuid import UUID

from fastapi import APIRouter, Response

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.pipes.objects import pipe_from, service_name_of
from clickhouse_byoc.contract.pipes.sections import sections_of
from clickhouse_byoc.contract.pipes.sources import SourceKind
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.errors import InvalidRequestError, NotFoundError
from clickhouse_byoc.operations.pipes.pipes import NewPipe, Pipes
from clickhouse_byoc.operations.services.creation import object_name
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import pipes as answers
from clickhouse_byoc.server.api.answers.base import as_stored
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.pipes.bodies import (
    DiscoveryBody,
    NewPipeBody,
    PipeChange,
    Scaling,
    Settings,
    StateChange,
)
from clickhouse_byoc.server.api.pipes.specs import (
    credentials_of,
    merge_patch,
    new_spec,
    spec_patch,
    values_of,
)
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.clusters.cluster_state import uid_of
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.pipes.pipe_document import pipe_document
from clickhouse_byoc.server.pipes.sources import object_source

PIPES = "/organizations/{organization_id}/services/{service_id}/clickpipes"
PIPE = PIPES + "/{pipe_id}"
Managing = Annotated[ServiceAccess, on_service(Permission.MANAGE_PIPES)]

router = APIRouter()


@router.get(PIPES)
@describe("List pipes", list[answers.Pipe])
def pipes(access: Managing) -> Response:
    found = parse_readable(lambda each: pipe_document(each, access.service_id), own_pipes(access))
    return success(access.request, found)


@router.post(PIPES)
@router.post(PIPES + "/", include_in_schema=False)  # as the Terraform provider writes it
@describe("Create a pipe", answers.Pipe)
def create(access: Managing, body: NewPipeBody) -> Response:
    """Names are unique, so a repeated request is refused and cannot load every row twice."""
    operations, service = operations_of(access), access.service.spec.name
    spec, credentials = new_spec(body, service), credentials_of(body.source)
    refuse_taken_name(access, body.name)
    name = object_name(body.name, {each["metadata"]["name"] for each in all_pipes(access)})
    new = NewPipe(name=name, spec=spec, credentials=credentials)
    with in_api_words():
        if body.source.validate_samples and not body.source.postgres:
            operations.discover(service, object_source(values_of(body.source)), credentials)
        made = operations.create(new)
    record(access, "clickpipe_create", made)
    return answer(access, made)


@router.get(PIPES + "/context")
@describe("Get the context of pipes", answers.PipeContext)
def context(access: Managing) -> Response:
    return success(
        access.request,
        answers.PipeContext(gcp_workload_identity=answers.WorkloadIdentity(supported=False)),
    )


@router.post(PIPES + "/schemaDiscovery")
@describe("Infer the columns of a source", answers.SourceSchema)
def discover(access: Managing, body: DiscoveryBody) -> Response:
    source, credentials = object_source(values_of(body.source)), credentials_of(body.source)
    with in_api_words():
        found = operations_of(access).discover(access.service.spec.name, source, credentials)
    fields = [
        answers.SourceField(name=each.name, type=each.type, optional="Nullable(" in each.type)
        for each in found.columns
    ]
    rows = [[row.get(each.name) for each in found.columns] for row in found.rows]
    return success(access.request, answers.SourceSchema(fields=fields, rows=rows))


@router.get(PIPE)
@describe("Get a pipe", answers.Pipe)
def pipe(access: Managing, pipe_id: UUID) -> Response:
    return answer(access, require_pipe(access, pipe_id))


@router.patch(PIPE)
@describe("Change a pipe", answers.Pipe)
def update(access: Managing, pipe_id: UUID, body: PipeChange) -> Response:
    found = require_pipe(access, pipe_id)
    if body.name not in (None, pipe_from(found).shown_name):
        refuse_taken_name(access, body.name)
    patch = spec_patch(body, sections_of(found))
    return answer(access, change(access, found, patch, credentials_of(body.source)))


@router.delete(PIPE)
@describe("Delete a pipe")
def delete(access: Managing, pipe_id: UUID) -> Response:
    found = require_pipe(access, pipe_id)
    operations_of(access).delete(found["metadata"]["name"])
    record(access, "clickpipe_delete", found)
    return success(access.request)


@router.patch(PIPE + "/state")
@describe("Start, stop or resync a pipe", answers.Pipe)
def change_state(access: Managing, pipe_id: UUID, body: StateChange) -> Response:
    """A command for the state that the pipe already has succeeds."""
    operations, found = operations_of(access), pipe_from(require_pipe(access, pipe_id))
    commands = {"start": operations.start, "stop": operations.stop, "resync": operations.resync}
    changed = commands[body.command](found.name)
    record(access, f"clickpipe_{body.command}", changed)
    return answer(access, changed)


@router.post(PIPE + "/retry")
@describe("Load rejected files and messages again", answers.PipeRetry, added=True)
def retry(access: Managing, pipe_id: UUID) -> Response:
    """Also starts a stopped or failed pipe. An interrupted request can be repeated."""
    found, operations = require_pipe(access, pipe_id), operations_of(access)
    pipe = operations.restart(found["metadata"]["name"], {})
    record(access, "clickpipe_retry", found)
    if (messages := operations.load_rejected(pipe)) is None:
        return success(access.request, answers.PipeRetry())
    outcome = answers.PipeRetry(
        messages_loaded=messages.loaded,
        messages_rejected=messages.rejected,
        error=messages.error or None,
    )
    return success(access.request, outcome)


@router.patch(PIPE + "/scaling")
@describe("Change the scaling of a pipe", answers.Pipe)
def scale(access: Managing, pipe_id: UUID, body: Scaling) -> Response:
    patch = {"apiFields": {"scaling": values_of(body)}}
    return answer(access, change(access, require_pipe(access, pipe_id), patch))


@router.get(PIPE + "/settings")
@describe("Get the settings of a pipe", Settings)
def settings(access: Managing, pipe_id: UUID) -> Response:
    return success(access.request, as_stored(settings_of(require_pipe(access, pipe_id))))


@router.put(PIPE + "/settings")
@describe("Replace the settings of a pipe", Settings)
def replace_settings(access: Managing, pipe_id: UUID, body: Settings) -> Response:
    found = require_pipe(access, pipe_id)
    patch = {"settings": merge_patch(sections_of(found).settings, values_of(body))}
    return success(access.request, as_stored(settings_of(change(access, found, patch))))


def settings_of(document: Document) -> Document:
    """clickhousectl changes no setting of a Kafka pipe unless it has read this one."""
    is_kafka = pipe_from(document).kind is SourceKind.KAFKA
    return ({"kafka_read_committed": True} if is_kafka else {}) | sections_of(document).settings


def operations_of(access: ServiceAccess) -> Pipes:
    return Pipes(cluster=access.plane.clusters.cluster(access.service.infrastructure))


def all_pipes(access: ServiceAccess) -> list[Document]:
    try:
        return operations_of(access).documents()
    except NotFoundError:  # the deployment is of an earlier release
        return []


def own_pipes(access: ServiceAccess) -> list[Document]:
    """Returns the service's pipes, oldest first."""
    service = access.service.spec.name
    found = [each for each in all_pipes(access) if service_name_of(each) == service]
    return sorted(found, key=lambda each: each["metadata"]["creationTimestamp"])


def require_pipe(access: ServiceAccess, pipe_id: UUID) -> Document:
    for each in own_pipes(access):
        if uid_of(each) == pipe_id:
            return each
    raise ApiError(Problem.NOT_FOUND, f"The service has no pipe {pipe_id}.")


def refuse_taken_name(access: ServiceAccess, name: str | None) -> None:
    for each in parse_readable(pipe_from, own_pipes(access)):
        if each.shown_name == name and not each.deleting:
            raise ApiError(Problem.CONFLICT, f"name: the service already has a pipe {name}.")


def change(
    access: ServiceAccess, found: Document, patch: Document, credentials: Document | None = None
) -> Document:
    with in_api_words():
        changed = operations_of(access).update(found["metadata"]["name"], patch, credentials)
    record(access, "clickpipe_update", changed)
    return changed


@contextmanager
def in_api_words() -> Iterator[None]:
    try:
        yield
    except InvalidRequestError as error:
        problem = error.problem.replace("source.bucket", "source.objectStorage")
        raise InvalidRequestError(problem, error.remedy) from error


def record(access: ServiceAccess, type_: str, document: Document) -> None:
    found = pipe_from(document)
    access.record(type_, service_id=access.service_id, after={"pipe": found.shown_name})


def answer(access: ServiceAccess, document: Document) -> Response:
    return success(access.request, pipe_document(document, access.service_id))
