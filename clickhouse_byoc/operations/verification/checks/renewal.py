"""Servers without an identity use the signatures that their signer renews."""

from __future__ import annotations

from dataclasses import dataclass

from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.checks.storage import (
    OBJECT_STORAGE,
    TABLE,
    checksum_of,
)
from clickhouse_byoc.operations.verification.results import Verdict, failed, not_checked, ok
from clickhouse_byoc.operations.verification.scratch import Answer, Scratch
from clickhouse_byoc.warehouses.manifests.signer import SCRATCH_LIFETIME_S, SHORT_LIVED

MIN_UPTIME_S = SCRATCH_LIFETIME_S + 15
"""By then, the signature with which a server started has expired, also by the storage's clock."""
REMEDY = (
    "Servers would lose access to their data 6 days after their start, unless you restart them."
    " `--report FILE` saves their logs: look for errors of the signer and of ConfigReloader."
)


@dataclass(frozen=True, kw_only=True)
class Renewal:
    read: Answer | None
    """None if the signatures last too long to wait for their end."""


def observe_renewal(scratch: Scratch) -> Renewal:
    containers = (each for pod in scratch.pods() for each in pod["spec"].get("initContainers", ()))
    if not any(SHORT_LIVED in each.get("args", ()) for each in containers):
        return Renewal(read=None)
    replica, _ = scratch.two_replicas()
    scratch.poller.until(
        lambda: int(scratch.ask_replica(replica, "SELECT uptime()").require()),
        lambda uptime_s: uptime_s >= MIN_UPTIME_S,
        lambda _: "the first signature is still valid",
    )
    return Renewal(read=scratch.ask_replica(replica, checksum_of(TABLE)))


def judge_renewal(seen: Renewal) -> Verdict:
    if seen.read is None:
        return not_checked(
            "The controller is of a release that gives no short signatures.",
            "Run `byoc up` with the image of this release.",
        )
    if seen.read.code:
        return failed(f"A read failed after the first signature ended: {seen.read.error}", REMEDY)
    return ok("A replica read from the data bucket after its first signature had ended.")


RENEWAL = Check(
    name="renewal",
    observe=observe_renewal,
    judge=judge_renewal,
    remedy=REMEDY,
    needs=(OBJECT_STORAGE.name,),
    obstacle=lambda site: (
        "Servers on this cloud need no signatures." if site.cloud.servers_have_identity else ""
    ),
)
