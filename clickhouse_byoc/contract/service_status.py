"""The status of the custom resource Service. Phases and states are plain strings here, because a
newer release may have written them."""

from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.conditions import ObjectStatus
from clickhouse_byoc.contract.documents import UNKNOWN, ReadOnlyDocument
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.model import Requests
from clickhouse_byoc.contract.recommendation import SizeRecommendation
from clickhouse_byoc.contract.routing import Placement
from clickhouse_byoc.contract.scaling_state import Memory
from clickhouse_byoc.contract.schemas.fields import PRECISE_TIME, Field, list_map, stored
from clickhouse_byoc.contract.schemas.parts import record, values_of
from clickhouse_byoc.contract.schemas.records import read
from clickhouse_byoc.contract.serving_state import EndpointStatus

BACKED_UP = "BackedUp"
"""A condition that is false while the deletion of a primary waits for its last backup."""
BACKUP_CALL = "backup-"
"""Prefix of wake requests made for a backup."""


class Phase(StrEnum):
    PENDING = "Pending"
    CREATING = "Creating"
    RUNNING = "Running"
    SCALING = "Scaling"
    DEGRADED = "Degraded"
    QUIESCING = "Quiescing"
    IDLE = "Idle"
    WAKING = "Waking"
    STOPPING = "Stopping"
    STOPPED = "Stopped"
    DELETING = "Deleting"


class State(StrEnum):
    QUEUED = "Queued"
    MAKE = "Make"
    SCHEDULE = "Schedule"
    START = "Start"
    SYNC = "Sync"
    WARM = "Warm"
    ADMIT = "Admit"
    DRAIN = "Drain"
    SYNC_OUT = "SyncOut"
    REMOVE = "Remove"
    DONE = "Done"
    ABORT = "Abort"
    FAILED = "Failed"


@dataclass(frozen=True, kw_only=True)
class CopyStatus:
    bytes: Annotated[
        int, Field("Bytes that it has, with those of running fetches.", format="int64")
    ] = 0
    total_bytes: Annotated[int, Field("Bytes that a serving replica has.", format="int64")] = 0
    tables: Annotated[int, Field("Tables that it has created.")] = 0
    total_tables: Annotated[int, Field("Tables that a serving replica has.")] = 0
    bytes_per_second: Annotated[
        int, Field("Rate over about the last ten minutes.", format="int64")
    ] = 0
    remaining_seconds: Annotated[
        int | None, Field("Estimated time until it has the data; absent if unknown.")
    ] = None
    stopped_seconds: Annotated[int, Field("Time for which the copy has not moved.")] = 0


@dataclass(frozen=True, kw_only=True)
class ReplicaStatus:
    rid: Annotated[str, Field("ID of the replica; never reused.")]
    size: Annotated[str, Field("Size, such as 2u (2 CPU, 8 GiB).")] = UNKNOWN
    phase: Annotated[str, Field("Current phase.")] = UNKNOWN
    serving: Annotated[bool, Field("Whether clients can reach the replica.")] = False
    pod: Annotated[str, Field("Name of the pod.")] = ""
    address: Annotated[str, Field("IP address of the pod.")] = ""
    reason: Annotated[str, Field("Reason for the phase.", cut=1000, maxLength=1024)] = ""
    copy: Annotated[
        CopyStatus | None, Field("Progress of a replica that copies data before it serves.")
    ] = None

    @property
    def units(self) -> int | None:
        units = self.size.partition("u")[0]
        return int(units) if units.isdecimal() else None

    @property
    def memory_gib(self) -> int | None:
        return self.units and self.units * UNIT_GIB


@dataclass(frozen=True, kw_only=True)
class SeedStatus:
    rid: Annotated[str, Field("ID of the new replica.")]
    source: Annotated[str, Field("ID of its source.")] = ""


@stored(sections={"target": record("Target of the operation.", {})})
@dataclass(frozen=True, kw_only=True)
class OperationStatus:
    id: Annotated[str, Field("ID of the operation.")] = ""
    state: Annotated[
        str,
        Field(
            "Current stage. New replicas serve before old ones are removed.", enum=values_of(State)
        ),
    ] = UNKNOWN
    target_replicas: Annotated[int, Field("Number of replicas.", key="target.replicas")] = 0
    target_gib: Annotated[int, Field("Memory of one replica.", key="target.memoryGib")] = 0
    target_hash: Annotated[
        str, Field("Hash of everything that defines a replica.", key="target.specHash")
    ] = ""
    since: Annotated[datetime | None, Field("Start time of the current state.")] = None
    started: Annotated[datetime | None, Field("Start time of the operation.")] = None
    finished: Annotated[datetime | None, Field("End time of the operation.")] = None
    reason: Annotated[str, Field("Reason for the state.")] = ""
    message: Annotated[str, Field("Human-readable details.", cut=2000, maxLength=2048)] = ""
    renews: Annotated[
        bool,
        Field(
            "Whether it replaces replicas that only a new release has outdated.", omit_default=True
        ),
    ] = False
    failures: Annotated[int, Field("Consecutive failures for this target.", minimum=0)] = 0
    costly_failures: Annotated[
        int,
        Field(
            "Those of them that threw away a copy. After three there is no further attempt.",
            minimum=0,
            omit_default=True,
        ),
    ] = 0
    seed_failure: Annotated[
        str,
        Field(
            "Why the replicas that it still creates copy.",
            cut=2000,
            maxLength=2048,
            omit_default=True,
        ),
    ] = ""
    retry_at: Annotated[datetime | None, Field("Time of the next attempt after a failure.")] = None


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class IdleMemory:
    sleep: Annotated[
        str,
        Field(
            "ID of the current sleep, set from the moment the service starts going to sleep;"
            " absent while it is awake."
        ),
    ] = ""
    wake_seen: Annotated[str, Field("Last wake request that was handled.", maxLength=253)] = ""
    sleep_seen: Annotated[str, Field("Last sleep request that was seen.", maxLength=253)] = ""
    # These times have milliseconds, because they are compared with the end of queries.
    asked_to_sleep_at: Annotated[
        datetime | None, Field("Time at which the sleep request was seen.", convert=PRECISE_TIME)
    ] = None
    called_at: Annotated[
        datetime | None,
        Field("Time at which the last wake request was handled.", convert=PRECISE_TIME),
    ] = None
    unchanged_since: Annotated[
        datetime | None,
        Field(
            "Time after which the data did not change until the service went to sleep.",
            convert=PRECISE_TIME,
        ),
    ] = None

    def called(self, requests: Requests) -> bool:
        """Checks for a wake request that has not been handled yet."""
        return requests.wake not in ("", self.wake_seen)

    @property
    def woken_for_backup(self) -> bool:
        return self.wake_seen.startswith(BACKUP_CALL)


