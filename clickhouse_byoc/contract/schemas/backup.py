"""The schema of Backup and the backup sections of Warehouse."""

from clickhouse_byoc.contract.backup import Backup, BackupPhase, BackupPlan, RequestedType, Trigger
from clickhouse_byoc.contract.limits import (
    DEFAULT_PERIOD_HOURS,
    DEFAULT_RETENTION_HOURS,
    PERIOD_HOURS,
    RETENTION_HOURS,
)
from clickhouse_byoc.contract.schemas.parts import (
    Schema,
    choice,
    immutable_rule,
    integer,
    moment,
    record,
    rule,
    switch,
    text,
    values_of,
)

BUCKET_PATTERN = r"^[a-z0-9][a-z0-9._-]{1,61}[a-z0-9]$"
ROLE_PATTERN = r"^arn:aws[a-z-]*:iam::[0-9]{12}:role/(.+/)?ClickHouseAccessRole-[^/]+$"
OBJECT_PATTERN = "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
PREFIX_PATTERN = r"^([A-Za-z0-9!_.()-]+/)*[A-Za-z0-9!_.()-]+/?$"
MAX_TABLES = 1000


def rights(of: str) -> dict[str, Schema]:
    """Credentials for a bucket. A Secret is referenced by name, never copied."""
    return {
        "region": text(f"Region of {of}; defaults to the deployment's region.", maxLength=32),
        "roleArn": text(
            f"Role to assume for {of}; defaults to the identity of the servers.",
            pattern=ROLE_PATTERN,
            maxLength=2048,
        ),
        "roleSessionName": text("Session name to use with that role.", maxLength=64),
        "credentialsSecret": text(
            f"Secret with access_key_id and secret_access_key for {of}.",
            pattern=OBJECT_PATTERN,
            maxLength=253,
        ),
    }


ONE_IDENTITY = rule(
    "!(has(self.roleArn) && has(self.credentialsSecret))",
    "give roleArn or credentialsSecret, not both",
)

PLAN = record(
    "Scheduled backups of the warehouse, written by its primary.",
    {
        "enabled": switch("Enables scheduled backups.", default=BackupPlan.enabled),
        "periodHours": integer(
            "Hours between backups. With startTime, 48 means every other day.",
            enum=list(PERIOD_HOURS),
            default=DEFAULT_PERIOD_HOURS,
        ),
        "retentionHours": integer(
            "How far back one can restore, in whole days. The newest good backup is always kept.",
            minimum=RETENTION_HOURS[0],
            maximum=RETENTION_HOURS[-1],
            multipleOf=24,
            default=DEFAULT_RETENTION_HOURS,
        ),
        "startTime": text(
            "Start hour in UTC, as HH:00. Takes precedence over periodHours.",
            pattern="^([01][0-9]|2[0-3]):00$",
        ),
        "bucket": record(
            "Your own bucket; defaults to the deployment's backup bucket.",
            {
                "name": text("Name of the bucket.", pattern=BUCKET_PATTERN, maxLength=63),
                "path": text(
                    "Folder in the bucket for the backups of this warehouse.",
                    pattern=PREFIX_PATTERN,
                    maxLength=512,
                ),
                **rights("the bucket"),
            },
            required=["name"],
            rules=[ONE_IDENTITY],
        ),
    },
    default={},
)

RESTORE_FROM = record(
    "Restore a backup into this new warehouse. Services can be added right away.",
    {
        "backup": text("Name of a Backup.", pattern=OBJECT_PATTERN, maxLength=253),
        "warehouse": text(
            "Warehouse whose newest good backup is restored.", pattern=OBJECT_PATTERN, maxLength=63
        ),
        "at": moment(
            "Only with warehouse: restore the newest good backup that started at or before this"
            " time."
        ),
        "drill": switch("Only tests the backup: the restored objects cannot be activated."),
        "location": record(
            "A backup from another cluster, which has no Backup object here.",
            {
                "bucket": text("Name of the bucket.", pattern=BUCKET_PATTERN, maxLength=63),
                "prefix": text(
                    "Folder of the warehouse's backups: status.place.prefix of the Backup.",
                    pattern=PREFIX_PATTERN,
                    maxLength=512,
                ),
                "path": text(
                    "Path of the backup in that folder: status.path of the Backup.",
                    pattern=PREFIX_PATTERN,
                    maxLength=512,
                ),
                **rights("the bucket"),
            },
            required=["bucket", "prefix", "path"],
            rules=[ONE_IDENTITY],
        ),
    },
    rules=[
        rule(
            "[has(self.backup), has(self.warehouse), has(self.location)].filter(x, x).size() == 1",
            "set exactly one of restoreFrom.backup, restoreFrom.warehouse and restoreFrom.location",
        ),
        rule(
            "!has(self.at) || has(self.warehouse)", "restoreFrom.at requires restoreFrom.warehouse"
        ),
        immutable_rule("restoreFrom"),
    ],
)


def database_list(description: str) -> Schema:
    return {"type": "array", "description": description, "items": text("Database name.")}


def details_list(description: str) -> Schema:
    return {"type": "array", "description": description, "items": text("Name and details.")}


PLACE = record(
    "Where the backups are stored.",
    {
        "bucket": text("Name of the bucket."),
        "prefix": text("Folder of the warehouse's backups."),
        **rights("the bucket"),
    },
)

