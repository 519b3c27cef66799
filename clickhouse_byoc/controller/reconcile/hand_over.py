"""What is checked before a replica leaves, and which replica takes over from it."""

from collections.abc import Sequence

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.controller.cluster import Peer
from clickhouse_byoc.scaling.replicas import ReplicaSeen
from clickhouse_byoc.warehouses.server.inventory import Check


def check_for(replica: ReplicaSeen, service: Service, *, data_stays: bool) -> Check | None:
    """Returns the check that must pass before the replica's next step towards removal. A read-only
    replica needs none, because users cannot write to it."""
    if replica.staying or replica.abandoned or service.read_only or not data_stays:
        return None
    if replica.probe is None:
        return Check.AWAITED if replica.removing else None
    if replica.admitted_at is None:
        return Check.OWN_WRITES
    final = replica.removing or replica.severed or replica.volume_ending
    return Check.EVERYTHING if final else Check.MEMORY


def copy_target(rid: str, survivors: Sequence[Peer]) -> Peer | None:
    """Returns the replica to copy to, which is always the same one. It can insert, and belongs to
    the same service if possible."""
    able = [peer for peer in survivors if peer.rid != rid and not peer.read_only]
    own = [peer for peer in able if peer.service == survivors[0].service]
    return min(own or able, key=lambda peer: peer.rid, default=None)
