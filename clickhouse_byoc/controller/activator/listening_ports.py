"""Listening ports, their protocols, and the matching ports of the replicas."""

from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.contract.ports import (
    HTTP_PORT,
    HTTPS_PORT,
    MYSQL_PORT,
    NATIVE_TLS_PORT,
    TCP_PORT,
)
from clickhouse_byoc.controller.activator.first_bytes import (
    TrafficKind,
    classify_http,
    classify_mysql,
    classify_native,
)
from clickhouse_byoc.warehouses.manifests.service import ACTIVATOR_OFFSETS


class PortKind(StrEnum):
    HTTP = "http"
    NATIVE = "native"
    MYSQL = "mysql"
    """MySQL clients arrive on the port of the native protocol."""
    HTTPS = "https"
    NATIVE_TLS = "native over TLS"


@dataclass(frozen=True, kw_only=True)
class Listener:
    kind: PortKind
    service_port: int | None = None
    """Port that identifies the service; None if the host name does."""


REPLICA_PORTS = {
    PortKind.HTTP: HTTP_PORT,
    PortKind.NATIVE: TCP_PORT,
    PortKind.MYSQL: MYSQL_PORT,
    PortKind.HTTPS: HTTPS_PORT,
    PortKind.NATIVE_TLS: NATIVE_TLS_PORT,
}
TLS_ENTRIES = {
    HTTPS_PORT: Listener(kind=PortKind.HTTPS),
    NATIVE_TLS_PORT: Listener(kind=PortKind.NATIVE_TLS),
}


def listeners_by_port(service_ports: set[int]) -> dict[int, Listener]:
    """Returns the ports to listen on, each with its kind of traffic."""
    plain = {
        port + offset: Listener(kind=kind, service_port=port)
        for port in service_ports
        for kind, offset in zip((PortKind.HTTP, PortKind.NATIVE), ACTIVATOR_OFFSETS, strict=True)
    }
    return TLS_ENTRIES | plain


CLASSIFIERS = {
    PortKind.HTTP: classify_http,
    PortKind.NATIVE: classify_native,
    PortKind.MYSQL: classify_mysql,
}


def classify_plaintext(kind: PortKind, data: bytes) -> TrafficKind:
    return CLASSIFIERS[kind](data)
