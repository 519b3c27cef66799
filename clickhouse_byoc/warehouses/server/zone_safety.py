"""Inserts that return only when a second replica has their rows: docs/decisions/0178."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from clickhouse_byoc.contract.limits import INSERT_QUORUM, ZONES
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.names import SERVICE_LABEL, SPEC_HASH_LABEL
from clickhouse_byoc.warehouses.server.xml_document import Node

QUORUM_TIMEOUT_MS = 40_000
"""A waiting insert holds its part, which cannot return meanwhile if it has been set aside."""
DEFINED_TIMEOUT_MS = 60_000
"""No server gets this value. It is in the hash of stored replicas, so a change replaces them."""
AWAITS_NEW_TABLES = "database_replicated_enforce_synchronous_settings"
"""Otherwise CREATE TABLE returns before the other replicas have started the table. An insert then
finds too few of them, or they copy its part without confirming it."""


def quorum_of(service: Service) -> int:
    """Returns the number of replicas that an insert waits for, or 0 if it waits for no other."""
    chosen = dict(service.settings).get("insert_quorum")
    if service.zone_safe_inserts:
        return max(INSERT_QUORUM, int(chosen or 0))
    if service.read_only or service.zone_safe_inserts is False or service.awaits_quorum:
        return 0
    quorum = INSERT_QUORUM if chosen is None else int(chosen)
    return quorum if quorum > 1 else 0


def quorum_settings(service: Service, *, reloaded: bool) -> dict[str, Node]:
    """These settings take precedence over those of the service. Without `reloaded`, it returns
    those that are part of a replica's definition."""
    if not (quorum_of(service) if reloaded else needs_own_zones(service)):
        return {}
    return {
        "insert_quorum": quorum_of(service),
        "insert_quorum_timeout": QUORUM_TIMEOUT_MS if reloaded else DEFINED_TIMEOUT_MS,
        **({"wait_for_async_insert": True} if service.zone_safe_inserts else {}),
        **({AWAITS_NEW_TABLES: True} if reloaded else {}),
    }


def pipe_quorum_of(warehouse: Warehouse, service: Service) -> int:
    """Returns the quorum of the controller's user. A recovery of Keeper needs none, because it
    copies rows into tables with one replica."""
    return 0 if warehouse.recovering else quorum_of(service)


def required_quorum(quorum: int) -> dict[str, Node]:
    """A queue passes the server's own settings to its views. Only a constraint of their definer
    overrides those."""
    return {"insert_quorum": quorum, "constraints": {"insert_quorum": {"min": quorum}}}


def warning_about_replicas(service: Service) -> str:
    """Returns what a primary gives up with too few replicas; empty if it has enough. The replicas
    of the primary also confirm the inserts of secondaries."""
    quorum, fewest = quorum_of(replace(service, awaits_quorum=False)), min(replica_counts(service))
    if not service.is_primary or fewest > quorum:
        return ""
    return (
        f"An insert waits for {quorum} replicas. With {fewest}, inserts fail while one is down or"
        " restarts, unless a secondary runs. Use at least"
        f" {quorum + 1} replicas, or accept the loss of recent rows with a volume: `byoc service"
        f" zone-safe-inserts {service.name} off`."
    )


def needs_own_zones(service: Service) -> bool:
    """Returns whether a replica rather waits for a node than shares a zone with another."""
    return bool(service.zone_safe_inserts) and max(replica_counts(service)) <= ZONES


def replica_counts(service: Service) -> list[int]:
    """Returns the present number of replicas, and those that its range and schedule name."""
    bounds = service.autoscaling.horizontal
    return [
        service.replicas,
        *((bounds.min_replicas, bounds.max_replicas) if bounds else ()),
        *(rule.replicas for rule in service.schedule if rule.replicas),
    ]


def one_in_each_zone(service: Service, labels: Mapping[str, str]) -> dict[str, Any]:
    """Returns pod fields. Replicas of another definition do not count, or no resize could begin."""
    if not needs_own_zones(service):
        return {}
    alike = {name: labels[name] for name in (SERVICE_LABEL, SPEC_HASH_LABEL)}
    term = {"topologyKey": "topology.kubernetes.io/zone", "labelSelector": {"matchLabels": alike}}
    return {
        "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    }
