"""`byoc backup schedule` and the list of hourly backups, against the genuine API server."""

import json
from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.cli.backups.tables import select_notable
from clickhouse_byoc.contract.backup_record import scheduled_backup
from clickhouse_byoc.operations.backups.view import backup_view
from tests.cli.play import Play, play

__all__ = ["play"]


@pytest.mark.cluster
def test_one_command_changes_the_schedule_and_the_retention(play: Play, byoc) -> None:
    def schedule(*options: str) -> tuple[object, ...]:
        shown = json.loads(byoc("backup", "schedule", "main", "--json", *options).ok().out)
        return tuple(shown[key] for key in ("periodHours", "startTime", "retentionHours"))

    assert schedule() == (1, None, 168)
    assert schedule("--at", "3:00", "--keep-days", "30") == (24, "03:00", 720)
    assert schedule("--every", "48", "--at", "04:00") == (48, "04:00", 720)
    assert schedule("--every", "6") == (6, None, 720)
    for options, says in (
        (("--every", "7"), "every 7 hours"),
        (("--every", "6", "--at", "03:00"), "cannot have a start time"),
        (("--at", "03:30"), "not a start time"),
        (("--keep-days", "46", "--every", "1"), "Use 1 to 45"),
    ):
        assert says in byoc("backup", "schedule", "main", *options).err
    assert schedule() == (6, None, 720)
    assert "only on request" in byoc("backup", "schedule", "main", "--off").ok().out
    said = byoc("backup", "schedule", "main", "--on", "--every=1", "--keep-days=7").ok().out
    assert said.strip() == "main is backed up every hour. New backups are kept for 7 days."


def test_a_week_of_hourly_backups_fits_on_a_screen() -> None:
    views = []
    for hours in range(168):
        due = datetime(2026, 5, 8, 23, tzinfo=UTC) - timedelta(hours=hours)
        document = scheduled_backup("main", "clickhouse", due)
        document["metadata"] |= {"uid": "u", "creationTimestamp": f"{due:%Y-%m-%dT%H:%M:%SZ}"}
        status = {"phase": "Failed" if hours == 100 else "Done"}
        views.append(backup_view(document | {"status": status}))
    assert select_notable(views) == [views[n] for n in (*range(8), 24, 48, 72, 96, 100, 120, 144)]