TABLE = record(
    "Contents of one table.",
    {
        "database": text("Database name."),
        "table": text("Table name."),
        "parts": integer("Number of data parts."),
        "rows": integer("Number of rows.", format="int64"),
        "bytes": integer("Compressed size in bytes.", format="int64"),
        "checksum": text("Combined hash of the parts; equal if the data is equal."),
    },
)

RESTORE_STATUS = record(
    "Progress of the restore into this warehouse.",
    {
        "phase": choice("Current phase.", ["Pending", "Chosen", "Restoring", "Done", "Failed"]),
        "reason": text("Reason for the phase."),
        "message": text("Human-readable details."),
        "backup": text("Name of the Backup being restored."),
        "place": PLACE,
        "path": text("Path of the backup in the folder given by place.prefix."),
        "databases": database_list("Databases to restore."),
        "localDatabases": database_list("Databases that exist only on the restoring replica."),
        "id": text("ID of the operation on the replica."),
        "step": text("Current step."),
        "attempt": integer("Number of attempts at the current step."),
        "retryAt": moment("Time of the next attempt."),
        "firstError": text("First error of the current step."),
        "sent": switch("Whether the statement of the current step has been sent."),
        "replica": text("Replica that runs the restore; the others fetch the data from it."),
        "startedAt": moment("Start time."),
        "finishedAt": moment("End time."),
        "tables": integer("Number of tables compared with the statistics in the backup."),
        "differing": {
            "type": "array",
            "description": "Tables that differ from the statistics in the backup.",
            "items": text("Database and table, with both sets of figures."),
        },
        "notRestored": details_list("What the original had and the new warehouse lacks."),
        "rewritten": integer(
            "Number of objects created with another definition than in the backup."
        ),
        "inactive": details_list("The first 100 objects that wait for `byoc backup activate`."),
        "inactiveCount": integer("Number of objects that wait for it."),
        "activationSeen": text("The last request for activation that was answered."),
        "activationError": text("Why that request failed."),
    },
)

STATUS = record(
    "Observed state of this backup.",
    {
        "phase": choice("Current phase.", [phase.value for phase in BackupPhase]),
        "reason": text("Reason for the phase.", maxLength=128),
        "message": text("Human-readable details.", maxLength=2048),
        "observedGeneration": integer(
            "Generation of the spec that this status describes.", minimum=0
        ),
        "attempt": integer("Number of attempts so far."),
        "id": text("ID of the operation in system.backups on the replica."),
        "replica": text("Replica that writes the backup."),
        "sent": switch("Whether the BACKUP statement has been sent."),
        "place": PLACE,
        "location": text("Human-readable location."),
        "path": text("Path of the backup in the folder given by place.prefix."),
        "type": choice("Whether the backup is full or incremental.", ["full", "incremental"]),
        "base": text("Name of the Backup that this one builds on."),
        "chain": integer("Number of backups that a restore reads."),
        "startedAt": moment("Start time of the last attempt."),
        "silentSince": moment("Time since which the replica has not responded."),
        "finishedAt": moment("End time."),
        "retryAt": moment("Time of the next attempt."),
        "expiresAt": moment("Time after which the backup may be deleted."),
        "durationSeconds": integer("Duration in seconds."),
        "databases": database_list("Databases in the backup."),
        "localDatabases": database_list(
            "Databases in the backup that existed only on its replica."
        ),
        "missingDatabases": database_list(
            "Databases, rows and changes that queries saw, but that are not in the backup."
        ),
        "notIncluded": details_list("What no backup contains, such as detached parts."),
        "filesWritten": integer("Number of files written to the bucket so far.", format="int64"),
        "files": integer(
            "Number of files in the backup, including those of its base backups.", format="int64"
        ),
        "sizeBytes": integer("Bytes that the backup added to the bucket.", format="int64"),
        "totalBytes": integer(
            "Bytes that a restore reads, including those of its base backups.", format="int64"
        ),
        "rows": integer("Total rows of the tables listed in tables.", format="int64"),
        "tables": {
            "type": "array",
            "description": "Statistics of the tables, used to verify a restore.",
            "items": TABLE,
            "maxItems": MAX_TABLES,
        },
        "tablesOmitted": integer("Number of tables without statistics."),
        "counted": switch("Whether rows were counted, so that a restore can be compared."),
    },
)

ROOT: Schema = record(
    "One backup of a warehouse. Its files go when it expires, or with `byoc backup delete`.",
    {
        "apiVersion": {"type": "string"},
        "kind": {"type": "string"},
        "metadata": {"type": "object"},
        "spec": record(
            "What to back up.",
            {
                "warehouse": text(
                    "Warehouse to back up; its primary writes the backup.",
                    pattern=OBJECT_PATTERN,
                    maxLength=63,
                ),
                "type": choice(
                    "Full, or incremental where possible.",
                    values_of(RequestedType),
                    default=Backup.requested_type.value,
                ),
                "retentionHours": integer(
                    "Hours to keep this backup; defaults to the retention of the warehouse.",
                    minimum=1,
                    maximum=87600,
                ),
                "trigger": choice(
                    "What requested the backup.", values_of(Trigger), default=Backup.trigger.value
                ),
                "scheduledFor": moment("Scheduled time of the backup."),
            },
            required=["warehouse"],
            rules=[
                rule(
                    "self.trigger != 'schedule' || has(self.scheduledFor)",
                    "a scheduled backup requires scheduledFor",
                ),
                immutable_rule("spec"),
            ],
        ),
        "status": STATUS,
    },
    required=["spec"],
)
