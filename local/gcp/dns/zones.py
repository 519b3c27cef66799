"""Managed zones, which can be deleted only when just Google's own records remain."""

from __future__ import annotations

import re

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.compute.links import find_ready, full_path, link
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.store import Entry, merge_patch

ZONES = "dns.managedZones"
RECORDS = "dns.resourceRecordSets"
NAME = re.compile(r"[a-z](?:[-a-z0-9]{0,61}[a-z0-9])?")
DNS_NAME = re.compile(r"(?:[a-z0-9_*](?:[-a-z0-9_]{0,61}[a-z0-9])?\.)+")
OWN = frozenset({"NS", "SOA"})


def zone(call: Call) -> Entry:
    path = "/".join(call.match.path.split("/")[:4])
    found = call.entry(path)
    if found is None:
        name = call.match.names.get("managedZone", path.rpartition("/")[2])
        raise ApiError(404, f"The 'parameters.managedZone' resource named '{name}' does not exist.")
    return found


def create(call: Call) -> Document:
    name, dns_name = call.body.get("name", ""), call.body.get("dnsName", "")
    if not NAME.fullmatch(name):
        raise invalid(f"Invalid value for 'entity.managedZone.name': '{name}'")
    if not DNS_NAME.fullmatch(dns_name):
        raise invalid(f"Invalid value for 'entity.managedZone.dnsName': '{dns_name}'")
    if "description" not in call.body:
        raise invalid("The 'entity.managedZone.description' parameter is required.", "required")
    path = f"{call.match.path}/{name}"
    if call.entry(path):
        text = f"The resource 'entity.managedZone' named '{name}' already exists"
        raise ApiError(409, text)
    id_ = call.store.new_id()
    document = {
        "cloudLoggingConfig": {"kind": "dns#managedZoneCloudLoggingConfig"},
        "visibility": "public",
        **call.body,
        "creationTime": call.store.now(),
        "id": id_,
        "kind": "dns#managedZone",
        "nameServers": [
            f"ns-cloud-{'abcde'[int(id_) % 5]}{n}.googledomains.com." for n in range(1, 5)
        ],
    }
    resolve_networks(call, document)
    call.store.add(f"dns/{path}", ZONES, document)
    add_own_records(call, path, document)
    return document


def resolve_networks(call: Call, document: Document) -> None:
    networks = (document.get("privateVisibilityConfig") or {}).get("networks") or []
    if document["visibility"] == "public" and networks:
        raise invalid("A public zone is not visible to networks: set visibility to private.")
    for network in networks:
        path = full_path(call, network["networkUrl"])
        find_ready(call.store, path)
        network["networkUrl"] = link(path)


def add_own_records(call: Call, path: str, document: Document) -> None:
    servers, name = document["nameServers"], document["dnsName"]
    soa = f"{servers[0]} cloud-dns-hostmaster.google.com. 1 21600 3600 259200 300"
    for kind, data in (("NS", servers), ("SOA", [soa])):
        record = {
            "kind": "dns#resourceRecordSet",
            "name": name,
            "rrdatas": data,
            "ttl": 21600,
            "type": kind,
        }
        call.store.add(f"dns/{path}/rrsets/{name}/{kind}", RECORDS, record)


def patch(call: Call) -> Document:
    entry = zone(call)
    old = entry.document
    new = merge_patch(old, call.body)
    for field in ("dnsName", "name", "visibility"):
        if new[field] != old[field]:
            raise invalid(f"The field 'entity.managedZone.{field}' cannot be changed.")
    resolve_networks(call, new)
    entry.document = new
    return {
        "id": call.store.new_id(),
        "kind": "dns#operation",
        "startTime": call.store.now(),
        "status": "done",
        "type": "UPDATE",
        "user": call.caller.partition(":")[2],
        "zoneContext": {"newValue": new, "oldValue": old},
    }


def delete(call: Call) -> Document:
    entry = zone(call)
    records = list(call.store.entries_of(RECORDS, f"{entry.name}/rrsets/"))
    if any(record.document["type"] not in OWN for record in records):
        raise invalid(
            f"The resource named '{entry.document['name']}' cannot be deleted because it contains"
            " one or more 'resource records'.",
            "containerNotEmpty",
        )
    for record in records:
        call.store.remove(record.name)
    call.store.remove(entry.name)
    return {}


def list_zones(call: Call) -> Document:
    wanted = call.query.get("dnsName")
    found = [entry.document for entry in call.store.entries_of(ZONES, f"dns/{call.match.path}/")]
    zones = [document for document in found if wanted in (None, document["dnsName"])]
    return {"kind": "dns#managedZonesListResponse", "managedZones": zones}


HANDLERS: dict[str, Handler] = {
    f"{ZONES}.create": create,
    f"{ZONES}.get": lambda call: zone(call).document,
    f"{ZONES}.list": list_zones,
    f"{ZONES}.patch": patch,
    f"{ZONES}.update": patch,
    f"{ZONES}.delete": delete,
}
