from dataclasses import replace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from clickhouse_byoc.contract.backup import Backup, BackupPhase
from clickhouse_byoc.contract.restore import RestoreFrom, RestorePhase
from clickhouse_byoc.warehouses.backups.chain import bases, finish_order
from clickhouse_byoc.warehouses.backups.restore import choose
from clickhouse_byoc.warehouses.backups.retention import expired_backups
from tests.warehouses.backup_samples import HOUR, LIMITS, NOW, PLACE, RUNNING, WAITING, done

OLD = done("old", 30)
DAY_AGO = done("a day ago", 25)
NEW = done("new", 2)
CHILD = done("child", 2, base="old", chain=2)
FAILED = replace(
    WAITING, name="bad", phase=BackupPhase.FAILED, finished_at=NOW - LIMITS.failed_kept
)

CASES: dict[str, tuple[list[Backup], set[str], list[str]]] = {
    "nothing": ([], set(), []),
    "the old one goes": ([OLD, DAY_AGO, NEW], set(), ["old"]),
    "the newest one before the retention stays": ([OLD, NEW], set(), []),
    "an incomplete one does not take its place": (
        [OLD, replace(DAY_AGO, phase=BackupPhase.INCOMPLETE), NEW],
        set(),
        [],
    ),
    "one with a retention of its own goes on time": (
        [OLD, replace(done("short", 5, kept=1), retention=HOUR), NEW],
        set(),
        ["short"],
    ),
    "the last one of an earlier warehouse of that name stays": (
        [replace(OLD, place=replace(PLACE, prefix="ch-s3-lake-99999999/backups/")), DAY_AGO, NEW],
        set(),
        [],
    ),
    "another bucket does not begin another history": (
        [replace(OLD, place=replace(PLACE, prefix=f"own/{PLACE.prefix}")), DAY_AGO, NEW],
        set(),
        ["old"],
    ),
    "the newest stays, however old": ([OLD], set(), []),
    "of two old ones the newer stays": ([OLD, done("older", 50)], set(), ["older"]),
    "to the hour": ([OLD, done("edge", 24), NEW], set(), ["old"]),
    "an hour before": ([OLD, done("edge", 23), NEW], set(), []),
    "a base stays with its increment": ([OLD, DAY_AGO, CHILD], set(), []),
    "a base's base too": (
        [OLD, replace(CHILD, chain=2, expires_at=NOW), done("third", 1, base="child", chain=3)],
        set(),
        [],
    ),
    "a base stays while an increment is made": (
        [OLD, DAY_AGO, NEW, replace(RUNNING, base="old")],
        set(),
        [],
    ),
    "increments go before their bases": (
        [OLD, done("grown", 28, base="old", chain=2), DAY_AGO, NEW],
        set(),
        ["grown", "old"],
    ),
    "one that is being restored stays": ([OLD, DAY_AGO, NEW], {"old"}, []),
    "and its bases": (
        [OLD, done("grown", 28, base="old", chain=2), DAY_AGO, NEW],
        {"grown"},
        [],
    ),
    "one that is waited for stays": ([replace(WAITING, created_at=NOW - 999 * HOUR)], set(), []),
    "failures go after their time": ([FAILED, NEW], set(), ["bad"]),
    "a young failure stays": ([replace(FAILED, finished_at=NOW - HOUR), NEW], set(), []),
    "without an end it stays": ([replace(OLD, expires_at=None), DAY_AGO, NEW], set(), []),
    "what is being deleted is no concern": (
        [replace(OLD, deleting=True, erase_files=True), DAY_AGO, NEW],
        set(),
        [],
    ),
}


@pytest.mark.parametrize(("backups", "restoring", "names"), CASES.values(), ids=CASES.keys())
def test_expired(backups: list[Backup], restoring: set[str], names: list[str]) -> None:
    assert [b.name for b in expired_backups(backups, restoring, LIMITS, NOW)] == names


@st.composite
def histories(draw: st.DrawFn) -> list[Backup]:
    """Backups in the order of their ages, some of them on top of an earlier one."""
    made: list[Backup] = []
    for number in range(draw(st.integers(0, 12))):
        name, ago = f"b{number}", float(200 - 10 * number)
        base = draw(st.none() | st.sampled_from(made)) if made else None
        kept = draw(st.sampled_from([24, 48, 72, 96, 168]))
        chain = base.chain + 1 if base else 1
        made.append(done(name, ago, base=base.name if base else "", chain=chain, kept=kept))
    return made


@settings(deadline=None)
@given(history=histories(), pick=st.integers(0, 11))
def test_what_is_left_is_whole_at_every_moment(history: list[Backup], pick: int) -> None:
    restoring = {f"b{pick}"}
    left = {backup.name: backup for backup in history}
    while going := expired_backups(left.values(), restoring, LIMITS, NOW):
        left.pop(going[0].name)
        for backup in left.values():
            assert len(bases(backup, left)) == backup.chain - 1
    if history:
        assert max(history, key=finish_order).name in left
    kept = {b.name for b in history if b.expires_at and b.expires_at > NOW}
    assert kept | (restoring & {b.name for b in history}) <= set(left)
    needed = {base.name for name in left for base in bases(left[name], left)}
    good = {b.name for b in left.values() if b.expires_at and b.expires_at > NOW}
    newest = {max(history, key=finish_order).name} if history else set()
    start = {b.name for b in [b for b in history if b.name not in kept][-1:]}
    assert set(left) <= good | needed | newest | start | restoring, "nothing stays without a reason"


@pytest.mark.parametrize("period", [6, 24, 48])
@pytest.mark.parametrize("retention", [24, 72])
def test_one_can_always_go_back_by_the_whole_retention(period: int, retention: int) -> None:
    left: dict[str, Backup] = {}
    for hour in range(24 * 20):
        now, (number, since) = NOW + hour * HOUR, divmod(hour, period)
        if not since:
            base, chain = f"b{number - 1}" if number % 7 else "", number % 7 + 1
            left[f"b{number}"] = done(f"b{number}", -hour, base=base, chain=chain, kept=retention)
        for backup in expired_backups(left.values(), (), LIMITS, now):
            del left[backup.name]
        asked = RestoreFrom(warehouse="lake", at=now - retention * HOUR)
        assert hour < retention or choose(asked, left.values()).phase is RestorePhase.CHOSEN
