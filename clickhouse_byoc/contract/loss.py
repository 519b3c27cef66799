"""The record of lost parts in the status of a Warehouse, and the requests about it."""

import hashlib
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.contract.schemas.fields import Field, stored
from clickhouse_byoc.contract.schemas.records import read
from clickhouse_byoc.contract.timestamps import format_optional_timestamp

ACKNOWLEDGE_LOSS = f"{GROUP}/acknowledge-loss"
"""Warehouse annotation: the ID of the loss that a user has seen. It does not cover a larger one."""
RESTORE_PARTS = f"{GROUP}/restore-parts"
"""Warehouse annotation: each new value is one request to attach the broken copies of lost parts."""
MAX_PARTS = 5000
"""Further parts are counted, but not named. A Kubernetes object holds about 1.5 MB."""
MAX_NOTES = 10


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class LostPart:
    name: Annotated[str, Field("Name of the part, which begins with the ID of its partition.")]
    replica: Annotated[str, Field("Replica whose broken copy is or was attached.")] = ""
    """The replica is recorded before its copy is attached, so that no other copy ever is."""
    restored: Annotated[bool, Field("Whether the table has its rows again.")] = False


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class TableLoss:
    uuid: Annotated[str, Field("UUID of the table.")]
    name: Annotated[str, Field("Its database and name.")]
    counted: Annotated[int, Field("Last value of lost_part_count in system.replicas.")] = 0
    lost: Annotated[int, Field("Number of lost parts that nobody has acknowledged.")] = 0
    parts: Annotated[
        tuple[LostPart, ...], Field("Those of them whose names are known.", items="One part.")
    ] = ()
    awaited: Annotated[
        tuple[str, ...], Field("Parts that a replica has set aside, and still lacks.")
    ] = ()
    accepted: Annotated[int, Field("Number of parts whose loss is accepted in advance.")] = 0
    acknowledged: Annotated[tuple[str, ...], Field("Parts of the last acknowledgement.")] = ()
    """The servers' logs still name them."""
    dropped: Annotated[bool, Field("Whether every running replica has lost the table.")] = False
    """Its parts are not known, and count as one."""

    @property
    def lacks_rows(self) -> bool:
        return (
            self.dropped
            or bool(self.awaited)
            or self.lost > sum(part.restored for part in self.parts)
        )

    @property
    def is_released(self) -> bool:
        """A user has allowed ClickHouse to give up all awaited parts."""
        return bool(self.accepted and self.awaited) and set(self.awaited) <= set(self.acknowledged)


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class Loss:
    tables: Annotated[
        tuple[TableLoss, ...], Field("Tables that have ever lost parts.", items="One table.")
    ] = ()
    since: Annotated[datetime | None, Field("Time at which the open loss was noticed.")] = None
    holders: Annotated[tuple[str, ...], Field("Replicas that stay for their broken parts.")] = ()
    acknowledged_at: Annotated[datetime | None, Field("Time of the last acknowledgement.")] = None
    logs_since: Annotated[
        datetime | None, Field("Time of the one before. Earlier entries of the logs are ignored.")
    ] = None
    restore_seen: Annotated[str, Field("Last request to restore parts that was handled.")] = ""
    restore_notes: Annotated[tuple[str, ...], Field("Why it left parts out.")] = ()

    @property
    def open_tables(self) -> list[TableLoss]:
        return [table for table in self.tables if table.lost or table.awaited]

    @property
    def id(self) -> str:
        """The ID is empty if there is nothing to acknowledge."""
        counts = sorted((table.uuid, table.lost) for table in self.tables if table.lost)
        awaited = sorted((t.uuid, t.awaited) for t in self.open_tables if not t.is_released)
        since, acknowledged = map(format_optional_timestamp, (self.since, self.acknowledged_at))
        text = f"{since} {acknowledged} {counts} {awaited}"
        return hashlib.sha256(text.encode()).hexdigest()[:12] if counts or awaited else ""


def loss_from(status: ReadOnlyDocument) -> Loss:
    return read(Loss, status.get("loss"))
