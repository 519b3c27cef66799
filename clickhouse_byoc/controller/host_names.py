"""Resolves the host names of sources with the cluster's DNS, which the servers use too."""

import socket
from ipaddress import IPv4Address


def find_addresses(host: str) -> tuple[IPv4Address, ...] | None:
    """Resolves a host name, as a `Resolver`. It blocks for as long as DNS takes, so call it when a
    source is set up or has failed, and not in every pass."""
    try:
        found = socket.getaddrinfo(host, None, socket.AF_INET, socket.SOCK_STREAM)
    except socket.gaierror as error:
        return () if error.errno in (socket.EAI_NONAME, socket.EAI_NODATA) else None
    except UnicodeError:  # a label is empty or too long
        return ()
    return tuple(sorted({IPv4Address(each[4][0]) for each in found}))
