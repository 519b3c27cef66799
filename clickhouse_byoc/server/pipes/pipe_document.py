"""A pipe as the API shows it."""

from __future__ import annotations

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.pipes.sections import sections_of
from clickhouse_byoc.contract.pipes.sources import KafkaSource, SourceKind
from clickhouse_byoc.contract.pipes.status import PipePhase
from clickhouse_byoc.contract.schemas.records import write
from clickhouse_byoc.server.pipes.sources import api_source

DEFAULT_SCALING = {"replicas": 1, "replicaCpuMillicores": 125, "replicaMemoryGb": 0.5}
"""The smallest size of ClickPipes."""
DATABASE_STATES = {
    PipePhase.PROVISIONING: "Setup",
    PipePhase.STOPPING: "Pausing",
    PipePhase.STOPPED: "Paused",
}
AT_REST = (PipePhase.STOPPING, PipePhase.STOPPED, PipePhase.FAILED)


def pipe_document(document: ReadOnlyDocument, service_id: str) -> Document:
    pipe, sections = pipe_from(document), sections_of(document)
    source = api_source(sections)
    if isinstance(pipe.source, KafkaSource):
        source["kafka"] = source["kafka"] | {"consumerGroup": pipe.source.group_of(pipe.uid)}
    return {
        "id": pipe.uid,
        "serviceId": service_id,
        "name": pipe.shown_name,
        "objectName": pipe.name,  # not in the cloud's API: for commands
        "state": state_of(pipe),
        "progress": progress_document(pipe),
        "scaling": DEFAULT_SCALING | sections.scaling,
        "source": source,
        "destination": shown_destination(pipe, sections.destination),
        "fieldMappings": sections.field_mappings,
        "settings": sections.settings,
        "createdAt": pipe.created_at,
        "updatedAt": pipe.status.updated_at or pipe.created_at,
    }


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


def progress_document(pipe: Pipe) -> Document:
    """Returns fields that the cloud's API does not have."""
    status = pipe.status
    said = {"reason": status.reason or None, "message": status.message or None}
    return {
        **(said if pipe.is_current or pipe.deleting else {}),
        **write(status.figures),
        "badFiles": [{"path": each.path, "error": each.error} for each in status.bad_files] or None,
        "deleting": pipe.deleting or None,
    }
