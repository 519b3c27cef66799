"""What a client needs to know to reach a Service, even one whose spec this release cannot read."""

from dataclasses import dataclass

from clickhouse_byoc.contract.documents import UNKNOWN, ReadOnlyDocument
from clickhouse_byoc.contract.service_status import EndpointStatus, service_status_of
from clickhouse_byoc.contract.unreadable import parser


@dataclass(frozen=True, kw_only=True)
class ServingState:
    name: str
    namespace: str
    warehouse: str
    desired: str
    phase: str
    ready_replicas: int | None
    endpoints: tuple[EndpointStatus, ...]


@parser
def serving_state(document: ReadOnlyDocument) -> ServingState:
    meta, spec, status = document["metadata"], document["spec"], service_status_of(document)
    return ServingState(
        name=meta["name"],
        namespace=meta["namespace"],
        warehouse=spec["warehouse"],
        desired=spec.get("desired", UNKNOWN),
        phase="Deleting" if "deletionTimestamp" in meta else status.phase or UNKNOWN,
        ready_replicas=status.ready_replicas,
        endpoints=status.endpoints,
    )
