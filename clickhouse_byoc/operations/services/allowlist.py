"""The networks from which clients may connect to a service.

An object without a list allows every client of the load balancers. Callers see that as a list with
0.0.0.0/0; an empty list allows nobody.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.objects import allowlist_from
from clickhouse_byoc.contract.service_spec import AllowedNetwork
from clickhouse_byoc.errors import InvalidRequestError

Entry = dict[str, Any]
ANYWHERE = "0.0.0.0/0"
NOBODY: Entry = {"cidr": "127.0.0.1/32", "description": "nobody"}
"""No client has this address."""


@dataclass(frozen=True, kw_only=True)
class Network:
    source: str
    """A network or a single address, as written by the caller."""
    description: str = ""

    def entry(self) -> Entry:
        """Returns the network as an entry of `spec.allowlist`."""
        cidr = cidr_of(self.source)
        entry: Entry = {"cidr": cidr}
        if self.source != cidr:
            entry["address"] = self.source
        return entry | ({"description": self.description} if self.description else {})


def cidr_of(source: str) -> str:
    try:
        return str(ipaddress.ip_network(source, strict=False))
    except ValueError as error:
        raise InvalidRequestError(
            f"{source!r} is not a valid network: {error}.",
            "Use an address or a network, such as 10.1.0.0/16.",
        ) from None


def networks(entries: Sequence[Entry] | None) -> list[Network]:
    return shown_networks(allowlist_from(entries or ()))


def shown_networks(allowed: Sequence[AllowedNetwork]) -> list[Network]:
    if not allowed:
        return [Network(source=ANYWHERE)]
    return [
        Network(source=each.address or each.cidr, description=each.description)
        for each in allowed
        if each != AllowedNetwork(**NOBODY)
    ]


def allowlist(admitted: Iterable[Network]) -> list[Entry]:
    """The last entry for a network wins."""
    found = {entry["cidr"]: entry for entry in (each.entry() for each in admitted)}
    return list(found.values()) or [NOBODY]


def changed_allowlist(
    entries: Sequence[Entry] | None, add: Iterable[Network], remove: Iterable[str]
) -> list[Entry]:
    return allowlist_after(allowlist_from(entries or ()), add, remove)


def allowlist_after(
    allowed: Sequence[AllowedNetwork], add: Iterable[Network], remove: Iterable[str]
) -> list[Entry]:
    """Removing an absent network changes nothing."""
    removed = {cidr_of(each) for each in remove}
    kept = [each for each in shown_networks(allowed) if cidr_of(each.source) not in removed]
    return allowlist([*kept, *add])
