"""What a client needs to know to reach a Service.

This avoids the typed model, whose import would add a third to the time of `byoc sql`.
"""

from dataclasses import dataclass
from typing import Annotated

from clickhouse_byoc.contract.documents import UNKNOWN, ReadOnlyDocument
from clickhouse_byoc.contract.schemas.fields import Field
from clickhouse_byoc.contract.unreadable import parser


@dataclass(frozen=True, kw_only=True)
class EndpointStatus:
    name: Annotated[str, Field("Protocol.")]
    host: Annotated[str, Field("Host name inside the cluster.")]
    port: Annotated[int, Field("Port.")]

    def __str__(self) -> str:
        return f"{self.name} {self.host}:{self.port}"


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
    meta, spec, status = document["metadata"], document["spec"], document.get("status") or {}
    return ServingState(
        name=meta["name"],
        namespace=meta["namespace"],
        warehouse=spec["warehouse"],
        desired=spec.get("desired", UNKNOWN),
        phase="Deleting" if "deletionTimestamp" in meta else status.get("phase", UNKNOWN),
        ready_replicas=status.get("readyReplicas"),
        endpoints=tuple(
            EndpointStatus(name=each["name"], host=each["host"], port=each["port"])
            for each in status.get("endpoints") or ()
        ),
    )
