"""Inserts that return only when replicas in two zones have their rows.

A quorum counts replicas, not zones. So the service has at most one replica in each zone.
"""

from collections.abc import Mapping
from datetime import timedelta
from typing import Any

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.names import SERVICE_LABEL, SPEC_HASH_LABEL
from clickhouse_byoc.warehouses.server.xml_document import Node

MIN_QUORUM = 2
"""The quorum is a number, because `auto` is the majority of all replicas, even sleeping ones."""
QUORUM_TIMEOUT = timedelta(seconds=60)
"""This is shorter than the 120 seconds for which a client waits for an asynchronous insert."""


def quorum_of(service: Service) -> int:
    return max(MIN_QUORUM, int(dict(service.settings).get("insert_quorum", 0)))


def quorum_settings(service: Service) -> dict[str, Node]:
    """These settings take precedence over those of the service."""
    if not service.zone_safe_inserts:
        return {}
    return {
        "insert_quorum": quorum_of(service),
        "insert_quorum_timeout": QUORUM_TIMEOUT // timedelta(milliseconds=1),
        "wait_for_async_insert": True,
    }


def one_in_each_zone(service: Service, labels: Mapping[str, str]) -> dict[str, Any]:
    """Returns pod fields. Replicas of another definition do not count, or no resize could begin."""
    if not service.zone_safe_inserts:
        return {}
    alike = {name: labels[name] for name in (SERVICE_LABEL, SPEC_HASH_LABEL)}
    term = {"topologyKey": "topology.kubernetes.io/zone", "labelSelector": {"matchLabels": alike}}
    return {
        "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    }
