"""Listening ports, their protocols, and the matching ports of the replicas."""

from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.contract.ports import HTTP_PORT, HTTPS_PORT, NATIVE_TLS_PORT, TCP_PORT
from clickhouse_byoc.controller.activator.first_bytes import FirstWords, http_words, native_words
from clickhouse_byoc.warehouses.manifests.service import ACTIVATOR_OFFSETS


class PortKind(StrEnum):
    HTTP = "http"
    NATIVE = "native"
    HTTPS = "https"
    NATIVE_TLS = "native over TLS"


@dataclass(frozen=True, kw_only=True)
class Entry:
    kind: PortKind
    service_port: int | None = None
    """Port that identifies the service; None if the host name does."""


REPLICA_PORTS = {
    PortKind.HTTP: HTTP_PORT,
    PortKind.NATIVE: TCP_PORT,
    PortKind.HTTPS: HTTPS_PORT,
    PortKind.NATIVE_TLS: NATIVE_TLS_PORT,
}
TLS_ENTRIES = {
    HTTPS_PORT: Entry(kind=PortKind.HTTPS),
    NATIVE_TLS_PORT: Entry(kind=PortKind.NATIVE_TLS),
}


def entries(service_ports: set[int]) -> dict[int, Entry]:
    """Ports to listen on."""
    plain = {
        port + offset: Entry(kind=kind, service_port=port)
        for port in service_ports
        for kind, offset in zip((PortKind.HTTP, PortKind.NATIVE), ACTIVATOR_OFFSETS, strict=True)
    }
    return TLS_ENTRIES | plain


def plain_words(kind: PortKind, data: bytes) -> FirstWords:
    return http_words(data) if kind is PortKind.HTTP else native_words(data)
