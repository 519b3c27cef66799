"""Buckets: names that are taken everywhere, keys, and what protects objects from deletion."""

from __future__ import annotations

import re

from clickhouse_byoc.local.gcp.access.policies import policy, put_policy
from clickhouse_byoc.local.gcp.call import Answer, Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document, service
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.kms.use import require_usable
from clickhouse_byoc.local.gcp.store import Entry, fingerprint, merge_patch, timestamp

COLLECTION = "storage.buckets"
OBJECTS = "storage.objects"
NAME = re.compile(r"[a-z0-9][a-z0-9_.-]{1,61}[a-z0-9]")
MULTI_REGIONS = frozenset({"ASIA", "EU", "US"})
CLASSES = frozenset({"ARCHIVE", "COLDLINE", "NEARLINE", "STANDARD"})
WEEK_S, SHORTEST_SOFT_DELETE_S, LONGEST_SOFT_DELETE_S = 604800, 604800, 7776000
SWITCH_BACK_PERIOD_S = 90 * 24 * 60 * 60


def bucket(call: Call) -> Entry:
    name = call.match.names["bucket"]
    found = call.store.find(f"storage/b/{name}")
    if found is None:
        raise ApiError(404, "The specified bucket does not exist.")
    for parameter, same in (("ifMetagenerationMatch", True), ("ifMetagenerationNotMatch", False)):
        wanted = call.query.get(parameter)
        if wanted is not None and (wanted == found.document["metageneration"]) is not same:
            text = "At least one of the pre-conditions you specified did not hold."
            raise ApiError(412, text)
    return found


def insert(call: Call) -> Document:
    name = call.body["name"]
    if not NAME.fullmatch(name) or name.startswith("goog") or ".." in name:
        raise invalid(f"Invalid bucket name: '{name}'")
    taken = call.store.find(f"storage/b/{name}")
    if taken:
        own = taken.document["projectNumber"] == call.cloud.projects.number_of(call.project)
        text = (
            "Your previous request to create the named bucket succeeded and you already own it."
            if own
            else "The requested bucket name is not available. The bucket namespace is shared by all"
            " users of the system. Please select a different name and try again."
        )
        raise ApiError(409, text, reason="conflict")
    now = call.store.now()
    location = call.body.get("location", "US").upper()
    if location.lower() not in service("compute").regions and location not in MULTI_REGIONS:
        raise invalid(f"The specified location constraint is not valid: '{location}'.")
    document = {
        "generation": call.store.new_id(),
        "kind": "storage#bucket",
        "rpo": "DEFAULT" if location in MULTI_REGIONS else None,
        "storageClass": "STANDARD",
        **call.body,
        "id": name,
        "location": location,
        "locationType": "multi-region" if location in MULTI_REGIONS else "region",
        "metageneration": "0",
        "projectNumber": call.cloud.projects.number_of(call.project),
        "selfLink": f"https://www.googleapis.com/storage/v1/b/{name}",
        "timeCreated": now,
    }
    document = {field: value for field, value in document.items() if value is not None}
    entry = call.store.add(f"storage/b/{name}", COLLECTION, complete_bucket(call, document, {}))
    call.store.add(f"storage/b/{name}:policy", "policies", first_policy(call.project, document))
    return entry.document


def first_policy(project: str, document: Document) -> Document:
    """What Google gives to those who have a basic role on the project."""
    owners = [f"projectEditor:{project}", f"projectOwner:{project}"]
    bindings = [
        {"role": "roles/storage.legacyBucketOwner", "members": owners},
        {"role": "roles/storage.legacyBucketReader", "members": [f"projectViewer:{project}"]},
    ]
    return {"bindings": bindings, "etag": "CAE=", "version": 1}


def complete_bucket(call: Call, new: Document, old: Document) -> Document:
    """Adds the derived fields, and rejects invalid settings."""
    now = call.store.now()
    if new["storageClass"] not in CLASSES:
        raise invalid(f"Invalid argument: storage class '{new['storageClass']}'.")
    config = new.get("iamConfiguration") or {}
    access = config.get("uniformBucketLevelAccess") or {"enabled": False}
    before = (old.get("iamConfiguration") or {}).get("uniformBucketLevelAccess") or {}
    if access["enabled"]:
        until = timestamp(call.store.clock() + SWITCH_BACK_PERIOD_S)
        access = {"enabled": True, "lockedTime": before.get("lockedTime", until)}
    else:
        access = {"enabled": False}
    new["iamConfiguration"] = {
        "publicAccessPrevention": "inherited",
        **config,
        "bucketPolicyOnly": access,
        "uniformBucketLevelAccess": access,
    }
    if (new.get("autoclass") or {}).get("enabled"):
        times = {"terminalStorageClassUpdateTime": now, "toggleTime": now}
        new["autoclass"] = {"terminalStorageClass": "NEARLINE", **times, **new["autoclass"]}
    new["softDeletePolicy"] = soft_deletion(new, now)
    retention(new, old, now)
    key = (new.get("encryption") or {}).get("defaultKmsKeyName")
    if key and key != (old.get("encryption") or {}).get("defaultKmsKeyName"):
        require_usable(call, key, "storage", new["location"])
    if not (new.get("lifecycle") or {}).get("rule"):
        new.pop("lifecycle", None)
    new["metageneration"] = str(int(new["metageneration"]) + 1)
    new["updated"] = now
    new["etag"] = fingerprint(new)
    return new


