"""Objects by the JSON API, held in memory: for a deployment's small files, not for data."""

from __future__ import annotations

import base64
import email
import hashlib
import json
from typing import Any

import google_crc32c as _crc32c

from clickhouse_byoc.local.gcp.buckets.buckets import OBJECTS, bucket
from clickhouse_byoc.local.gcp.call import Answer, Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.store import Entry, merge_patch


def insert(call: Call) -> Document:
    held_by = bucket(call)
    metadata, content, content_type = read_upload(call)
    name = call.query.get("name") or metadata.get("name")
    if not name:
        raise invalid("Required", "required")
    path = f"{held_by.name}/o/{name}"
    old = call.store.find(path)
    wanted = call.query.get("ifGenerationMatch")
    if wanted is not None and wanted != (old.document["generation"] if old else "0"):
        raise ApiError(412, "At least one of the pre-conditions you specified did not hold.")
    checksum: Any = _crc32c
    now, generation = call.store.now(), call.store.new_id()
    owner = held_by.document["name"]
    link = f"https://www.googleapis.com/storage/v1/b/{owner}/o/{name.replace('/', '%2F')}"
    document = {
        "contentType": content_type,
        "storageClass": held_by.document["storageClass"],
        **metadata,
        "bucket": owner,
        "crc32c": base64.b64encode(checksum.Checksum(content).digest()).decode(),
        "etag": generation,
        "generation": generation,
        "id": f"{owner}/{name}/{generation}",
        "kind": "storage#object",
        "md5Hash": base64.b64encode(hashlib.md5(content, usedforsecurity=False).digest()).decode(),
        "mediaLink": f"{link}?generation={generation}&alt=media",
        "metageneration": "1",
        "name": name,
        "selfLink": link,
        "size": str(len(content)),
        "timeCreated": now,
        "updated": now,
    }
    call.store.add(f"{path}:content", "contents", {"content": content})
    return call.store.add(path, OBJECTS, document).document


def read_upload(call: Call) -> tuple[Document, bytes, str]:
    """Metadata, content and its type: as one body, or in two parts."""
    if not call.content_type.startswith("multipart/"):
        return {}, call.raw, call.content_type or "application/octet-stream"
    head = f"Content-Type: {call.content_type}\r\n\r\n".encode()
    parts: Any = email.message_from_bytes(head + call.raw).get_payload()
    first, second = parts
    return (
        json.loads(first.get_payload()),
        second.get_payload(decode=True),
        second.get_content_type(),
    )


def require_object(call: Call) -> Entry:
    bucket(call)
    entry = call.store.find(f"storage/{call.resource}")
    if entry is None:
        name = call.match.names["object"]
        raise ApiError(404, f"No such object: {call.match.names['bucket']}/{name}")
    return entry


def get(call: Call) -> Answer | Document:
    entry = require_object(call)
    if call.query.get("alt") != "media":
        return entry.document
    content: bytes = call.store.entries[f"{entry.name}:content"].document["content"]
    return Answer(body=content, content_type=entry.document["contentType"])


def list_objects(call: Call) -> Document:
    held_by, prefix = bucket(call), call.query.get("prefix", "")
    items = [e.document for e in call.store.entries_of(OBJECTS, f"{held_by.name}/o/{prefix}")]
    delimiter = call.query.get("delimiter")
    if not delimiter:
        return {"kind": "storage#objects", **({"items": items} if items else {})}
    inner = [item for item in items if delimiter in item["name"][len(prefix) :]]
    folders = {
        prefix + item["name"][len(prefix) :].partition(delimiter)[0] + delimiter for item in inner
    }
    rest = [item for item in items if item not in inner]
    return {"kind": "storage#objects", "items": rest, "prefixes": sorted(folders)}


def delete(call: Call) -> Answer:
    entry = require_object(call)
    call.store.remove(entry.name)
    call.store.remove(f"{entry.name}:content")
    return Answer(status=204)


def patch(call: Call) -> Document:
    entry = require_object(call)
    new = merge_patch(entry.document, call.body)
    new |= {"metageneration": str(int(new["metageneration"]) + 1), "updated": call.store.now()}
    entry.document = new
    return new


HANDLERS: dict[str, Handler] = {
    f"{OBJECTS}.insert": insert,
    f"{OBJECTS}.get": get,
    f"{OBJECTS}.list": list_objects,
    f"{OBJECTS}.patch": patch,
    f"{OBJECTS}.delete": delete,
}