@dataclass(frozen=True, kw_only=True)
class WriteFailureStatus:
    reason: Annotated[str, Field("Kind of the cause.", maxLength=128)]
    message: Annotated[str, Field("The cause and the next command.", maxLength=2048)]


@dataclass(frozen=True, kw_only=True)
class ServiceReport(ObjectStatus):
    """The fields that each pass over the service writes."""

    phase: Annotated[str, Field("Current phase.", enum=values_of(Phase))] = ""
    wanted_replicas: Annotated[int, Field("Target number of replicas.")] = 0
    ready_replicas: Annotated[
        int | None, Field("Number of replicas that serve clients and respond.")
    ] = None
    size: Annotated[str, Field("Size of one replica, such as 2 CPU, 8 GiB.")] = ""
    memory_gib: Annotated[int, Field("Memory of one replica.")] = 0
    image: Annotated[str, Field("Image that the replicas run.")] = ""
    version: Annotated[str, Field("Version reported by the replicas.", omit_default=True)] = ""
    insert_quorum: Annotated[
        int | None,
        Field(
            "Replicas that must have the rows of an insert; 0 without a quorum. It is absent while"
            " a service of an earlier release waits for the maintenance window."
        ),
    ] = None
    insert_warning: Annotated[
        str, Field("What the service gives up with too few replicas.", omit_default=True)
    ] = ""
    server_config_id: Annotated[
        str,
        Field(
            "Digest of the two serverConfig fields that this status describes.", omit_default=True
        ),
    ] = ""
    replicas: Annotated[
        tuple[ReplicaStatus, ...],
        Field("Existing replicas.", items="One replica.", **list_map("rid", 100)),
    ] = ()
    seeds: Annotated[
        tuple[SeedStatus, ...],
        Field(
            "Open seeds. No object of the warehouse is collected while there is one.",
            items="One seed.",
            omit_default=True,
            **list_map("rid", 100),
        ),
    ] = ()
    op: Annotated[OperationStatus | None, Field("The operation in progress, or the last one.")] = (
        None
    )
    endpoints: Annotated[
        tuple[EndpointStatus, ...],
        Field("Endpoints for clients.", items="One endpoint.", **list_map("name", 8)),
    ] = ()
    idle: Annotated[IdleMemory, Field("State kept for sleeping and waking.")] = IdleMemory()
    activator_port: Annotated[
        int | None, Field("Port of the activator for clients without TLS.", key="idle.port")
    ] = None
    last_start_seconds: Annotated[
        int | None, Field("Duration of the last wake-up in seconds, until all replicas served.")
    ] = None


@dataclass(frozen=True, kw_only=True)
class ServiceStatus(ServiceReport):
    """The autoscaler, the health checks and the moves of clients own the further fields."""

    placement: Annotated[Placement | None, Field("Which replicas get the clients.")] = None
    idle_replicas: Annotated[
        tuple[str, ...], Field("Replicas that the routing leaves idle under load.", maxItems=100)
    ] = ()
    recommendation: Annotated[
        SizeRecommendation | None, Field("Autoscaling recommendation and its reason.")
    ] = None
    scaling: Annotated[Memory, Field("State kept by autoscaling and the schedule.")] = Memory()
    write_failure: Annotated[
        WriteFailureStatus | None, Field("Why inserts cannot be stored; absent while they can.")
    ] = None
    table_problems: Annotated[
        tuple[str, ...], Field("What the comparison of replicas, Keeper and parts has found.")
    ] = ()
    restrictions: Annotated[
        tuple[str, ...], Field("Quotas, profiles and row policies that still bind the controller.")
    ] = ()
    reattaching: Annotated[
        str, Field("REPLICA/DATABASE that the controller has detached, and will attach again.")
    ] = ""


def service_status_of(document: ReadOnlyDocument) -> ServiceStatus:
    """Never fails: a value of a newer release reads as the default."""
    return read(ServiceStatus, document.get("status"), lenient=True)
