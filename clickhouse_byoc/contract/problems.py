"""The conditions of a Service or Warehouse that report a problem."""

from dataclasses import dataclass

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.restore import RestorePhase

INFORMATIONAL = frozenset(
    {
        "Activated",
        "Asleep",
        "KeeperSized",
        "PackedParts",
        "Progressing",
        "Seeded",
        "Settled",
        "Sizing",
        "UpToDate",
    }
)
"""Every other condition, even one of a newer release, reports a problem with the status False."""
READINESS = frozenset({"Ready", "KeeperReady", "KeeperCopied"})
RESTING_PHASES = frozenset({"Quiescing", "Idle", "Stopping", "Stopped", "Deleting"})
STARTING_PHASES = frozenset({"Pending", "Creating", "Waking"})


@dataclass(frozen=True, kw_only=True)
class Problem:
    condition: str
    reason: str
    message: str
    starting: bool = False
    """The object is not ready yet, and the message says what it waits for."""


def problems_in(status: ReadOnlyDocument) -> tuple[Problem, ...]:
    """Conditions with the same message count once."""
    phase, expected = status.get("phase"), set(INFORMATIONAL)
    if phase in RESTING_PHASES:
        expected |= READINESS
    if (status.get("restore") or {}).get("phase") not in (RestorePhase.DONE, RestorePhase.FAILED):
        expected.add("Restored")
    found: dict[str, Problem] = {}
    for each in status.get("conditions") or ():
        if each["status"] == "False" and each["type"] not in expected:
            reason = each.get("reason", "")
            problem = Problem(
                condition=each["type"],
                reason=reason,
                message=each.get("message") or reason,
                starting=phase in STARTING_PHASES and each["type"] in READINESS,
            )
            found.setdefault(problem.message, problem)
    return tuple(found.values())
