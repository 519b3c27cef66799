"""Lines of `byoc service explain` about changes that would outlast their reason."""

from __future__ import annotations

from datetime import timedelta

from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.recommendation import SizeRecommendation
from clickhouse_byoc.contract.scaling_state import SkippedRule
from clickhouse_byoc.contract.timestamps import format_timestamp
from clickhouse_byoc.operations.services.copy_progress import rough_duration
from clickhouse_byoc.operations.services.estimates import Duration
from clickhouse_byoc.scaling import horizontal, vertical
from clickhouse_byoc.scaling.slow_changes import CRASHES_TO_GROW

QUIET_TOO_SHORT = (vertical.Reason.QUIET_TOO_SHORT, horizontal.Reason.QUIET_TOO_SHORT)


def describe_delay(recommendation: SizeRecommendation) -> str:
    delay = recommendation.delay
    if not delay:
        return ""
    what = "quiet" if recommendation.reason in QUIET_TOO_SHORT else "load"
    lasted = roughly(delay.lasted) if delay.lasted >= timedelta(minutes=1) else "less than 10 min"
    text = f"the {what} has lasted {lasted}; the change starts at {roughly(delay.needed)}"
    if crashes := delay.crashes:
        return f"{text}, or after {CRASHES_TO_GROW} hours with a memory crash ({crashes} so far)"
    return text


def describe_skipped_rule(rule: SkippedRule | None) -> str:
    if not rule:
        return ""
    return (
        f"rule {rule.name!r} was skipped at {format_timestamp(rule.at)}: it had"
        f" {roughly(rule.lasts)} left, and new replicas took about {roughly(rule.takes)}"
    )


def describe_remedy(
    name: str,
    recommendation: SizeRecommendation,
    skipped: SkippedRule | None,
    duration: Duration | None,
) -> str:
    ways = []
    if recommendation.delay:
        replicas, gib = recommendation.replicas, recommendation.units * UNIT_GIB
        option = f"--replicas {replicas}" if replicas else f"--memory {gib}"
        ways.append(f"To start now, run `byoc service scale {name} {option}`.")
    if skipped:
        ways.append("Let the rule start earlier, or scale by hand.")
    if ways and duration and duration.advice:
        ways.append(duration.advice)
    return "\n".join(ways)


def roughly(duration: timedelta) -> str:
    return rough_duration(int(duration.total_seconds()))
