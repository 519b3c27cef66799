"""Time limits for each stage of a replacement."""

from dataclasses import dataclass
from datetime import timedelta


@dataclass(frozen=True, kw_only=True)
class Limits:
    """ClickHouse Cloud does not publish these values; we chose them."""

    cap_factor: int = 3
    schedule: timedelta = timedelta(minutes=10)
    schedule_with_scale_up: timedelta = timedelta(minutes=20)
    start: timedelta = timedelta(minutes=15)
    sync_flat: timedelta = timedelta(minutes=30)
    """A copy that has not moved for this long has failed."""
    sync_behind: timedelta = timedelta(hours=6)
    """A copy that moves, but has come no closer to its end for this long, has had a setback."""
    sync_setbacks: int = 4
    measure_every: timedelta = timedelta(seconds=15)
    costly_bytes: int = 1024**3
    """An attempt that fails after copying this much is costly."""
    costly_tries: int = 3
    synced_delay: timedelta = timedelta(seconds=10)
    synced_queue: int = 20
    far_behind: timedelta = timedelta(minutes=2)
    """A replica that lacks parts of this age loses its clients to one that has them."""
    review: timedelta = timedelta(seconds=20)
    """A replica loses its clients, or gets them back, once it has deserved that for this long.
    It is longer than the pause after a probe that timed out, so one slow answer changes nothing."""
    wait_for_better: timedelta = timedelta(seconds=30)
    """While no replica serves, the best one waits this long to improve, or for one that starts."""
    wait_for_quorum: timedelta = timedelta(seconds=90)
    """The first replica of a waking service waits this long for those that confirm its inserts."""
    hand_over: timedelta = timedelta(minutes=1)
    """The others may take this long to fetch the last parts of a replica that leaves."""
    seed_source: timedelta = timedelta(minutes=2)
    """New replicas wait this long for a source that is in sync, before they copy instead."""
    seed_doubt: timedelta = timedelta(minutes=5)
    """A seeded replica that has differed from its source for this long is discarded."""
    seed_instead: timedelta = timedelta(minutes=2)
    """A read-only replica that would need longer to catch up is replaced by a seeded one."""
    seed_at_wake: timedelta = timedelta(minutes=1)
    """The same for one that has not started yet, and so has lost no time."""
    warm_up: timedelta = timedelta(minutes=3)
    """A new replica fills its cache for at most this long before it serves."""
    soak: timedelta = timedelta(seconds=60)
    soak_tries: int = 3
    settle: timedelta = timedelta(seconds=5)
    drain: timedelta = timedelta(hours=1)
    share_again: timedelta = timedelta(minutes=10)
    """Interval between attempts to share a database."""
    share_soon: timedelta = timedelta(seconds=10)
    """The shorter interval that applies if no user has to act."""
    first_backoff: timedelta = timedelta(minutes=5)
    longest_backoff: timedelta = timedelta(minutes=60)
    look_again: timedelta = timedelta(seconds=30)
    look_soon: timedelta = timedelta(seconds=2)
