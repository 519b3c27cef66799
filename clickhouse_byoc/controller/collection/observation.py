"""What the collector needs to know about a warehouse, from its Kubernetes objects."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from clickhouse_byoc.collector.plan import Outcome, Volume
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import ADMITTED_AT, APP_LABEL, REPLICA_LABEL
from clickhouse_byoc.contract.restore import RestorePhase
from clickhouse_byoc.contract.storage import report_from
from clickhouse_byoc.contract.timestamps import parse_timestamp
from clickhouse_byoc.warehouses.manifests.parts import KEEPER_APP

START_TIMEOUT = timedelta(minutes=30)
ENDED = ("Succeeded", "Failed")


@dataclass(frozen=True, kw_only=True)
class WarehouseObjects:
    """All Kubernetes objects that belong to one warehouse, by name."""

    services: Mapping[str, Document]
    sets: Mapping[str, Document]
    pods: Mapping[str, Document]
    claims: Mapping[str, Document]


def hold_of(warehouse: Warehouse, objects: WarehouseObjects) -> str:
    """Returns why a pass must wait, or an empty text. It must wait while references to objects may
    be moving from one volume to another."""
    if warehouse.keeper_trouble:
        return warehouse.keeper_trouble
    phase = warehouse.restore.phase if warehouse.restore else None
    if warehouse.restore_from and phase not in (RestorePhase.DONE, RestorePhase.FAILED):
        return "a restore is running"
    for name, service in objects.services.items():
        if (service.get("status") or {}).get("seeds"):
            return f"service {name} has an open seed"
    for name, replica in objects.sets.items():
        meta, claim = replica["metadata"], objects.claims.get(f"data-{name}-0")
        if REPLICA_LABEL not in meta["labels"]:  # Keeper
            continue
        if replica["spec"]["replicas"] and ADMITTED_AT not in (meta.get("annotations") or {}):
            return f"replica {name} is joining"
        if claim is None or is_deleted(claim):
            return f"replica {name} is losing its volume"
    return ""


def volumes_of(objects: WarehouseObjects, now: datetime) -> tuple[Volume, ...]:
    """Returns a volume for every claim except those of Keeper. A retained claim no longer has a
    service or a replica."""
    return tuple(
        volume_of(claim, objects, now)
        for claim in objects.claims.values()
        if claim["metadata"]["labels"].get(APP_LABEL) != KEEPER_APP and not is_deleted(claim)
    )


def without_earlier(
    volumes: Sequence[Volume], objects: WarehouseObjects, created_at: datetime
) -> tuple[Volume, ...]:
    """Omits the volumes that an earlier warehouse of the same name has left. Relative keys do not
    show whose objects they name, so their objects would look missing."""

    def is_earlier(volume: Volume) -> bool:
        claimed_at = parse_timestamp(objects.claims[volume.claim]["metadata"]["creationTimestamp"])
        return not volume.replica and claimed_at < created_at

    return tuple(each for each in volumes if not is_earlier(each))


def volume_of(claim: Document, objects: WarehouseObjects, now: datetime) -> Volume:
    """Describes the volume of a claim, and for how long its list of references stays valid.

    The generation of a StatefulSet rises when it is scaled. Nothing shows whether someone has used
    a retained volume, so its list is valid for a day.
    """
    meta = claim["metadata"]
    pod_name = meta["name"].removeprefix("data-")
    pod, replica = objects.pods.get(pod_name), objects.sets.get(pod_name.removesuffix("-0"))
    rest = ""
    if pod is None and replica is None:
        rest = f"retained-{now:%Y%m%d}"
    elif pod is None and replica is not None and replica["spec"]["replicas"] == 0:
        rest = f"{replica['metadata']['uid'][:8]}-{replica['metadata']['generation']}"
    user = replica or pod
    return Volume(
        claim=meta["name"],
        uid=meta["uid"],
        replica=user["metadata"]["labels"].get(REPLICA_LABEL, "") if user else "",
        node=(pod["spec"].get("nodeName") or "") if pod else "",
        rest=rest,
    )


def outcomes_of(pods: Sequence[Document], now: datetime) -> dict[str, Outcome]:
    """Returns the outcomes of the pods by the ID of their order, with which their names end."""
    found = ((pod["metadata"]["name"].rpartition("-")[2], outcome_of(pod, now)) for pod in pods)
    return {name: outcome for name, outcome in found if outcome}


def outcome_of(pod: Document, now: datetime) -> Outcome | None:
    """Returns how the pod ended, or None while it runs. A pod that someone has deleted runs
    again."""
    meta, status = pod["metadata"], pod.get("status") or {}
    phase = status.get("phase", "Pending")
    if is_deleted(pod):
        return None
    if phase == "Pending" and now - parse_timestamp(meta["creationTimestamp"]) > START_TIMEOUT:
        return Outcome(error=f"its pod did not start: {waiting_reason(status)}")
    if phase not in ENDED:
        return None
    containers = (*status.get("containerStatuses", ()), *status.get("initContainerStatuses", ()))
    ends = [end for each in containers if (end := each.get("state", {}).get("terminated"))]
    message = ends[0].get("message", "") if ends else ""
    if phase == "Failed":
        reason = status.get("message") or (ends[0].get("reason") if ends else "")
        return Outcome(error=(message or reason or "its pod failed").strip())
    try:
        return Outcome(report=report_from(json.loads(message)))
    except ValueError, KeyError, TypeError:  # a list has no report
        return Outcome()


def waiting_reason(status: Document) -> str:
    conditions = (each.get("message") for each in status.get("conditions", ()))
    return str(next(filter(None, conditions), "see its events"))


def is_deleted(document: Document) -> bool:
    return "deletionTimestamp" in document["metadata"]
