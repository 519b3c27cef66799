"""Key rings, keys and their versions. Rings and keys stay for ever; versions can be destroyed."""

from __future__ import annotations

import re
from datetime import datetime

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.compute.regions import all_regions
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, failed_precondition, invalid
from clickhouse_byoc.local.gcp.iam.soft_deletion import apply_update_mask
from clickhouse_byoc.local.gcp.kms.cipher import new_material
from clickhouse_byoc.local.gcp.store import Entry, Store, timestamp

RINGS = "cloudkms.projects.locations.keyRings"
KEYS = f"{RINGS}.cryptoKeys"
VERSIONS = f"{KEYS}.cryptoKeyVersions"
NAMES = {RINGS: "KeyRing", KEYS: "CryptoKey", VERSIONS: "CryptoKeyVersion"}
ID = re.compile(r"[a-zA-Z0-9_-]{1,63}")
MULTI_REGIONS = frozenset({"asia", "europe", "global", "us"})
DAY_S = 24 * 60 * 60
DESTROYED_AFTER_S = 30 * DAY_S
FIELDS = frozenset({"labels", "nextRotationTime", "rotationPeriod", "versionTemplate"})
DEFAULT_TEMPLATE = {"algorithm": "GOOGLE_SYMMETRIC_ENCRYPTION", "protectionLevel": "SOFTWARE"}


def require_entry(call: Call, path: str = "") -> Entry:
    path = path or call.resource
    entry = call.entry(path)
    if entry is None:
        kind = {2: "KeyRing", 4: "CryptoKey", 6: "CryptoKeyVersion"}.get(path.count("/") - 3, "")
        raise ApiError(404, f"{kind} {path} not found.")
    return entry


def create_ring(call: Call) -> Document:
    regions = {region["name"] for region in all_regions(call)}
    if call.location not in regions | MULTI_REGIONS:
        raise ApiError(404, f"The location {call.location} was not found.")
    path = new_path(call, "keyRingId")
    document = {"createTime": call.store.now(), "name": path}
    return call.store.add(f"cloudkms/{path}", RINGS, document).document


def new_path(call: Call, parameter: str) -> str:
    id_ = call.query.get(parameter, "")
    if not ID.fullmatch(id_):
        raise invalid(f"{parameter} {id_!r} must match [a-zA-Z0-9_-]{{1,63}}.", "badRequest")
    path = f"{call.match.path}/{id_}"
    if call.entry(path):
        raise ApiError(409, f"{NAMES[call.method.collection]} {path} already exists.")
    return path


def create_key(call: Call) -> Document:
    require_entry(call)
    path = new_path(call, "cryptoKeyId")
    if call.body.get("purpose") in (None, "CRYPTO_KEY_PURPOSE_UNSPECIFIED"):
        raise invalid("The field purpose must be set.", "badRequest")
    document = {
        "createTime": call.store.now(),
        "destroyScheduledDuration": f"{DESTROYED_AFTER_S}s",
        **call.body,
        "name": path,
        "versionTemplate": {**DEFAULT_TEMPLATE, **(call.body.get("versionTemplate") or {})},
    }
    require_rotation(document)
    entry = call.store.add(f"cloudkms/{path}", KEYS, document)
    if call.query.get("skipInitialVersionCreation") != "true":
        version = add_version(call.store, entry)
        if document["purpose"] == "ENCRYPT_DECRYPT":
            document["primary"] = version
    return document


def require_rotation(document: Document) -> None:
    period = document.get("rotationPeriod")
    if period and document.get("purpose") != "ENCRYPT_DECRYPT":
        raise invalid("Only keys with purpose ENCRYPT_DECRYPT can be rotated.", "badRequest")
    if period and 0 < float(period.removesuffix("s")) < DAY_S:
        raise invalid("The rotation period must be at least 24 hours.", "badRequest")


