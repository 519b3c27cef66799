"""Configuration of the Keeper members, which get their number from the environment.

Keeper reloads this file when it changes, and its leader then adds or removes the one member by
which the server list differs. The list is therefore not part of the hash that restarts pods.
"""

from collections.abc import Collection
from datetime import timedelta

from clickhouse_byoc.contract.keeper_ensemble import FIRST_MEMBER, Ensemble, Standing
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.ports import (
    KEEPER_CONTROL_PORT,
    KEEPER_PORT,
    KEEPER_RAFT_PORT,
    METRICS_PORT,
)
from clickhouse_byoc.contract.server_cloud import FromEnv
from clickhouse_byoc.warehouses.manifests.parts import LISTEN_ADDRESS
from clickhouse_byoc.warehouses.server.xml_document import Node, xml_document

ROOT = "/var/lib/clickhouse-keeper"
READY_PATH = "/ready"
STARTUP_TIMEOUT = timedelta(seconds=10)
"""Keeper opens its ports after joining the ensemble, or after this time. With the default of three
minutes, it would be unclear for that long whether a majority is missing or Keeper is not
running."""
KNOWN_TO_CLIENTS = range(FIRST_MEMBER, FIRST_MEMBER + 3)
"""Any majority of up to five members includes one of these three. Clients that know them always
reach a running ensemble, and need no update when members change."""


def keeper_host(warehouse: Warehouse, member: int) -> str:
    name = warehouse.keeper_name
    return f"{name}-{member}.{name}.{warehouse.namespace}.svc.cluster.local"


def keeper_hosts(warehouse: Warehouse) -> list[str]:
    return [keeper_host(warehouse, member) for member in KNOWN_TO_CLIENTS]


def config_file(warehouse: Warehouse, member: int) -> str:
    return f"{warehouse.keeper_name}-{member}.xml"


def config_files(warehouse: Warehouse) -> dict[str, str]:
    """File names and contents. All members get the same list of servers, except that a member in
    preparation is only in its own."""
    ensemble = warehouse.ensemble
    preparing = ensemble.numbers_with({Standing.PREPARING})
    return {
        config_file(warehouse, number): keeper_config(
            warehouse, {*ensemble.listed, number} if number in preparing else ensemble.listed
        )
        for number in range(FIRST_MEMBER, FIRST_MEMBER + ensemble.pods)
    }


def keeper_config(warehouse: Warehouse, servers: Collection[int]) -> str:
    """Raft ignores `listen_host`, and by default listens on all addresses. That differs only where
    pods share a network, so its address is not among the settings that restart pods."""
    raft_address = {"interserver_listen_host": FromEnv(LISTEN_ADDRESS)}
    return xml_document("clickhouse", {**keeper_settings(warehouse, servers), **raft_address})


def keeper_settings(warehouse: Warehouse, servers: Collection[int]) -> dict[str, Node]:
    return {
        "logger": {"level": "information", "console": True},
        "listen_host": FromEnv(LISTEN_ADDRESS),
        "path": f"{ROOT}/",
        "prometheus": {
            "endpoint": "/metrics",
            "port": METRICS_PORT,
            "metrics": True,
            "events": True,
            "asynchronous_metrics": True,
        },
        "keeper_server": {
            "tcp_port": KEEPER_PORT,
            "server_id": FromEnv("KEEPER_SERVER_ID"),
            "log_storage_path": f"{ROOT}/coordination/log",
            "snapshot_storage_path": f"{ROOT}/coordination/snapshots",
            "hostname_checks_enabled": False,
            "four_letter_word_white_list": "ruok,mntr,srvr,stat,conf,isro",
            "http_control": {
                "port": KEEPER_CONTROL_PORT,
                "readiness": {"endpoint": READY_PATH},
            },
            "coordination_settings": {
                "operation_timeout_ms": 10000,
                "session_timeout_ms": 30000,
                "startup_timeout": int(STARTUP_TIMEOUT.total_seconds() * 1000),
                "raft_logs_level": "warning",
            },
            "raft_configuration": {"server": servers_of(warehouse, servers)},
        },
        **resend_marker(warehouse.ensemble),
    }


def servers_of(warehouse: Warehouse, servers: Collection[int]) -> list[Node]:
    coming = warehouse.ensemble.numbers_with({Standing.PREPARING, Standing.JOINING})
    rows: list[Node] = []
    for number in sorted(servers):
        row: dict[str, Node] = {
            "id": number,
            "hostname": keeper_host(warehouse, number),
            "port": KEEPER_RAFT_PORT,
        }
        if number in coming:  # It has no data yet and must not start an election.
            row["start_as_follower"] = True
        rows.append(row)
    return rows


def resend_marker(ensemble: Ensemble) -> dict[str, Node]:
    """The marker changes the content, so that Keeper compares the list with its members again."""
    return {"told_again": ensemble.tellings} if ensemble.tellings else {}
