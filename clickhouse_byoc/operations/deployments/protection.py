"""What protects a deployment's keys and cluster until it is deleted."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.clouds import CLOUDS
from clickhouse_byoc.operations.deployments.listener import Listener

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.deployment import Deployment

Resource = Mapping[str, Any]
KEYS = frozenset(cloud.key_type for cloud in CLOUDS)
CLUSTERS = frozenset(cloud.cluster_type for cloud in CLOUDS)


def protected_keys(resources: Iterable[Resource]) -> frozenset[str]:
    """URNs. Earlier releases did not protect keys."""
    return frozenset(str(r["urn"]) for r in resources if r["type"] in KEYS and r.get("protect"))


def unprotect(deployment: Deployment, urns: Collection[str], listener: Listener) -> None:
    """The next `up` protects them again."""
    from clickhouse_byoc.operations.deployments.pending import refuse_concurrent_engine

    if urns:
        refuse_concurrent_engine(deployment, listener)
        deployment.edit_state("unprotect", *sorted(urns))


def check_cluster(resources: Iterable[Resource]) -> None:
    """The provider would refuse to delete a protected cluster only after everything in it is
    gone. It goes by the state, not by the stack file."""
    for each in resources:
        if each["type"] in CLUSTERS and (each.get("inputs") or {}).get("deletionProtection"):
            raise InvalidRequestError(
                "The cluster is protected from deletion. Nothing was deleted.",
                "Set byoc:cluster.deletionProtection to false and run `byoc up` first.",
            )
