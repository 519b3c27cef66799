"""Reads what the owner of an existing cluster provides: nodes, volumes and buckets."""

from __future__ import annotations

import base64
import os
from collections.abc import Callable, Iterable, Iterator

from clickhouse_byoc.clouds.data_bucket import DataBucket
from clickhouse_byoc.clouds.kubernetes.bucket_access import BucketAccess, access_from
from clickhouse_byoc.clouds.kubernetes.cloud import open_bucket
from clickhouse_byoc.contract.hosting import (
    BUCKET_SECRET,
    POLICIES_ENFORCED,
    VERIFIED,
    VERIFY_POLICIES,
    hosting_from,
)
from clickhouse_byoc.contract.names import SYSTEM_NAMESPACE
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.kubernetes import limits
from clickhouse_byoc.infra.kubernetes.buckets import bucket_results, from_this_machine
from clickhouse_byoc.infra.preflight.account_check import CheckResult, Outcome
from clickhouse_byoc.infra.preflight.finding import unknown, warning
from clickhouse_byoc.operations.cluster import CONFIG_MAP, NODE, SECRET, Cluster, Kind
from clickhouse_byoc.operations.facts import find_facts

STORAGE_CLASS = Kind(
    group="storage.k8s.io",
    version="v1",
    name="StorageClass",
    plural="storageclasses",
    namespaced=False,
)


def fetch_bucket_access(cluster: Cluster) -> BucketAccess:
    data = cluster.get(SECRET, BUCKET_SECRET, SYSTEM_NAMESPACE).get("data") or {}
    return access_from({name: base64.b64decode(text).decode() for name, text in data.items()})


def open_own_bucket(cluster: Cluster, name: str) -> DataBucket:
    """Opens the bucket with the deployment's keys, or else with this process's credentials."""
    return open_bucket(from_this_machine(fetch_bucket_access(cluster), os.environ), name)


def find_limits(cluster: Cluster) -> list[str]:
    """Returns a line for each guarantee that does not hold in this cluster or was not checked."""
    facts = find_facts(cluster)
    hosting = hosting_from(facts)
    if hosting is None:
        return []
    buckets = {purpose: facts[f"{purpose}_bucket"] for purpose in ("data", "backup")}
    steps: dict[str, Callable[[], Iterable[CheckResult]]] = {
        "nodes": lambda: limits.node_results(hosting, cluster.list(NODE)),
        "volumes": lambda: limits.storage_class_results(
            hosting.storage_class, cluster.list(STORAGE_CLASS)
        ),
        "network": lambda: policy_results(cluster),
        "buckets": lambda: bucket_results(
            fetch_bucket_access(cluster), buckets, os.environ, writes=False
        ),
    }
    results: list[CheckResult] = []
    for area, step in steps.items():
        try:
            results += step()
        except OperationError as error:
            results.append(unknown(area, area, f"Not checked: {error.problem.rstrip('.')}"))
    return [describe(each) for each in results if each.outcome is not Outcome.OK]


def describe(result: CheckResult) -> str:
    subject = "" if result.area == "nodes" else f"{result.subject}: "
    return f"{subject}{result.found}.{f' {result.remedy}.' if result.remedy else ''}"


def policy_results(cluster: Cluster) -> Iterator[CheckResult]:
    recorded = (cluster.find(CONFIG_MAP, VERIFIED, SYSTEM_NAMESPACE) or {}).get("data") or {}
    subject, command = "network policies", VERIFY_POLICIES
    if POLICIES_ENFORCED not in recorded:
        found = "It is not known whether the cluster enforces them"
        yield unknown("network", subject, found, f"{command} finds out")
    elif recorded[POLICIES_ENFORCED] != "true":
        found = "The cluster does not enforce them, so any pod can reach the servers and Keeper"
        yield warning("network", subject, found, f"Fix its network plugin, and run {command}")
