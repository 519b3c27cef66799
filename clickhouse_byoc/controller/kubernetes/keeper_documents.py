"""Read Keeper members from their StatefulSet, pods and volume claims."""

from collections.abc import Iterable

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.controller.kubernetes.replica_documents import is_terminating, pod_phase
from clickhouse_byoc.scaling.replicas import PodPhase
from clickhouse_byoc.warehouses.keeper.manifests import EMPTY_VOLUME
from clickhouse_byoc.warehouses.keeper.members import MemberSeen


def members_from(
    name: str, pods: Iterable[ReadOnlyDocument], claims: Iterable[ReadOnlyDocument]
) -> dict[int, MemberSeen]:
    """Returns the members by their number. `name` is the name of the StatefulSet."""
    by_pod = by_ordinal(f"{name}-", pods)
    by_claim = by_ordinal(f"data-{name}-", claims)
    return {
        number: member_from(by_pod.get(number), by_claim.get(number))
        for number in sorted({*by_pod, *by_claim})
    }


def member_from(pod: ReadOnlyDocument | None, claim: ReadOnlyDocument | None) -> MemberSeen:
    ready = pod_phase(pod) is PodPhase.READY
    return MemberSeen(
        runs=pod is not None and is_running(pod),
        ready=ready,
        has_pod=pod is not None,
        address=(pod or {}).get("status", {}).get("podIP", ""),
        lost=pod is not None and not ready and guard_exit_code(pod) == EMPTY_VOLUME,
        has_volume=claim is not None,
        volume_ending=claim is not None and is_terminating(claim),
    )


def is_running(pod: ReadOnlyDocument) -> bool:
    """Returns whether the volume guard has succeeded, and the process has not exited since."""
    status = pod.get("status") or {}
    states = [each.get("state") or {} for each in status.get("containerStatuses") or ()]
    return status.get("phase") == "Running" and all("running" in state for state in states)


def guard_exit_code(pod: ReadOnlyDocument) -> int | None:
    """Returns the last exit code of the volume guard."""
    for status in pod.get("status", {}).get("initContainerStatuses") or ():
        for moment in ("state", "lastState"):
            ended = (status.get(moment) or {}).get("terminated")
            if ended is not None:
                code: int = ended["exitCode"]
                return code
    return None


def by_ordinal(prefix: str, documents: Iterable[ReadOnlyDocument]) -> dict[int, ReadOnlyDocument]:
    named = {document["metadata"]["name"]: document for document in documents}
    return {
        int(name.removeprefix(prefix)): document
        for name, document in named.items()
        if name.startswith(prefix) and name.removeprefix(prefix).isdecimal()
    }


def is_rolling(stateful_set: ReadOnlyDocument | None) -> bool:
    """Returns whether some of its pods still have to be replaced."""
    if stateful_set is None:
        return False
    status = stateful_set.get("status") or {}
    current, update = status.get("currentRevision"), status.get("updateRevision")
    unseen = status.get("observedGeneration", 0) < stateful_set["metadata"].get("generation", 0)
    return bool(status) and (unseen or current != update)
