"""Convert the documents of pipes to the model."""

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.metadata import metadata_fields
from clickhouse_byoc.contract.pipes.model import (
    Pipe,
    PipeSpec,
)
from clickhouse_byoc.contract.pipes.status import PipeStatus
from clickhouse_byoc.contract.schemas.records import read, read_fields
from clickhouse_byoc.contract.unreadable import parser


@parser
def pipe_from(document: ReadOnlyDocument) -> Pipe:
    status = read(PipeStatus, document.get("status"))
    spec = {"strict": status.is_strict_by_default, **document["spec"]}
    return Pipe(**metadata_fields(document), **read_fields(PipeSpec, spec), status=status)


def service_name_of(document: ReadOnlyDocument) -> str:
    """Returns the service that a Pipe names; empty if it names none."""
    return str((document.get("spec") or {}).get("service", ""))