def soft_deletion(new: Document, now: str) -> Document:
    given = new.get("softDeletePolicy") or {}
    seconds = int(given.get("retentionDurationSeconds", WEEK_S))
    if seconds and not SHORTEST_SOFT_DELETE_S <= seconds <= LONGEST_SOFT_DELETE_S:
        raise invalid(
            "Soft delete policy retention duration must be 0 or from 7 to 90 days, not"
            f" {seconds} seconds."
        )
    if not seconds:
        return {"retentionDurationSeconds": "0"}
    return {"effectiveTime": now, **given, "retentionDurationSeconds": str(seconds)}


def retention(new: Document, old: Document, now: str) -> None:
    before = old.get("retentionPolicy") or {}
    after = new.get("retentionPolicy") or {}
    shorter = int(after.get("retentionPeriod", 0)) < int(before.get("retentionPeriod", 0))
    if before.get("isLocked") and shorter:
        name = new["name"]
        raise ApiError(
            403,
            f"Cannot reduce retention duration of a locked Retention Policy for bucket '{name}'.",
        )
    if not after.get("retentionPeriod"):
        new.pop("retentionPolicy", None)
        return
    locked = {"isLocked": True} if before.get("isLocked") else {}
    period = str(after["retentionPeriod"])
    new["retentionPolicy"] = {"effectiveTime": now, "retentionPeriod": period, **locked}


def lock_retention(call: Call) -> Document:
    entry = bucket(call)
    if "ifMetagenerationMatch" not in call.query:
        raise invalid("Required parameter: ifMetagenerationMatch", "required")
    held = entry.document.get("retentionPolicy")
    if not held:
        raise invalid("The bucket has no retention policy to lock.")
    entry.document["retentionPolicy"] = held | {"isLocked": True}
    return entry.document


def patch(call: Call) -> Document:
    entry = bucket(call)
    old = entry.document
    for field in ("location", "name"):
        if field in call.body and call.body[field] not in (old[field], old[field].lower()):
            raise invalid(f"The field {field} of a bucket cannot be changed.")
    entry.document = complete_bucket(call, merge_patch(old, call.body), old)
    return entry.document


def list_buckets(call: Call) -> Document:
    number = call.cloud.projects.number_of(call.project)
    prefix = call.query.get("prefix", "")
    found = [e.document for e in call.store.entries_of(COLLECTION, f"storage/b/{prefix}")]
    items = [document for document in found if document["projectNumber"] == number]
    return {"kind": "storage#buckets", "items": items}


def delete(call: Call) -> Answer:
    entry = bucket(call)
    if next(call.store.entries_of(OBJECTS, f"{entry.name}/o/"), None):
        raise ApiError(409, "The bucket you tried to delete is not empty.", reason="conflict")
    call.store.remove(entry.name)
    call.store.remove(f"{entry.name}:policy")
    return Answer(status=204)


def get_policy(call: Call) -> Document:
    entry = bucket(call)
    return as_storage(entry, policy(call.store, entry.name))


def set_policy(call: Call) -> Document:
    entry = bucket(call)
    uniform = entry.document["iamConfiguration"]["uniformBucketLevelAccess"]["enabled"]
    if not uniform and any("condition" in b for b in call.body.get("bindings") or ()):
        raise invalid("Conditions need uniform bucket-level access.", "invalid")
    held = policy(call.store, entry.name)
    if call.body.get("etag", held["etag"]) != held["etag"]:
        raise ApiError(412, "At least one of the pre-conditions you specified did not hold.")
    return as_storage(entry, put_policy(call, entry.name, call.body))


def as_storage(entry: Entry, held: Document) -> Document:
    name = f"projects/_/buckets/{entry.document['name']}"
    return {"kind": "storage#policy", "resourceId": name, **held}


def service_account(call: Call) -> Document:
    number = call.cloud.projects.number_of(call.project)
    email = f"service-{number}@gs-project-accounts.iam.gserviceaccount.com"
    return {"email_address": email, "kind": "storage#serviceAccount"}


def layout(call: Call) -> Document:
    document = bucket(call).document
    return {"bucket": document["name"], "location": document["location"]}


def managed_folders(call: Call) -> Document:
    """Managed folders cannot be created here, but gcloud lists them before it deletes a bucket."""
    bucket(call)
    return {"kind": "storage#managedFolders"}


HANDLERS: dict[str, Handler] = {
    f"{COLLECTION}.insert": insert,
    f"{COLLECTION}.get": lambda call: bucket(call).document,
    f"{COLLECTION}.list": list_buckets,
    f"{COLLECTION}.patch": patch,
    f"{COLLECTION}.update": patch,
    f"{COLLECTION}.delete": delete,
    f"{COLLECTION}.lockRetentionPolicy": lock_retention,
    f"{COLLECTION}.getIamPolicy": get_policy,
    f"{COLLECTION}.setIamPolicy": set_policy,
    f"{COLLECTION}.getStorageLayout": layout,
    "storage.managedFolders.list": managed_folders,
    "storage.projects.serviceAccount.get": service_account,
}
