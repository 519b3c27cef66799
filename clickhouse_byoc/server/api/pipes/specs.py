"""Turns requests into the spec of a Pipe object, or a patch of it, and credentials."""

from __future__ import annotations

from typing import Any

from pydantic import BaseModel, SecretStr

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.pipes.sections import PipeSections
from clickhouse_byoc.contract.pipes.sources import BucketAuthentication, Credential
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.services.changes import apply_patch
from clickhouse_byoc.server.api.pipes.bodies import (
    Credentials,
    NewPipeBody,
    PipeChange,
    Postgres,
    Source,
)
from clickhouse_byoc.server.pipes.sources import api_source, object_source

RESETTABLE = ("authentication", "iamRole", "caCertificate")
"""In a PATCH, null removes these. For other fields, it means that they stay."""
EVENT_HUBS_USER = "$ConnectionString"


def new_spec(body: NewPipeBody, service: str) -> Document:
    sent = values_of(body.source)
    return {
        "service": service,
        "displayName": body.name,
        "desired": "Stopped" if body.start_paused else "Running",
        "source": object_source(sent),
        "destination": values_of(body.destination),
        "fieldMappings": list(map(values_of, body.field_mappings or ())),
        "settings": values_of(body.settings),
        "apiFields": {"source": sent, "scaling": values_of(body.scaling)},
    }


def spec_patch(body: PipeChange, sections: PipeSections) -> Document:
    patch: Document = {"displayName": body.name} if body.name else {}
    if body.source is not None and values_of(body.source):
        patch |= source_patch(body.source, sections)
    if body.destination is not None and body.destination.columns:
        patch["destination"] = values_of(body.destination)
    if body.field_mappings is not None or "destination" in patch:  # they belong to the columns
        patch["fieldMappings"] = list(map(values_of, body.field_mappings or ()))
    return patch | ({"settings": values_of(body.settings)} if body.settings else {})


def source_patch(change: Source, sections: PipeSections) -> Document:
    [(name, before)] = api_source(sections).items()
    given, section = values_of(change), change.object_storage or change.kafka or change.postgres
    if section is None or set(given) != {name}:
        raise InvalidRequestError(f"source: the kind is fixed at creation, and is {name}.")
    sent = section.model_dump(by_alias=True, exclude_unset=True)
    resets = {field: None for field in RESETTABLE if sent.get(field, "unset") in (None, "")}
    after = apply_patch(before, given[name] | resets)
    if after.get("authentication") != BucketAuthentication.ROLE and "iamRole" not in given[name]:
        after.pop("iamRole", None)
    if isinstance(section, Postgres):
        after["tableMappings"] = changed_mappings(after["tableMappings"], section)
    source = {name: after}
    return {
        "source": merge_patch(object_source({name: before}), object_source(source)),
        "apiFields": {"source": merge_patch(sections.sent_source, source)},
    }


def changed_mappings(mappings: list[Document], change: Postgres) -> list[Document]:
    gone = {(m.source_schema_name, m.source_table) for m in change.table_mappings_to_remove or ()}
    kept = [m for m in mappings if (m["sourceSchemaName"], m["sourceTable"]) not in gone]
    return [*kept, *map(values_of, change.table_mappings_to_add or ())]


def merge_patch(before: ReadOnlyDocument, after: ReadOnlyDocument) -> Document:
    """The patch that turns one into the other."""
    patch: Document = dict.fromkeys(before.keys() - after.keys())
    for name, value in after.items():
        old = before.get(name)
        if isinstance(value, dict) and isinstance(old, dict):
            patch[name] = merge_patch(old, value)
        elif value != old:
            patch[name] = value
    return patch


def values_of(body: BaseModel | None) -> Document:
    """Omits credentials, and the empty values that clients send for unset fields."""
    found: Document = {} if body is None else without_empty(body.model_dump(by_alias=True))
    return found


def without_empty(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: without_empty(each) for name, each in value.items() if each not in (None, "")}
    return list(map(without_empty, value)) if isinstance(value, list) else value


def credentials_of(source: Source | None) -> dict[str, str]:
    if source is None:
        return {}
    files, login = source.object_storage, source.kafka or source.postgres
    registry = source.kafka and source.kafka.schema_registry
    own = (files and files.access_key) or (login and login.credentials)
    own, of_registry = own or Credentials(), (registry and registry.credentials) or Credentials()
    event_hubs = SecretStr(EVENT_HUBS_USER) if own.connection_string else None
    found = {
        Credential.USERNAME: own.username or event_hubs,
        Credential.PASSWORD: own.password or own.connection_string,
        Credential.ACCESS_KEY_ID: own.access_key_id,
        Credential.SECRET_ACCESS_KEY: own.secret_key,
        Credential.CONNECTION_STRING: files.connection_string if files else None,
        Credential.CERTIFICATE: own.certificate,
        Credential.PRIVATE_KEY: own.private_key,
        Credential.REGISTRY_USERNAME: of_registry.username,
        Credential.REGISTRY_PASSWORD: of_registry.password,
    }
    return {key.value: value.get_secret_value() for key, value in found.items() if value}
