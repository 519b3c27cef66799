"""A backup is written to the backup bucket, and restored into a second scratch warehouse."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from clickhouse_byoc.contract.credentials import PASSWORD_KEYS
from clickhouse_byoc.operations.backups.backups import Source
from clickhouse_byoc.operations.backups.ending import (
    REFUSAL_REASONS,
    describe_backup,
    describe_restore,
)
from clickhouse_byoc.operations.backups.view import (
    BackupView,
    RestoreView,
    format_bytes,
    restore_view,
)
from clickhouse_byoc.operations.services import state as service_state
from clickhouse_byoc.operations.sql.target import kept_password, replica_target
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.checks.row_policy import (
    create_restricted_user,
    find_policy_fault,
    observe_row_policy,
)
from clickhouse_byoc.operations.verification.checks.storage import (
    GENERATED_ROWS_QUERY,
    ROWS,
    TABLE,
    checksum_of,
)
from clickhouse_byoc.operations.verification.results import REPORT, Status, Verdict, failed, ok
from clickhouse_byoc.operations.verification.scratch import (
    SQL_TIMEOUT_S,
    USER,
    Answer,
    Scratch,
    is_running,
)

BACKUP_BUCKET = "Check the policy of the backup bucket and its KMS key: `byoc drift`."
RESTORE_REMEDY = f"Check that the workload pool has room for two more replicas. {REPORT}"
POLICY_REMEDY = f"After a restore, test your row policies on each replica. {REPORT}"
MIGRATION = (
    f"ALTER TABLE {TABLE} RENAME COLUMN text TO renamed",
    f"OPTIMIZE TABLE {TABLE} FINAL",
    f"ALTER TABLE {TABLE} RENAME COLUMN renamed TO text",
    checksum_of(TABLE),
)


def observe_backup(scratch: Scratch) -> BackupView:
    """Also starts the restore, whose replicas get ready during the next checks."""
    if scratch.restores:
        create_restricted_user(scratch)
    scratch.backups.create(scratch.name, scratch.name, full=True)
    view = scratch.poller.until(
        lambda: scratch.backups.get(scratch.name), has_ended, describe_backup
    )
    if judge_backup(view).status is Status.OK and scratch.restores:
        scratch.backups.drill(Source(backup=view.name), scratch.name, scratch.restored_name)
    return view


def has_ended(view: BackupView) -> bool:
    """The controller would wait minutes before it repeats a failed attempt."""
    is_retried = view.phase == "Pending" and view.attempt > 0 and bool(view.message)
    return (
        view.phase in ("Done", "Failed", "Incomplete")
        or view.reason in REFUSAL_REASONS
        or is_retried
    )


def judge_backup(view: BackupView) -> Verdict:
    if view.phase != "Done":
        return failed(f"The backup is {view.phase}: {view.message or view.reason}", BACKUP_BUCKET)
    if not any((each.table, each.rows) == (TABLE, ROWS) for each in view.tables):
        return failed(f"The backup lacks the {ROWS:,} rows of the table {TABLE}.", REPORT)
    return ok(f"{view.files} files with {format_bytes(view.size_bytes)} are in the backup bucket.")


@dataclass(frozen=True, kw_only=True)
class Restore:
    view: RestoreView
    written: str = ""
    read: tuple[str, ...] = ()
    """The checksum on each replica."""
    restricted: Mapping[str, Answer] = field(default_factory=dict)
    """The number of rows that the restricted user sees, by replica."""
    migrated: str = ""
    """The checksum after a column was renamed and the table was merged."""


def observe_restore(scratch: Scratch) -> Restore:
    name = scratch.restored_name
    view = scratch.poller.until(
        lambda: restore_view(scratch.warehouses.document(name)),
        lambda view: view.phase in ("Done", "Failed"),
        describe_restore,
    )
    if view.phase != "Done":
        return Restore(view=view)
    service = scratch.poller.until(
        lambda: scratch.services.get(name), is_running, service_state.describe
    )
    password = kept_password(scratch.cluster, service, PASSWORD_KEYS[USER])
    written, read = "", []
    for replica in (each for each in service.replicas if each.serving):
        target = replica_target(scratch.cluster, service, replica.rid, USER, lambda: password)
        _, written, checksum = (
            scratch.send(target, statement, SQL_TIMEOUT_S).require()
            for statement in (
                f"SYSTEM SYNC REPLICA {TABLE}",
                checksum_of(f"({GENERATED_ROWS_QUERY})"),
                checksum_of(TABLE),
            )
        )
        read.append(checksum)
    restricted = observe_row_policy(scratch, service)
    seen = Restore(view=view, written=written, read=tuple(read), restricted=restricted)
    if view.differing or not read:  # the statements would wait for ever
        return seen
    *_, migrated = (scratch.send(target, each, SQL_TIMEOUT_S).require() for each in MIGRATION)
    return replace(seen, migrated=migrated)


def judge_restore(seen: Restore) -> Verdict:
    view = seen.view
    if view.phase != "Done":
        return failed(f"The restore failed: {view.message or view.reason}", BACKUP_BUCKET)
    if view.differing or any(each != seen.written for each in seen.read):
        tables = ", ".join(view.differing) or TABLE
        return failed(f"Restored tables differ from the original: {tables}.", REPORT)
    if seen.migrated != seen.written:
        return failed("A restored table loses values when a column is renamed.", REPORT)
    if fault := find_policy_fault(seen.restricted):
        return failed(fault, POLICY_REMEDY)
    return ok(
        f"A new warehouse has the same {ROWS:,} rows, keeps them through a migration, and each"
        " replica applies a row policy."
    )


BACKUP = Check(
    name="backup",
    observe=observe_backup,
    judge=judge_backup,
    remedy=BACKUP_BUCKET,
    needs=("object-storage",),
)
RESTORE = Check(
    name="restore",
    observe=observe_restore,
    judge=judge_restore,
    remedy=RESTORE_REMEDY,
    needs=("backup",),
)
