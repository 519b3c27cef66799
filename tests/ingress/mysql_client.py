"""PyMySQL through the genuine proxy."""

from __future__ import annotations

import socket
import ssl
from typing import Any

import pymysql

from clickhouse_byoc.contract.ports import MYSQL_TLS_PORT
from tests.ingress.proxy import AUTHORITY, Proxy

TRUSTED = ssl.create_default_context(cadata=AUTHORITY.certificate_pem)
ANY_NAME = ssl.create_default_context(cadata=AUTHORITY.certificate_pem)
ANY_NAME.check_hostname = False


def log_in(
    proxy: Proxy, host: str | None, user: str, password: str, header: bytes = b"", **options: Any
) -> pymysql.Connection:
    """Without a host, the client sends no server name. `header` is that of a load balancer."""
    options = {"ssl": TRUSTED if host else ANY_NAME, "read_timeout": 120} | options
    client = pymysql.connect(
        host=host or proxy.address, user=user, password=password, defer_connect=True, **options
    )
    plain = socket.create_connection((proxy.address, MYSQL_TLS_PORT), timeout=120)
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    plain.sendall(header)
    client.connect(plain)
    return client


def ask(client: pymysql.Connection, statement: str) -> Any:
    """The first value of the result, if there is one."""
    with client.cursor() as cursor:
        cursor.execute(statement)
        return (cursor.fetchone() or [None])[0]
