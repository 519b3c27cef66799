"""Record sets, changed one by one or in an atomic batch."""

from __future__ import annotations

from ipaddress import IPv4Address, IPv6Address

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.dns.zones import DNS_NAME, OWN, RECORDS, zone
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.store import Entry

CHANGES = "dns.changes"
ADDRESSES = {"A": IPv4Address, "AAAA": IPv6Address}


def path_of(held_by: Entry, record: Document) -> str:
    return f"{held_by.name}/rrsets/{record.get('name')}/{record.get('type')}"


def check_record(call: Call, held_by: Entry, record: Document, where: str) -> Document:
    name, kind = record.get("name", ""), record.get("type", "")
    zone_name = held_by.document["dnsName"]
    if not DNS_NAME.fullmatch(name) or not f".{name}".endswith(f".{zone_name}"):
        raise invalid(f"Invalid value for '{where}.name': '{name}'")
    if not record.get("rrdatas") and not record.get("routingPolicy"):
        raise invalid(f"The '{where}.rrdata' parameter is required.", "required")
    for data in record.get("rrdatas") or ():
        if kind in ADDRESSES and not is_address(kind, data):
            raise invalid(f"Invalid value for '{where}.rrdata': '{data}'")
    others = [
        entry.document["type"]
        for entry in call.store.entries_of(RECORDS, f"{held_by.name}/rrsets/{name}/")
        if entry.document["type"] != kind
    ]
    if others and (kind == "CNAME" or "CNAME" in others):
        raise invalid(
            f"The resource record set '{where}' is invalid because the DNS name '{name}' may have"
            " either one CNAME resource record set or resource record sets of other types, but not"
            " both.",
            "cnameResourceRecordSetConflict",
        )
    return {"kind": "dns#resourceRecordSet", "ttl": 300, **record}


def is_address(kind: str, text: str) -> bool:
    try:
        ADDRESSES[kind](text)
    except ValueError:
        return False
    return True


def change(call: Call) -> Document:
    held_by = zone(call)
    additions, deletions = call.body.get("additions") or [], call.body.get("deletions") or []
    if not additions and not deletions:
        raise invalid("The 'entity.change' parameter is required but was missing.", "required")
    gone = set()
    for index, record in enumerate(deletions):
        entry = call.store.find(path_of(held_by, record))
        same = entry and all(
            entry.document.get(field) == record.get(field) for field in ("rrdatas", "ttl")
        )
        if entry is None or not same:
            code, what = (404, "does not exist") if entry is None else (412, "has changed")
            named = f"{record.get('name')} ({record.get('type')})"
            raise ApiError(code, f"The 'entity.change.deletions[{index}]' {named} {what}.")
        gone.add(entry.name)
    for name in gone:
        call.store.remove(name)
    added: dict[str, Document] = {}
    try:
        for index, record in enumerate(additions):
            added |= prepare_addition(call, held_by, record, f"entity.change.additions[{index}]")
    except ApiError:
        for record in deletions:
            whole = {"kind": "dns#resourceRecordSet", **record}
            call.store.add(path_of(held_by, record), RECORDS, whole)
        raise
    for name, record in added.items():
        call.store.add(name, RECORDS, record)
    id_ = call.store.new_id()
    done = {
        **call.body,
        "id": id_,
        "kind": "dns#change",
        "startTime": call.store.now(),
        "status": "done",
    }
    return call.store.add(f"{held_by.name}/changes/{id_}", CHANGES, done).document


def prepare_addition(
    call: Call, held_by: Entry, record: Document, where: str
) -> dict[str, Document]:
    path = path_of(held_by, record)
    if call.store.find(path):
        named = f"{record['name']} ({record['type']})"
        raise ApiError(409, f"The resource '{where}' named '{named}' already exists")
    return {path: check_record(call, held_by, record, where)}


def create(call: Call) -> Document:
    held_by = zone(call)
    ((name, record),) = prepare_addition(call, held_by, call.body, "entity.rrset").items()
    return call.store.add(name, RECORDS, record).document


def require_record(call: Call) -> Entry:
    zone(call)
    entry = call.entry()
    if entry is None:
        name = call.match.names["name"]
        raise ApiError(404, f"The 'parameters.name' resource named '{name}' does not exist.")
    return entry


def patch(call: Call) -> Document:
    entry = require_record(call)
    new = {**entry.document, **call.body}
    entry.document = check_record(call, zone(call), new, "entity.rrset")
    return entry.document


def delete(call: Call) -> Document:
    entry = require_record(call)
    if entry.document["type"] in OWN and entry.document["name"] == zone(call).document["dnsName"]:
        raise invalid(f"The zone needs its record set {entry.document['type']}.")
    call.store.remove(entry.name)
    return {}


def list_records(call: Call) -> Document:
    below = f"{zone(call).name}/rrsets/"
    name, kind = call.query.get("name"), call.query.get("type")
    records = [
        entry.document
        for entry in call.store.entries_of(RECORDS, below)
        if name in (None, entry.document["name"]) and kind in (None, entry.document["type"])
    ]
    answer: Document = {"kind": "dns#resourceRecordSetsListResponse"}
    return answer | ({"rrsets": records} if records else {})


HANDLERS: dict[str, Handler] = {
    f"{CHANGES}.create": change,
    f"{CHANGES}.get": lambda call: call.require_entry().document,
    f"{RECORDS}.create": create,
    f"{RECORDS}.get": lambda call: require_record(call).document,
    f"{RECORDS}.list": list_records,
    f"{RECORDS}.patch": patch,
    f"{RECORDS}.delete": delete,
}
