"""Time limits and attempts of backups."""

from dataclasses import dataclass
from datetime import timedelta


@dataclass(frozen=True, kw_only=True)
class BackupLimits:
    full_every: timedelta = timedelta(days=7)
    longest_chain: int = 24
    """Maximum number of backups that a restore has to read: a full one and its increments."""
    attempts: int = 5
    first_retry: timedelta = timedelta(minutes=5)
    longest_retry: timedelta = timedelta(minutes=60)
    catch_up: timedelta = timedelta(minutes=10)
    """How long a backup waits for rows that were inserted on other replicas, and for mutations."""
    unreachable: timedelta = timedelta(minutes=10)
    """How long the replica that writes a backup may be unresponsive."""
    checks: timedelta = timedelta(minutes=2)
    """How long the checks of a written backup are repeated if they get no answer."""
    trial: timedelta = timedelta(minutes=2)
    """How long the mutations with which a drill tries its tables may make no progress."""
    poll: timedelta = timedelta(seconds=2)
    look: timedelta = timedelta(minutes=5)
    failed_kept: timedelta = timedelta(days=7)
    renewal_lead: timedelta = timedelta(days=14)
    """The newest backup is renewed at most this long before its bucket deletes it."""
    renewal_pause: timedelta = timedelta(hours=6)
    """A bucket that loses every backup gets a new one no more often than this."""
