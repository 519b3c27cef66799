"""Lines of `byoc service explain` about changes that would outlast their reason."""

from __future__ import annotations

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.operations.services.copy_progress import rough_duration
from clickhouse_byoc.operations.services.estimates import Duration
from clickhouse_byoc.scaling import horizontal, vertical
from clickhouse_byoc.scaling.slow_changes import CRASHES_TO_GROW

QUIET_TOO_SHORT = (vertical.Reason.QUIET_TOO_SHORT, horizontal.Reason.QUIET_TOO_SHORT)


def delay_of(recommendation: ReadOnlyDocument) -> ReadOnlyDocument:
    return (recommendation.get("figures") or {}).get("delay") or {}


def describe_delay(recommendation: ReadOnlyDocument) -> str:
    delay = delay_of(recommendation)
    if not delay:
        return ""
    what = "quiet" if recommendation["reason"] in QUIET_TOO_SHORT else "load"
    lasted_s, needed = delay["lastedSeconds"], rough_duration(delay["neededSeconds"])
    lasted = rough_duration(lasted_s) if lasted_s >= 60 else "less than 10 min"
    text = f"the {what} has lasted {lasted}; the change starts at {needed}"
    if crashes := delay.get("crashes"):
        return f"{text}, or after {CRASHES_TO_GROW} hours with a memory crash ({crashes} so far)"
    return text


def describe_skipped_rule(status: ReadOnlyDocument) -> str:
    rule = (status.get("scaling") or {}).get("skippedRule")
    if not rule:
        return ""
    return (
        f"rule {rule['name']!r} was skipped at {rule['at']}: it had"
        f" {rough_duration(rule['lastsSeconds'])} left, and new replicas took about"
        f" {rough_duration(rule['changeSeconds'])}"
    )


def describe_remedy(name: str, status: ReadOnlyDocument, duration: Duration | None) -> str:
    recommendation, ways = status["recommendation"], []
    if delay_of(recommendation):
        replicas, gib = recommendation.get("replicas"), recommendation["units"] * UNIT_GIB
        option = f"--replicas {replicas}" if replicas else f"--memory {gib}"
        ways.append(f"To start now, run `byoc service scale {name} {option}`.")
    if describe_skipped_rule(status):
        ways.append("Let the rule start earlier, or scale by hand.")
    if ways and duration and duration.advice:
        ways.append(duration.advice)
    return "\n".join(ways)
