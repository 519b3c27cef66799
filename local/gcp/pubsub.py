"""Pub/Sub topics and pull subscriptions. A message is delivered until it is acknowledged."""

from __future__ import annotations

import base64
import binascii
import re

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, invalid

TOPICS, SUBSCRIPTIONS = "pubsub.projects.topics", "pubsub.projects.subscriptions"
MESSAGES = "pubsub.messages"
NAME = re.compile(r"(?!goog)[A-Za-z][A-Za-z0-9._~+%-]{2,254}")
MAX_BYTES, MAX_MESSAGES = 10_000_000, 1000
"""The limits per request: https://cloud.google.com/pubsub/quotas"""


def require(call: Call, path: str) -> None:
    if not path or call.entry(path) is None:
        raise ApiError(404, f"Resource not found (resource={path.rpartition('/')[2]}).")


def create(call: Call) -> Document:
    name = call.resource.rpartition("/")[2]
    if not NAME.fullmatch(name):
        raise invalid(f"Invalid resource name given (name={call.resource}).")
    if call.entry():
        raise ApiError(409, f"Resource already exists in the project (resource={name}).")
    document = {**call.body, "name": call.resource}
    return call.store.add(f"pubsub/{call.resource}", call.method.collection, document).document


def subscribe(call: Call) -> Document:
    require(call, call.body.get("topic", ""))
    return create(call)


def size_of(message: Document) -> int:
    if not message.get("data") and not message.get("attributes"):
        raise invalid("One or more messages in the publish request is empty.")
    try:
        return len(base64.b64decode(message.get("data", ""), altchars="-_", validate=True))
    except binascii.Error:
        raise invalid("Invalid value at 'messages.data': Base64 decoding failed.") from None


def publish(call: Call) -> Document:
    require(call, call.resource)
    given = call.body.get("messages") or []
    if not 1 <= len(given) <= MAX_MESSAGES:
        raise invalid(f"The value for message_count must be from 1 to {MAX_MESSAGES}.")
    if sum(map(size_of, given)) > MAX_BYTES:
        raise invalid(f"The value for request_size is too large: the maximum is {MAX_BYTES}.")
    store = call.store
    messages = [each | {"messageId": store.new_id(), "publishTime": store.now()} for each in given]
    for subscription in list(store.entries_of(SUBSCRIPTIONS)):
        if subscription.document["topic"] == call.resource:
            for message in messages:
                store.add(f"{subscription.name}/{message['messageId']}", MESSAGES, message)
    return {"messageIds": [message["messageId"] for message in messages]}


def pull(call: Call) -> Document:
    require(call, call.resource)
    most = int(call.body.get("maxMessages", 0))
    if most < 1:
        raise invalid("A required argument is missing in the request (argument=max_messages).")
    waiting = [
        each.document for each in call.store.entries_of(MESSAGES, f"pubsub/{call.resource}/")
    ]
    received = [{"ackId": each["messageId"], "message": each} for each in waiting[:most]]
    return {"receivedMessages": received} if received else {}


def acknowledge(call: Call) -> Document:
    require(call, call.resource)
    for id_ in call.body.get("ackIds") or ():
        if message := call.entry(f"{call.resource}/{id_}"):
            call.store.remove(message.name)
    return {}


HANDLERS: dict[str, Handler] = {
    f"{SUBSCRIPTIONS}.acknowledge": acknowledge,
    f"{SUBSCRIPTIONS}.create": subscribe,
    f"{SUBSCRIPTIONS}.pull": pull,
    f"{TOPICS}.create": create,
    f"{TOPICS}.publish": publish,
}
