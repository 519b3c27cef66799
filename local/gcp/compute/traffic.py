"""Which packets may pass, and where they go: firewall rules and routes."""

from __future__ import annotations

from ipaddress import ip_network

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.kind import Kind
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import invalid

PROTOCOLS = frozenset({"all", "ah", "esp", "icmp", "ipip", "sctp", "tcp", "udp"})
WITH_PORTS = frozenset({"sctp", "tcp", "udp", "6", "17", "132"})
NEXT_HOPS = ("nextHopGateway", "nextHopIlb", "nextHopInstance", "nextHopIp", "nextHopVpnTunnel")


def fill_firewall(call: Call, new: Document, old: Document) -> None:
    if bool(new.get("allowed")) is bool(new.get("denied")):
        raise invalid("Exactly one of 'allowed' and 'denied' must be specified.", "required")
    new.setdefault("direction", "INGRESS")
    new.setdefault("priority", 1000)
    new.setdefault("disabled", False)
    new.setdefault("logConfig", {"enable": False})
    if not 0 <= new["priority"] <= 65535:
        raise invalid(f"Invalid value for field 'resource.priority': '{new['priority']}'.")
    incoming = new["direction"] == "INGRESS"
    for field in ("sourceRanges", "sourceTags", "sourceServiceAccounts"):
        if new.get(field) and not incoming:
            raise invalid(f"Invalid value for field 'resource.{field}'. It is for INGRESS only.")
    if incoming and not any(new.get(f) for f in ("sourceRanges", "sourceTags")):
        new.setdefault("sourceRanges", ["0.0.0.0/0"])
    if not incoming and not new.get("destinationRanges"):
        new["destinationRanges"] = ["0.0.0.0/0"]
    for field in ("sourceRanges", "destinationRanges"):
        for text in new.get(field) or ():
            require_network(field, text)
    for rule in new.get("allowed") or new["denied"]:
        require_protocol(rule)


def require_network(field: str, text: str) -> None:
    try:
        ip_network(text)
    except ValueError as error:
        raise invalid(f"Invalid value for field 'resource.{field}': '{text}'. {error}") from None


def require_protocol(rule: Document) -> None:
    protocol = rule.get("IPProtocol", "")
    if protocol.lower() not in PROTOCOLS and not protocol.isdigit():
        raise invalid(f"Invalid value for field 'resource.allowed.IPProtocol': '{protocol}'.")
    if rule.get("ports") and protocol.lower() not in WITH_PORTS:
        raise invalid(f"Ports may not be specified with the protocol '{protocol}'.")
    for ports in rule.get("ports") or ():
        ends = ports.split("-")
        if len(ends) > 2 or not all(end.isdigit() and int(end) <= 65535 for end in ends):
            raise invalid(f"Invalid value for field 'resource.allowed.ports': '{ports}'.")


def fill_route(call: Call, new: Document, old: Document) -> None:
    require_network("destRange", new["destRange"])
    hops = [name for name in NEXT_HOPS if new.get(name)]
    if len(hops) != 1:
        raise invalid(f"Exactly one next hop must be specified, not {hops}.", "required")


FIREWALLS = Kind(
    collection="compute.firewalls",
    noun="firewall",
    changeable=frozenset(
        {
            *("allowed", "denied", "description", "destinationRanges", "disabled", "logConfig"),
            *("priority", "sourceRanges", "sourceServiceAccounts", "sourceTags"),
            *("targetServiceAccounts", "targetTags"),
        }
    ),
    fill=fill_firewall,
)
ROUTES = Kind(collection="compute.routes", noun="route", fill=fill_route)
