"""What a pass over a service derives from its deployment, warehouse and neighbours."""

from collections.abc import Sequence
from dataclasses import replace

from clickhouse_byoc.contract.ingress import host_name
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.pod_range import includes_all_pods
from clickhouse_byoc.contract.routing import Placement
from clickhouse_byoc.contract.service_status import IdleMemory
from clickhouse_byoc.controller.cluster import Cluster, Peer
from clickhouse_byoc.scaling.placement import gets_clients
from clickhouse_byoc.scaling.replicas import ReplicaSeen
from clickhouse_byoc.scaling.selection import rids
from clickhouse_byoc.scaling.steps import WantedReplicas
from clickhouse_byoc.warehouses.lifecycle.client_routing import (
    activator_port,
    front_of,
    with_placement,
)
from clickhouse_byoc.warehouses.lifecycle.packed_parts import why_image_is_refused
from clickhouse_byoc.warehouses.lifecycle.status import (
    Reported,
    ReportedWarehouse,
)
from clickhouse_byoc.warehouses.manifests.replica import full_request, settings_digest, spec_hash
from clickhouse_byoc.warehouses.manifests.request import digest_of, request_of
from clickhouse_byoc.warehouses.server.storage_profiles import uses_bucket


def objects_differ(
    cluster: Cluster, deployment: Deployment, warehouse: Warehouse | None, service: Service
) -> bool:
    if cluster.service_objects_differ(service):
        return True
    if warehouse is None or service.deleting:
        return False
    return cluster.settings_differ(deployment, warehouse, service)


def with_deployment_addresses(service: Service, deployment: Deployment) -> Service:
    """Adds what follows from the deployment's host names and addresses."""
    general = host_name(deployment.host_pattern, service.name)
    own = deployment.hosts.get(f"{service.namespace}/{service.full_name}")
    all_pods = includes_all_pods(service.allowed_cidrs, deployment.unmatched_pod_cidr)
    return replace(
        service,
        outer_host=own or general,
        has_mysql_port=deployment.has_mysql_port,
        admits_all_pods=all_pods,
    )


def with_client_route(
    service: Service,
    neighbours: Sequence[Service],
    memory: IdleMemory,
    reported: Reported,
    replicas: Sequence[ReplicaSeen],
) -> Service:
    """Adds where to route its clients now."""
    serving = rids(replicas, gets_clients)
    ported = replace(service, activator_port=activator_port(service, neighbours))
    front = front_of(ported, memory, reported.phase, anyone_serves=bool(serving))
    placement = reported.status.placement or Placement(routing=service.routing)
    return with_placement(replace(ported, front=front), placement, serving)


def desired_replicas(
    deployment: Deployment, warehouse: Warehouse | None, service: Service
) -> WantedReplicas:
    if warehouse is None:
        return WantedReplicas(replicas=service.replicas, spec_hash="", units=service.size.units)
    made_of = (deployment, warehouse, service.without_tls_if_deleted)
    return WantedReplicas(
        replicas=service.replicas,
        spec_hash=spec_hash(*made_of),
        units=service.size.units,
        request=full_request(digest_of(request_of(*made_of)), settings_digest(service)),
        has_cache=uses_bucket(warehouse),
        problem=service.replica_config.problem or why_image_is_refused(*made_of),
    )


def is_server_config_known(found: tuple[Warehouse, ReportedWarehouse] | None) -> bool:
    """The configuration of the servers depends on the restore source and on the encryption."""
    return found is not None and found[0].source_known and found[0].has_keys


def keeper_has_majority(found: tuple[Warehouse, ReportedWarehouse] | None) -> bool:
    if found is None:
        return False
    warehouse, reported = found
    keeper = reported.status.keeper
    counted = warehouse.keeper.replicas if keeper.counted is None else keeper.counted
    return keeper.founded is not False and (keeper.ready or 0) > counted // 2


def survivors_of(service: Service, peers: Sequence[Peer]) -> list[Peer]:
    """Returns the replicas that can prove that they have all parts: first those of this service,
    then those of other services that write."""
    able = [peer for peer in peers if peer.service == service.name or not peer.read_only]
    return sorted(able, key=lambda peer: peer.service != service.name)
