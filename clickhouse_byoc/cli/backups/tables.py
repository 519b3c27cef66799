"""Tables of backups and restores."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from datetime import date, datetime

from clickhouse_byoc.cli.output import (
    age,
    column,
    heading,
    print_facts,
    print_line,
    print_table,
    say,
)
from clickhouse_byoc.contract.backup import Protections
from clickhouse_byoc.contract.documents import UNKNOWN
from clickhouse_byoc.operations.backups.view import BackupView, RestoreView, format_bytes
from clickhouse_byoc.operations.services.allowlist import shown_networks

MAX_RECENT_BACKUPS = 8


def print_backups(backups: Sequence[BackupView]) -> None:
    titles = ("backup", "warehouse", "phase", "type", "size", "took", "rows", "reason")
    print_table(
        [*map(column, titles), column("age", right=True)],
        [
            [
                each.name,
                each.warehouse,
                each.phase,
                each.type or UNKNOWN,
                format_bytes(each.size_bytes),
                UNKNOWN if each.duration_seconds is None else f"{each.duration_seconds}s",
                UNKNOWN if each.rows is None else str(each.rows),
                each.reason,
                age(each.created_at),
            ]
            for each in backups
        ],
    )
    for each in (each for each in backups if each.expires_soon):
        say(f"The bucket deletes backup {each.name} from {time_text(each.bucket_expires_at)}.")


def select_notable(backups: Sequence[BackupView]) -> list[BackupView]:
    """Leaves out most of the hourly backups that went well. The newest must come first."""
    recent: Counter[str] = Counter()
    days: set[tuple[str, date]] = set()
    notable = []
    for each in backups:
        is_usual = each.trigger == "schedule" and each.phase == "Done" and not each.expires_soon
        if is_usual and each.created_at:
            recent[each.warehouse] += 1
            day = (each.warehouse, each.created_at.date())
            if recent[each.warehouse] > MAX_RECENT_BACKUPS and day in days:
                continue
            days.add(day)
        notable.append(each)
    return notable


def print_backup(view: BackupView) -> None:
    is_listed = view.phase == "Incomplete" and bool(view.missing)
    print_facts(
        {
            "backup": view.name,
            "warehouse": view.warehouse,
            "phase": view.phase,
            "reason": f"{view.reason} {'' if is_listed else view.message}".strip(),
            "type": f"{view.type} on {view.base}" if view.base else view.type or UNKNOWN,
            "backups needed to restore": str(view.chain),
            "replica": view.replica or UNKNOWN,
            "attempts": str(view.attempt),
            "size": f"{format_bytes(view.size_bytes)} written, for"
            f" {format_bytes(view.total_bytes)} of data",
            "files": str(view.files or view.files_written),
            "started": time_text(view.started_at),
            "finished": time_text(view.finished_at),
            "kept until": time_text(view.expires_at),
            "deleted by the bucket": time_text(view.bucket_expires_at),
            "protections": describe_protections(view.protections),
            "databases": ", ".join(view.databases) or UNKNOWN,
            "location": view.location or UNKNOWN,
        }
    )
    print_not_included(view)
    heading("Tables")
    if view.tables:
        print_table(
            [column(title) for title in ("table", "rows", "parts", "size", "checksum")],
            [
                [
                    f"{t.database}.{t.table}",
                    str(t.rows),
                    str(t.parts),
                    format_bytes(t.bytes),
                    t.checksum,
                ]
                for t in view.tables
            ],
        )
    elif not view.trimmed_tables:
        print_line("no table statistics")
    if view.trimmed_tables:
        print_line(f"{view.trimmed_tables} tables that the next backup has too are not listed")
    if view.tables_omitted > 0:
        print_line(f"and {view.tables_omitted} without statistics")


def describe_protections(protections: Protections | None) -> str:
    if protections is None:
        return UNKNOWN
    allowed = ", ".join(each.source for each in shown_networks(protections.allowlist))
    encryption = "encrypted" if protections.encrypted else "not encrypted"
    return f"{encryption}; allows {allowed or 'nobody'}"


def print_not_included(view: BackupView) -> None:
    for line in view.missing:
        print_line(f"missing: {line}")
    for line in view.not_included:
        print_line(f"not included: {line}")


def print_restore(view: RestoreView) -> None:
    print_facts(
        {
            "warehouse": view.warehouse,
            "backup": view.backup or UNKNOWN,
            "phase": view.phase,
            "result": f"{view.reason} {view.message}".strip(),
            "tables compared": str(view.tables),
        }
    )
    for line in view.differing:
        print_line(f"differs: {line}")
    for line in view.not_restored:
        print_line(f"not restored: {line}")
    for line in view.warnings:
        print_line(f"warning: {line}")
    print_inactive(view)
    if view.inactive_count and not view.drill:
        print_line(f"To turn them on: `byoc backup activate {view.warehouse}`.")


def print_inactive(view: RestoreView) -> None:
    for line in view.inactive:
        print_line(f"inactive: {line}")
    if view.inactive_count > len(view.inactive):
        print_line(f"inactive: {view.inactive_count - len(view.inactive)} more")


def time_text(moment: datetime | None) -> str:
    return f"{moment:%Y-%m-%d %H:%M:%S} UTC" if moment else UNKNOWN
