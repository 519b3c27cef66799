"""Distinguish clients, probes and unknown data by the first bytes of a connection without TLS."""

import re
from enum import StrEnum

PROBES = (b"/ping", b"/replicas_status")
METHODS = (b"GET", b"POST", b"PUT", b"HEAD", b"OPTIONS", b"DELETE", b"PATCH")
MAX_PATH_BYTES = 256
NATIVE_HELLO = 0
MAX_CLIENT_NAME_BYTES = 100
MYSQL_HEADER_BYTES, MYSQL_LOGIN_BYTES = 4, range(33, 4097)
PRINTABLE = re.compile(rb"[ -~]*")


class TrafficKind(StrEnum):
    NOT_ALL_YET = "not all yet"
    PROBE = "probe"
    CLIENT = "client"
    NONSENSE = "nonsense"


def classify_http(data: bytes) -> TrafficKind:
    """Checks method and path. `/` without a query is also a probe; it returns `Ok.`"""
    method, space, rest = data.partition(b" ")
    if not space:
        begins = any(known.startswith(method) for known in METHODS)
        return TrafficKind.NOT_ALL_YET if begins else TrafficKind.NONSENSE
    if method not in METHODS:
        return TrafficKind.NONSENSE
    ended = re.search(rb"[ ?\r\n]", rest[:MAX_PATH_BYTES])
    path = rest[: ended.start()] if ended else rest[:MAX_PATH_BYTES]
    if path[:1] not in (b"/", b"") or not PRINTABLE.fullmatch(path):
        return TrafficKind.NONSENSE
    if not ended:
        return TrafficKind.NONSENSE if len(path) == MAX_PATH_BYTES else TrafficKind.NOT_ALL_YET
    asks = method in (b"GET", b"HEAD")
    bare = path == b"/" and ended[0] != b"?"
    return TrafficKind.PROBE if asks and (bare or path in PROBES) else TrafficKind.CLIENT


def classify_native(data: bytes) -> TrafficKind:
    """The native protocol starts with a hello packet and the name of the client program."""
    if data[0] != NATIVE_HELLO:
        return TrafficKind.NONSENSE
    if len(data) == 1:
        return TrafficKind.NOT_ALL_YET
    length, name = data[1], data[2:]
    if not 0 < length <= MAX_CLIENT_NAME_BYTES or not PRINTABLE.fullmatch(name[:length]):
        return TrafficKind.NONSENSE
    return TrafficKind.CLIENT if len(name) >= length else TrafficKind.NOT_ALL_YET


def classify_mysql(data: bytes) -> TrafficKind:
    """The ingress sends the client's login without waiting for a greeting. It starts with its
    length in three bytes, and the sequence number 1. A hello of the native protocol never has a
    zero as its third byte."""
    if len(data) < MYSQL_HEADER_BYTES:
        return TrafficKind.NOT_ALL_YET if data[2:] in (b"", b"\0") else TrafficKind.NONSENSE
    length, sequence = int.from_bytes(data[:3], "little"), data[3]
    is_login = length in MYSQL_LOGIN_BYTES and sequence == 1
    return TrafficKind.CLIENT if is_login else TrafficKind.NONSENSE