def add_version(store: Store, key: Entry) -> Document:
    number = sum(1 for _ in store.entries_of(VERSIONS, f"{key.name}/")) + 1
    path = f"{key.document['name']}/cryptoKeyVersions/{number}"
    now = store.now()
    document = {
        **key.document["versionTemplate"],
        "createTime": now,
        "generateTime": now,
        "name": path,
        "state": "ENABLED",
    }
    store.add(f"cloudkms/{path}", VERSIONS, document)
    store.add(f"cloudkms/{path}:material", "materials", {"key": new_material()})
    return document


def create_version(call: Call) -> Document:
    key = require_entry(call)
    return add_version(call.store, key)


def rotate_if_due(store: Store, key: Entry) -> None:
    due, period = key.document.get("nextRotationTime"), key.document.get("rotationPeriod")
    if due and period and datetime.fromisoformat(due).timestamp() <= store.clock():
        following = store.clock() + float(period.removesuffix("s"))
        primary = add_version(store, key)
        new = {"nextRotationTime": timestamp(following), "primary": primary}
        key.document = key.document | new


def get_key(call: Call) -> Document:
    key = require_entry(call)
    rotate_if_due(call.store, key)
    primary = key.document.get("primary")
    if primary:
        key.document["primary"] = require_entry(call, primary["name"]).document
    return key.document


def patch_key(call: Call) -> Document:
    key = require_entry(call)
    new = apply_update_mask(call, key.document, FIELDS)
    require_rotation(new)
    key.document = new
    return key.document


def set_primary(call: Call) -> Document:
    key = require_entry(call)
    path = f"{call.resource}/cryptoKeyVersions/{call.body.get('cryptoKeyVersionId')}"
    key.document = key.document | {"primary": require_entry(call, path).document}
    return key.document


def patch_version(call: Call) -> Document:
    version = require_entry(call)
    wanted = call.body.get("state")
    if wanted not in ("ENABLED", "DISABLED") or version.document["state"] not in (
        *("ENABLED", "DISABLED"),
    ):
        state = version.document["state"]
        raise failed_precondition(f"{call.resource} cannot change from {state} to {wanted}.")
    version.document = version.document | {"state": wanted}
    return version.document


def destroy(call: Call) -> Document:
    version = require_entry(call)
    key = require_entry(call, call.resource.rpartition("/cryptoKeyVersions/")[0])
    after_s = float(key.document["destroyScheduledDuration"].removesuffix("s"))
    if version.document["state"].startswith("DESTROY"):
        raise failed_precondition(f"{call.resource} is already scheduled for destruction.")
    time = timestamp(call.store.clock() + after_s)
    version.document = version.document | {"state": "DESTROY_SCHEDULED", "destroyTime": time}
    return version.document


def restore(call: Call) -> Document:
    version = require_entry(call)
    if version.document["state"] != "DESTROY_SCHEDULED":
        raise failed_precondition(f"{call.resource} is not scheduled for destruction.")
    kept = {k: v for k, v in version.document.items() if k != "destroyTime"}
    version.document = kept | {"state": "DISABLED"}
    return version.document


def list_handler(field: str, collection: str) -> Handler:
    def answer(call: Call) -> Document:
        below = f"cloudkms/{call.match.path}/"
        items = [
            entry.document
            for entry in call.store.entries_of(collection, below)
            if "/" not in entry.name.removeprefix(below)
        ]
        return {field: items, "totalSize": len(items)} if items else {}

    return answer


HANDLERS: dict[str, Handler] = {
    f"{RINGS}.create": create_ring,
    f"{RINGS}.get": lambda call: require_entry(call).document,
    f"{RINGS}.list": list_handler("keyRings", RINGS),
    f"{KEYS}.create": create_key,
    f"{KEYS}.get": get_key,
    f"{KEYS}.list": list_handler("cryptoKeys", KEYS),
    f"{KEYS}.patch": patch_key,
    f"{KEYS}.updatePrimaryVersion": set_primary,
    f"{VERSIONS}.create": create_version,
    f"{VERSIONS}.get": lambda call: require_entry(call).document,
    f"{VERSIONS}.list": list_handler("cryptoKeyVersions", VERSIONS),
    f"{VERSIONS}.patch": patch_version,
    f"{VERSIONS}.destroy": destroy,
    f"{VERSIONS}.restore": restore,
}
