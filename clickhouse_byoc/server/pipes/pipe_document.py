"""A pipe as the API shows it."""

from __future__ import annotations

from uuid import UUID

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.pipes.sections import sections_of
from clickhouse_byoc.contract.pipes.sources import KafkaSource, SourceKind
from clickhouse_byoc.contract.pipes.status import PipePhase
from clickhouse_byoc.operations.pipes.wording import facts_of, listings_of
from clickhouse_byoc.server.api.answers import pipes as answers
from clickhouse_byoc.server.api.answers.base import as_stored
from clickhouse_byoc.server.pipes.sources import api_source

DEFAULT_SCALING = {"replicas": 1, "replicaCpuMillicores": 125, "replicaMemoryGb": 0.5}
"""The smallest size of ClickPipes."""
DATABASE_STATES = {
    PipePhase.PROVISIONING: "Setup",
    PipePhase.STOPPING: "Pausing",
    PipePhase.STOPPED: "Paused",
}
AT_REST = (PipePhase.STOPPING, PipePhase.STOPPED, PipePhase.FAILED)


def pipe_document(document: ReadOnlyDocument, service_id: UUID) -> answers.Pipe:
    pipe, sections = pipe_from(document), sections_of(document)
    source = api_source(sections)
    if isinstance(pipe.source, KafkaSource):
        source["kafka"] = source["kafka"] | {"consumerGroup": pipe.source.group_of(pipe.uid)}
    return answers.Pipe(
        id=as_stored(pipe.uid),
        service_id=service_id,
        name=pipe.shown_name,
        object_name=pipe.name,
        state=state_of(pipe),
        progress=progress_document(pipe),
        details=answers.PipeDetails(
            facts=[answers.PipeFact(name=name, value=v) for name, v in facts_of(pipe).items()],
            listings=list(map(answers.PipeListing.from_record, listings_of(pipe))),
        ),
        scaling=as_stored(DEFAULT_SCALING | sections.scaling),
        source=as_stored(source),
        destination=as_stored(shown_destination(pipe, sections.destination)),
        field_mappings=as_stored(sections.field_mappings),
        settings=as_stored(sections.settings),
        created_at=pipe.created_at,
        updated_at=pipe.status.updated_at or pipe.created_at,
    )


def shown_destination(pipe: Pipe, stored: ReadOnlyDocument) -> Document:
    if pipe.kind is SourceKind.POSTGRES:
        return {"database": pipe.destination.database}
    return {**stored, **({} if pipe.destination.managed else {"tableDefinition": None})}


def state_of(pipe: Pipe) -> str:
    phase = expected_phase(pipe)
    return DATABASE_STATES.get(phase, phase) if pipe.kind is SourceKind.POSTGRES else phase


def expected_phase(pipe: Pipe) -> PipePhase:
    """Clients poll right after a command, so a phase from before it must not look like its end."""
    phase = pipe.status.phase
    if pipe.deleting or phase is PipePhase.DELETING:
        return PipePhase.STOPPING
    if pipe.is_current or phase is PipePhase.COMPLETED:
        return phase
    if pipe.stop_wanted:
        return phase if phase is PipePhase.STOPPED else PipePhase.STOPPING
    return PipePhase.PROVISIONING if phase in AT_REST else phase


def progress_document(pipe: Pipe) -> answers.PipeProgress:
    status, is_valid = pipe.status, pipe.is_current or pipe.deleting
    return answers.PipeProgress.from_record(
        status.figures,
        reason=status.reason or None if is_valid else None,
        message=status.message or None if is_valid else None,
        bad_files=[answers.BadFile.from_record(each) for each in status.bad_files] or None,
        overwritten_files=status.overwritten_files or None,
        measured_at=status.measured_at,
        deleting=pipe.deleting or None,
    )
