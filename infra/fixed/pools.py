"""Changes of node pools that would leave running pods without nodes."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from clickhouse_byoc.components.kubernetes.names import POOL_LABEL
from clickhouse_byoc.infra.config.clouds import CloudConfig
from clickhouse_byoc.infra.config.node_pools import PoolPurpose
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.fixed.deletions import STATEFUL_SET, Holder, confirmation_problems
from clickhouse_byoc.infra.fixed.refusal import problem
from clickhouse_byoc.infra.fixed.state import STORAGE_CLASS, Resource, of_type

GUIDE = "docs/node-autoscaling.md"
NEW_POOL_REMEDY = (
    "add a pool with another name, run `byoc up`, drain the old nodes one at a time, and then"
    f" remove their pool: {GUIDE}#change-instance-types"
)
Place = tuple[str, str]
"""The purpose of a pool, and one of its zones."""


def places_of(
    labels: Mapping[str, str] | None, taints: Iterable[object] | None, zones: Iterable[str]
) -> set[Place]:
    """Returns where a recorded pool can run our pods. Each cloud has its own form of a taint."""
    purpose = (labels or {}).get(POOL_LABEL)
    owners = (str(each) for each in taints or () if POOL_LABEL not in str(each))
    is_open = all("prefernoschedule" in each.lower().replace("_", "") for each in owners)
    return {(purpose, zone) for zone in zones} if purpose and is_open else set()


def abandoned_zones(
    held: Sequence[Resource], recorded: Iterable[Place], wanted: CloudConfig, zones: Sequence[str]
) -> Iterator[Problem]:
    """A volume ties its pod to a zone. The state does not know where volumes are, so the owner
    confirms that none is left. `zones` are those of a pool that names none."""
    if not of_type(held, STORAGE_CLASS):
        return
    pools = [pool for pool in wanted.cluster.node_pools if pool.takes_our_pods]
    kept = {(pool.purpose.value, zone) for pool in pools for zone in pool.zones or zones}
    for purpose, zone in sorted(set(recorded)):
        entry, field = f"volumes/{purpose}-in-{zone}", "cluster.nodePools"
        has_volumes = purpose == PoolPurpose.WORKLOAD or of_type(held, STATEFUL_SET)
        if (purpose, zone) in kept:
            holder = Holder(entry=entry, field=field, is_kept=True)
            yield from confirmation_problems([holder], wanted.allow_deletion)
        elif has_volumes and entry not in wanted.allow_deletion:
            yield problem(
                field,
                "this change",
                f"leaves no {purpose} nodes for the volumes in zone {zone}, which cannot move",
                f"Keep a pool there, or empty the zone as in {GUIDE}#leave-a-zone and confirm it"
                f" with byoc:allowDeletion: [{entry}]",
            )
