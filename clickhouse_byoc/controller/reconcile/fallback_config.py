"""Chooses the users' server configuration for new replicas."""

from collections.abc import Sequence
from dataclasses import replace

from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.server_config import ReplicaConfig
from clickhouse_byoc.controller.cluster import Cluster, ReplicaObservation
from clickhouse_byoc.scaling.replicas import PodPhase
from clickhouse_byoc.scaling.steps import Operation
from clickhouse_byoc.warehouses.manifests.replica import spec_hash


def config_for_new_replicas(
    cluster: Cluster,
    warehouse: Warehouse,
    service: Service,
    observed: Sequence[ReplicaObservation],
    op: Operation | None,
) -> ReplicaConfig:
    """While the wanted one fails, a lost replica is replaced with that of a serving replica."""
    wanted = cluster.own_configs.wanted(warehouse, service)
    staying = [one.seen for one in observed if one.seen.staying]
    admitted = [replica for replica in staying if replica.admitted_at is not None]
    donor = next((r for r in admitted if r.serving and r.pod is PodPhase.READY), None)
    if donor is None or op is None or len(admitted) >= service.replicas:
        return wanted
    fails = bool(wanted.problem or op.failures)
    if not (fails or wanted.digest):  # saves reading the Secret
        return wanted
    working = cluster.own_configs.of_replica(service, donor.rid)
    fallback = spec_hash(cluster.deployment(), warehouse, replace(service, replica_config=working))
    same_replicas = fallback == donor.spec_hash
    begun = op.target_hash == fallback and op.finished is None
    return working if same_replicas and (fails or begun) else wanted
