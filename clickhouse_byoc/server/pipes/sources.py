"""Converts the source of a pipe between the formats of ClickPipes and of the Pipe object.

Neither contains credentials.
"""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.pipes.sections import PipeSections
from clickhouse_byoc.contract.pipes.sources import (
    BLOB_SCHEME,
    SOURCE,
    KafkaAuthentication,
    SourceKind,
)
from clickhouse_byoc.contract.schemas.defaults import with_defaults
from clickhouse_byoc.contract.schemas.parts import Schema
from clickhouse_byoc.errors import InvalidRequestError

API_NAMES = {
    SourceKind.BUCKET: "objectStorage",
    SourceKind.KAFKA: "kafka",
    SourceKind.POSTGRES: "postgres",
}
PLAINTEXT = "PLAINTEXT://"
"""ClickPipes has no field that turns TLS off, so a broker's prefix does, as in Kafka's settings."""
COMMAND_FIELDS = ("resyncToken", "keepSlot")
"""Commands set them, and the API does not show them."""


def object_source(source: ReadOnlyDocument) -> Document:
    """Applies the object's defaults, and drops fields that have no effect."""
    kinds = [kind for kind, name in API_NAMES.items() if name in source]
    if len(kinds) != 1:
        raise InvalidRequestError(f"source: set one of {', '.join(API_NAMES.values())}.")
    [kind] = kinds
    fields = dict(source[API_NAMES[kind]])
    if kind is SourceKind.KAFKA:
        fields |= kafka_fields(fields)
    if kind is SourceKind.BUCKET:
        fields |= blob_fields(fields)
    known: Document = known_fields(SOURCE, {kind.value: fields})
    return known


def blob_fields(files: ReadOnlyDocument) -> Document:
    container, path = files.get("azureContainerName"), files.get("path")
    if not (container or path):
        return {}
    url = f"{BLOB_SCHEME}{container}/{str(path).lstrip('/')}"
    if not (container and path) or files.get("url", url) != url:
        raise InvalidRequestError(
            "source.objectStorage: set azureContainerName and path, or else url."
        )
    return {"url": url}


def kafka_fields(kafka: ReadOnlyDocument) -> Document:
    brokers = split_list(kafka.get("brokers", ""))
    plain = {each.removeprefix("SASL_").startswith(PLAINTEXT) for each in brokers}
    if len(plain) > 1:
        raise InvalidRequestError(f"source.kafka.brokers: all or none must start with {PLAINTEXT}.")
    return {
        "brokers": [each.split(PLAINTEXT)[-1] for each in brokers],
        "tls": True not in plain,
        "topics": split_list(kafka.get("topics", "")),
        "offset": kafka.get("offset", {}).get("strategy"),
    }


def split_list(text: str) -> list[str]:
    return [each.strip() for each in text.split(",") if each.strip()]


def known_fields(of: Schema, value: Any) -> Any:
    if isinstance(value, list):
        return [known_fields(of["items"], each) for each in value]
    if not isinstance(value, dict):
        return value
    fields = of["properties"]
    complete = with_defaults(of, value).items()
    return {name: known_fields(fields[name], each) for name, each in complete if name in fields}


def api_source(sections: PipeSections) -> Document:
    """Terraform expects exactly what it has sent. That is the answer until the object is changed in
    another way."""
    [(kind, fields)] = known_fields(SOURCE, sections.source).items()
    sent = sections.sent_source
    shown = without_commands(fields)
    if sent and without_commands(object_source(sent).get(kind, {})) == shown:
        return dict(sent)
    if shown.get("authentication") == KafkaAuthentication.NONE:
        del shown["authentication"]
    if shown.get("url", "").startswith(BLOB_SCHEME):
        container, _, path = shown.pop("url").removeprefix(BLOB_SCHEME).partition("/")
        shown |= {"azureContainerName": container, "path": path}
    if kind == SourceKind.KAFKA:
        prefix = "" if shown.pop("tls") else PLAINTEXT
        shown |= {
            "brokers": ",".join(prefix + each for each in fields["brokers"]),
            "topics": ",".join(fields["topics"]),
            "offset": {"strategy": fields["offset"]},
        }
    return {API_NAMES[kind]: shown}


def without_commands(fields: ReadOnlyDocument) -> Document:
    return {name: value for name, value in fields.items() if name not in COMMAND_FIELDS}
