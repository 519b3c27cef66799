"""Protects a deployment's keys, buckets and cluster until it is deleted."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.clouds import CLOUDS
from clickhouse_byoc.operations.deployments.data_at_stake import ALWAYS_EMPTIED
from clickhouse_byoc.operations.deployments.kept_data import service_of
from clickhouse_byoc.operations.deployments.listener import Listener
from clickhouse_byoc.operations.deployments.pending import (
    record,
    refuse_concurrent_engine,
    settle_pending,
)

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.deployment import Deployment

Resource = Mapping[str, Any]
KEYS = frozenset(cloud.key_type for cloud in CLOUDS if cloud.key_type)
CLUSTERS = frozenset(cloud.cluster_type for cloud in CLOUDS if cloud.cluster_type)
CLUSTER_URNS = tuple(f"**{type_}::**" for type_ in sorted(CLUSTERS))
"""The patterns with which the engine targets only a stack's cluster."""


def protected_keys(resources: Iterable[Resource]) -> frozenset[str]:
    """Returns the URNs of the protected keys. Earlier releases did not protect keys."""
    return frozenset(str(r["urn"]) for r in resources if r["type"] in KEYS and r.get("protect"))


def protected_until_removal(resources: Sequence[Resource]) -> frozenset[str]:
    """URNs of the keys, and of a cluster whose volumes are deleted with it."""
    types = {cloud.cluster_type for cloud in CLOUDS if cloud.protects_cluster}
    clusters = {str(r["urn"]) for r in resources if r["type"] in types and r.get("protect")}
    return protected_keys(resources) | clusters


def unprotect(deployment: Deployment, urns: Collection[str], listener: Listener) -> None:
    """The next `up` protects them again."""
    if urns:
        refuse_concurrent_engine(deployment, listener)
        deployment.edit_state("unprotect", *sorted(urns))


def release_buckets(deployment: Deployment, listener: Listener) -> None:
    """Unprotects the buckets in the state, on a cloud where nothing else guards them.

    The program is not run, because it would get no outputs from the resources that a failed or
    deleted deployment lacks.
    """
    settle_pending(deployment, listener, leaving=True)
    refuse_concurrent_engine(deployment, listener)
    state = deployment.decrypted_state()
    services = {service_of({"type": type_}) for type_ in ALWAYS_EMPTIED}
    released = [
        {**each, "protect": False, "retainOnDelete": False}
        if service_of(each) in services
        else each
        for each in state["resources"]
    ]
    record(deployment, state, {**state, "resources": released})


def check_cluster(resources: Iterable[Resource]) -> None:
    """Fails early for a protected cluster, which the provider would refuse to delete only after
    everything in it is gone. The provider reads the state, not the stack file.
    """
    for each in resources:
        if each["type"] in CLUSTERS and (each.get("inputs") or {}).get("deletionProtection"):
            raise InvalidRequestError(
                "The cluster is protected from deletion. Nothing was deleted.",
                "Set byoc:cluster.deletionProtection to false and run"
                " `byoc up --no-policies` first.",
            )
