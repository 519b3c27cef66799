"""Every resource type that this plugin has."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from clickhouse_byoc.local.plugins.gcp.compute import (
    address,
    network,
    peering,
    private_service_connect,
    router,
    subnetwork,
    traffic,
)
from clickhouse_byoc.local.plugins.gcp.container import cluster, node_pool
from clickhouse_byoc.local.plugins.gcp.dns import zones
from clickhouse_byoc.local.plugins.gcp.iam import accounts, members, workload_identity
from clickhouse_byoc.local.plugins.gcp.kms import keys
from clickhouse_byoc.local.plugins.gcp.project import service
from clickhouse_byoc.local.plugins.gcp.resource import GcpResource
from clickhouse_byoc.local.plugins.gcp.storage import bucket, bucket_object

ALL: Final[tuple[type[GcpResource], ...]] = (
    *(network.Network, subnetwork.Subnetwork, router.Router, router.RouterNat),
    *(address.Address, address.GlobalAddress, traffic.Firewall, traffic.Route),
    *(peering.NetworkPeering, private_service_connect.ForwardingRule),
    private_service_connect.RegionBackendService,
    private_service_connect.ServiceAttachment,
    *(cluster.Cluster, node_pool.NodePool, service.Service, service.ServiceIdentity),
    *(accounts.Account, accounts.CustomRole, keys.CryptoKey, keys.KeyRing),
    *(workload_identity.WorkloadIdentityPool, workload_identity.WorkloadIdentityPoolProvider),
    *(bucket.Bucket, bucket_object.BucketObject, zones.ManagedZone, zones.RecordSet),
    *(members.BucketMember, members.CryptoKeyMember, members.KeyRingMember),
    *(members.ManagedZoneMember, members.ProjectMember, members.ServiceAccountMember),
)
TYPES: Final[Mapping[str, type[GcpResource]]] = {type_.type_name: type_ for type_ in ALL}
