"""One step towards the wanted replicas, and the operation that it belongs to."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum

from clickhouse_byoc.contract.service_status import State


@dataclass(frozen=True, kw_only=True)
class WantedReplicas:
    replicas: int
    spec_hash: str
    units: int = 2
    request: str = ""
    """Identifies the part of the definition that users choose."""
    problem: str = ""
    """Why no such replica can be created."""
    has_cache: bool = False


class Action(StrEnum):
    WAIT = "Wait"
    MAKE = "Make"
    START = "Start"
    PACK_SEED = "PackSeed"
    REGISTER_SEED = "RegisterSeed"
    VERIFY_SEED = "VerifySeed"
    JOIN = "Join"
    NOTE_PROGRESS = "NoteProgress"
    WARM_CACHE = "WarmCache"
    SERVE = "Serve"
    ABORT = "Abort"
    UNSERVE = "Unserve"
    BEGIN_REVIEW = "BeginReview"
    END_REVIEW = "EndReview"
    WITHDRAW = "Withdraw"
    REBUILD = "Rebuild"
    BEGIN_REPAIR = "BeginRepair"
    END_REPAIR = "EndRepair"
    DISCARD = "Discard"
    SEND_BACK = "SendBack"
    DRAIN = "Drain"
    UNDRAIN = "Undrain"
    CONDEMN = "Condemn"
    NOTE_DATABASES = "NoteDatabases"
    SHARE_DATABASES = "ShareDatabases"
    RECORD_DATABASE_CHANGES = "RecordDatabaseChanges"
    DROP_DATABASES = "DropDatabases"
    RENAME_DATABASES = "RenameDatabases"
    DROP_BROKEN_TABLES = "DropBrokenTables"
    CARRY_DATABASES = "CarryDatabases"
    CARRY_LOGS = "CarryLogs"
    LEAVE = "Leave"
    BACK_UP = "BackUp"
    STOP = "Stop"
    QUIESCE = "Quiesce"
    RESUME = "Resume"
    DELETE = "Delete"
    ENSURE_OBJECTS = "EnsureObjects"
    ENSURE_KEYS = "EnsureKeys"
    ENSURE_PASSWORDS = "EnsurePasswords"
    ADD_FINALIZER = "AddFinalizer"
    DROP_FINALIZER = "DropFinalizer"
    RECORD_MEMBERS = "RecordMembers"
    DELETE_VOLUME = "DeleteVolume"


class Reason(StrEnum):
    STEADY = "Steady"
    REPLICAS_MISSING = "ReplicasMissing"
    TOO_MANY_REPLICAS = "TooManyReplicas"
    DETACHED_DATA = "DetachedData"
    INVALID_CONFIG = "InvalidServerConfig"
    BACKING_OFF = "BackingOff"
    WAITING_FOR_NODE = "WaitingForNode"
    STARTING = "Starting"
    IMAGE_PULL = "ImagePull"
    CRASHING = "Crashing"
    SEEDING = "Seeding"
    SEED_DISCARDED = "SeedDiscarded"
    VOLUME_LOST = "VolumeLost"
    NOT_JOINED = "NotJoined"
    SYNCING = "Syncing"
    KEEPER_LOST = "KeeperLost"
    KEEPER_DATA_LOST = "KeeperDataLost"
    WARMING = "Warming"
    SYNCED = "Synced"
    SOAKING = "Soaking"
    MOVING_CLIENTS = "MovingClients"
    SOAK_FAILED = "SoakFailed"
    READMITTED = "Readmitted"
    BEST_AVAILABLE = "BestAvailable"
    UNFIT = "Unfit"
    UNDER_REVIEW = "UnderReview"
    NO_SOURCE = "NoSource"
    OBJECTS_DELETED = "ObjectsDeleted"
    CANNOT_START = "CannotStart"
    TABLE_NOT_LOADED = "TableNotLoaded"
    REPAIRED = "Repaired"
    DISCARD_WANTED = "DiscardWanted"
    WAS_STOPPED = "WasStopped"
    REPLACED = "Replaced"
    SURPLUS = "Surplus"
    NO_LONGER_WANTED = "NoLongerWanted"
    WANTED_AGAIN = "WantedAgain"
    CAPACITY_LOST = "CapacityLost"
    QUERIES_RUNNING = "QueriesRunning"
    BACKUP_RUNNING = "BackupRunning"
    CONNECTIONS_LEFT = "ConnectionsLeft"
    CONNECTIONS_CLOSED = "ConnectionsClosed"
    PARTS_NOT_PROVEN = "PartsNotProven"
    DATABASES_CHANGED = "DatabasesChanged"
    DATABASE_LOCAL = "DatabaseOnOneReplica"
    DATABASE_DROPPED = "DatabaseDropped"
    DATABASE_RENAMED = "DatabaseRenamed"
    BROKEN_TABLES = "BrokenTables"
    DATABASES_LEFT = "DatabasesLeft"
    LOGS_LEFT = "LogsLeft"
    PARTS_HELD_BY_SURVIVORS = "PartsHeldBySurvivors"
    LEAVING = "Leaving"
    STOPPING = "Stopping"
    POD_ENDING = "PodEnding"
    GONE = "Gone"
    NO_CAPACITY = "NoCapacity"
    NOT_READY = "NotReady"
    TOO_SMALL = "TooSmall"
    SYNC_STUCK = "SyncStuck"
    OBJECTS_DIFFER = "ObjectsDiffer"
    NOT_GUARDED = "NotGuarded"
    PASSWORDS_CHANGED = "PasswordsChanged"
    CREDENTIALS_RESTORED = "CredentialsRestored"
    CREDENTIALS_LOST = "CredentialsLost"
    KEEPER_NOT_READY = "KeeperNotReady"
    KEEPER_FOUNDED = "KeeperFounded"
    KEEPER_NOT_SYNCED = "KeeperNotSynced"
    MEMBER_MADE = "MemberMade"
    MEMBER_STARTING = "MemberStarting"
    MEMBER_JOINS = "MemberJoins"
    MEMBER_CATCHING_UP = "MemberCatchingUp"
    MEMBER_JOINED = "MemberJoined"
    MEMBER_GIVEN_UP = "MemberGivenUp"
    MEMBER_LOST = "MemberLost"
    MEMBER_LEAVES = "MemberLeaves"
    MEMBER_LEFT = "MemberLeft"
    MEMBER_ENDING = "MemberEnding"
    MEMBER_GONE = "MemberGone"
    WAREHOUSE_NOT_READY = "WarehouseNotReady"
    NO_TDE_KEY = "NoTdeKey"
    NO_IDENTITY = "NoFreeIdentity"
    NO_ENGINE = "NoEngine"
    VERSION_TOO_OLD = "VersionTooOld"
    DATA_KEYS_DIFFER = "DataKeysDiffer"
    DATA_KEYS_MISSING = "DataKeysMissing"
    TDE_KEY_UNAVAILABLE = "TdeKeyUnavailable"
    STOP_WANTED = "StopWanted"
    STOPPED = "Stopped"
    QUIET = "Quiet"
    QUIESCING = "Quiescing"
    IDLE = "Idle"
    CALLED_BACK = "CalledBack"
    PRIMARY_ASLEEP = "PrimaryAsleep"
    DELETE_WANTED = "DeleteWanted"
    LAST_BACKUP = "LastBackup"
    LAST_BACKUP_FAILED = "LastBackupFailed"
    SECONDARIES_EXIST = "SecondariesExist"
    SERVICES_EXIST = "ServicesExist"
    ALL_GONE = "AllGone"


@dataclass(frozen=True, kw_only=True)
class Step:
    action: Action
    reason: Reason
    state: State
    rids: tuple[str, ...] = ()
    count: int = 0
    message: str = ""
    look_again: timedelta = timedelta(seconds=30)
    expected: bool = False
    """The wait is still within its usual time, so it is not worth a warning."""

    @property
    def acts(self) -> bool:
        return self.action is not Action.WAIT


@dataclass(frozen=True, kw_only=True)
class Operation:
    """State of a change, stored in the status of the Service."""

    id: str
    target_hash: str
    target_replicas: int
    state: State
    since: datetime
    started: datetime
    finished: datetime | None = None
    reason: Reason = Reason.STEADY
    message: str = ""
    failures: int = 0
    costly_failures: int = 0
    """Failures that threw away a copy of the data."""
    retry_at: datetime | None = None
    renews: bool = False
    """The operation replaces replicas that only a new release has outdated."""
    seed_failure: str = ""
    """Why a seeded replica was discarded. Further replicas of the operation copy."""

    def aims_at(self, wanted: WantedReplicas) -> bool:
        return (self.target_hash, self.target_replicas) == (wanted.spec_hash, wanted.replicas)
