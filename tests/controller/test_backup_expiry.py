"""Backups in a bucket that deletes its objects after some days, or loses them."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta

import pytest

from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.contract.names import GROUP
from tests.controller.backup_steps import (
    ask,
    back_up,
    backups,
    fill_pond,
    gone,
    restored,
    settle,
    status,
)
from tests.controller.stage import PRIMARY, Stage

DAY = timedelta(days=1)
SLEEPER = PRIMARY | {"idle": {"enabled": True, "timeoutMinutes": 15}}


@dataclass
class Calendar:
    """Lets days pass, and plays the rule of the bucket."""

    lake: Stage
    expiry: timedelta
    sleeps: bool = False
    written: dict[str, datetime] = field(default_factory=dict)

    def pass_days(self, days: float, check=lambda: None) -> None:
        kube, objects = self.lake.kube, self.lake.backup_sql.store.objects
        end = kube.now + days * DAY
        while kube.now < end:
            wait_s = self.lake.one_round().total_seconds()
            is_busy = any(b.get("status", {}).get("phase") == "Running" for b in backups(self.lake))
            phase = self.lake.status("main").get("phase")
            is_calm = phase in (None, "Idle", "Running", "Stopped")
            if wait_s >= 5 and is_calm and not is_busy:
                check()
                wait_s = 24 * 3600 if self.expiry == 60 * DAY else 6 * 3600
                if phase == "Running" and self.sleeps:  # not a day in the middle of falling asleep
                    wait_s = 300
            kube.tick(max(wait_s, 0.2))
            for key in list(objects):
                if kube.now - self.written.setdefault(key, kube.now) > self.expiry:
                    del objects[key]


def new_lake(primary: dict = PRIMARY, **facts: str) -> Stage:
    lake = Stage()
    known = lake.kube.present("ConfigMap", "byoc-system", "deployment")["data"]
    del known["backup_expiry_days"]
    known.update(facts)
    return lake.warehouse_with(main=primary).with_daily_backups().run_until_running("main")


def done(lake: Stage) -> list[dict]:
    return [b["status"] for b in backups(lake) if b.get("status", {}).get("phase") == "Done"]


def gauge(lake: Stage, name: str) -> list[float]:
    return [each.value for each in getattr(lake.world.backups.metrics, name).collect()[0].samples]


def problem(lake: Stage) -> str:
    conditions = lake.status("lake", "Warehouse")["conditions"]
    return "".join(each["message"] for each in conditions if each["type"] == "BackupsKept")


def warnings(lake: Stage) -> list[str]:
    return [event["reason"] for event in lake.kube.events if event["type"] == "Warning"]


def lose(lake: Stage, name: str) -> dict[str, bytes]:
    objects = lake.backup_sql.store.objects
    return {key: objects.pop(key) for key in list(objects) if f"/{name}-" in key}


def look_again(lake: Stage) -> None:
    lake.kube.tick(300)
    settle(lake, rounds=3)


def restore(lake: Stage, **source: str) -> str:
    fill_pond(lake, **source or {"warehouse": "lake"})
    lake.run(lambda: restored(lake).get("phase") in ("Done", "Failed"))
    assert restored(lake)["phase"] == "Done"
    return restored(lake)["backup"]


OWN_BUCKET = {"backup": {"bucket": {"name": "own"}}}
TOLD = {
    "the deployment's bucket": (60, {"backup_expiry_days": "60"}, {}),
    "a bucket that the deployment has made for the warehouse": (
        9,
        {"backup_expiry_days": "9", "warehouse_backup_buckets": "other own"},
        OWN_BUCKET,
    ),
    "a bucket of the user's": (
        9,
        {"backup_expiry_days": "60"},
        {"backup": {"bucket": {"name": "own", "expiryDays": 9}}},
    ),
}


@pytest.mark.parametrize(("days", "facts", "spec"), TOLD.values(), ids=TOLD)
def test_a_sleeping_primary_always_has_a_backup(days: int, facts: dict, spec: dict) -> None:
    lake = new_lake(SLEEPER, **facts)
    lake.kube.person_edits("Warehouse", "lake", spec)
    calendar = Calendar(lake, days * DAY, sleeps=True)
    calendar.pass_days(2)
    lake.backup_sql.bases.clear()

    def check() -> None:
        assert any(key.endswith("/.backup") for key in lake.backup_sql.store.objects)
        assert done(lake) and gauge(lake, "expiring") == [0]
        assert lake.kube.now.timestamp() - gauge(lake, "last")[0] < 26 * 3600

    calendar.pass_days(days, check)
    assert list(lake.backup_sql.bases.values()) == [""], "one full backup"
    assert lake.status("main")["phase"] == "Idle"
    assert restore(lake)


def test_the_expiry_of_the_deployment_says_nothing_about_another_bucket() -> None:
    lake = new_lake(SLEEPER, backup_expiry_days="3")
    lake.kube.person_edits("Warehouse", "lake", OWN_BUCKET)
    calendar = Calendar(lake, 1000 * DAY)
    calendar.pass_days(2)
    sent = list(lake.backup_sql.sent)
    calendar.pass_days(4)
    assert lake.backup_sql.sent == sent and done(lake)
    back_up(lake, "long", retentionHours=8760)


def test_a_controller_that_is_not_told_replaces_a_backup_that_has_vanished() -> None:
    lake = new_lake(SLEEPER)
    Calendar(lake, 5 * DAY).pass_days(7)
    [backup] = done(lake)
    assert any(f"{backup['path']}/.backup" in key for key in lake.backup_sql.store.objects)
    assert "BackupExpired" in warnings(lake)


@pytest.mark.parametrize("fate", ["stopped", "deleted", "unscheduled"])
def test_a_last_backup_that_cannot_be_renewed_is_announced_in_time(fate: str) -> None:
    lake = new_lake(backup_expiry_days="12")
    back_up(lake, "last")
    if fate == "stopped":
        lake.edit("main", desired="Stopped")
    elif fate == "unscheduled":
        lake.kube.person_edits("Warehouse", "lake", {"backup": {"enabled": False}})
    else:
        lake.delete("Service", "main")
        lake.delete("Warehouse", "lake")
    settle(lake)
    calendar = Calendar(lake, 12 * DAY)
    calendar.pass_days(9)
    assert gauge(lake, "expiring") == [0]
    calendar.pass_days(2)
    assert (gauge(lake, "expiring"), warnings(lake).count("BackupExpiresSoon")) == ([1], 1)
    assert status(lake, "last")["phase"] == "Done"
    assert fate == "deleted" or "deletes backup last" in problem(lake)
    calendar.pass_days(2)
    assert (status(lake, "last")["phase"], status(lake, "last")["reason"]) == ("Failed", "Expired")
    calendar.pass_days(8)
    assert gone(lake, "last") and len(lake.backup_sql.sent) == 1


def test_no_backup_builds_on_a_base_that_expires_within_its_retention() -> None:
    lake = new_lake(backup_expiry_days="5")
    lake.kube.person_edits("Warehouse", "lake", {"backup": {"retentionHours": 48}})
    Calendar(lake, 5 * DAY).pass_days(12)
    assert any(lake.backup_sql.bases.values()), "increments are still made"
    assert not {"BackupExpired", "BackupExpiresSoon"} & set(warnings(lake))
    back_up(lake, "base", type="full")
    back_up(lake, "short", retentionHours=24)
    back_up(lake, "long", retentionHours=120)
    assert [status(lake, each)["type"] for each in ("short", "long")] == ["incremental", "full"]


def test_a_longer_retention_than_the_bucket_has_is_refused() -> None:
    lake = new_lake(backup_expiry_days="30")
    ask(lake, "year", retentionHours=721)
    settle(lake)
    assert status(lake, "year")["phase"] == "Failed" and not lake.backup_sql.sent
    assert "after 30 days" in status(lake, "year")["message"]

    lake.kube.person_edits("Warehouse", "lake", {"backup": {"retentionHours": 744}})
    back_up(lake, "goes-on")
    settle(lake)
    assert "after 30 days" in problem(lake)
    lake.kube.person_edits("Warehouse", "lake", {"backup": {"retentionHours": 720}})
    settle(lake)
    assert problem(lake) == ""


@pytest.fixture
def lake() -> Stage:
    made = new_lake()
    back_up(made, "earlier")
    back_up(made, "base", type="full")
    back_up(made, "increment")
    return made


def test_a_chain_vanishes_with_its_base_and_an_earlier_backup_is_restored(lake: Stage) -> None:
    lose(lake, "base")
    look_again(lake)
    phases = [status(lake, each)["phase"] for each in ("earlier", "base", "increment")]
    assert phases == ["Done", "Failed", "Failed"]
    started_at = datetime.fromisoformat(status(lake, "earlier")["startedAt"])
    assert gauge(lake, "last") == [pytest.approx(started_at.timestamp(), abs=1)]
    assert restore(lake) == "earlier"
    back_up(lake, "next")
    assert status(lake, "next")["base"] == "earlier"


def test_an_increment_that_is_found_without_its_base_is_not_done(lake: Stage) -> None:
    lose(lake, "base")
    del lake.kube.documents[f"{GROUP}/Backup", "clickhouse", "base"]
    look_again(lake)
    assert status(lake, "increment")["phase"] == "Failed"


def test_files_that_come_back_make_their_backups_done_again(lake: Stage) -> None:
    objects, lost = lake.backup_sql.store.objects, lose(lake, "base")
    others = dict(objects)
    look_again(lake)
    Calendar(lake, 1000 * DAY).pass_days(0.5)
    assert others.items() <= objects.items() and not gone(lake, "increment")
    objects |= lost
    look_again(lake)
    assert [status(lake, each)["phase"] for each in ("base", "increment")] == ["Done"] * 2
    assert restore(lake, backup="increment")


def test_a_bucket_that_does_not_answer_changes_no_backup(lake: Stage, monkeypatch) -> None:
    lose(lake, "earlier")
    look_again(lake)

    def refuse(*_: object) -> None:
        raise StoreError("could not check it: timed out")

    monkeypatch.setattr(lake.backup_sql.store, "size", refuse)
    lake.restart()
    look_again(lake)
    phases = [status(lake, each)["phase"] for each in ("earlier", "base", "increment")]
    assert phases == ["Failed", "Done", "Done"]
