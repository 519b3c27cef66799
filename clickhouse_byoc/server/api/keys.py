"""API keys of an organization."""

from __future__ import annotations

import base64
import binascii
import ipaddress
from datetime import UTC, datetime
from typing import Annotated, Any, Final, Literal
from uuid import UUID

from fastapi import APIRouter, Response
from pydantic import AwareDatetime, BeforeValidator, Field, field_validator
from sqlalchemy import select

from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization
from clickhouse_byoc.server.api.answers import identity as answers
from clickhouse_byoc.server.api.answers.base import as_stored
from clickhouse_byoc.server.api.assigned_roles import legacy_names, role_documents, wanted_roles
from clickhouse_byoc.server.api.bodies import Body, Name
from clickhouse_byoc.server.api.describing import PAGE, describe
from clickhouse_byoc.server.api.paging import OnePage
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.database.tables.organization import ActorKind, Key
from clickhouse_byoc.server.identity import keys
from clickhouse_byoc.server.identity.assigned_roles import roles_by_actor
from clickhouse_byoc.server.identity.creators import KeyLimit, key_limits
from clickhouse_byoc.server.identity.keys import KeyHashes, KeyWithRoles, NewKey
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.quotas import count_keys

router = APIRouter(prefix="/organizations/{organization_id}/keys")
ENABLED: Final = "enabled"
SHA256_BYTES = 32

State = Literal["enabled", "disabled"]
LegacyRole = Literal["admin", "developer", "query_endpoints"]
LATEST_EXPIRY = datetime(9999, 12, 31, 23, 59, 59, 999_999, tzinfo=UTC)
Expiry = Annotated[
    Annotated[AwareDatetime, Field(le=LATEST_EXPIRY)] | None,
    BeforeValidator(lambda value: value or None),
]
"""An empty string also means never."""


class ListedAddress(Body):
    source: str
    description: str = ""

    @field_validator("source")
    @classmethod
    def is_network(cls, source: str) -> str:
        ipaddress.ip_network(source.strip(), strict=False)
        return source.strip()


class HashData(Body):
    key_id_hash: str
    key_id_suffix: str = Field(min_length=4, max_length=4)
    key_secret_hash: str

    @field_validator("key_id_hash", "key_secret_hash")
    @classmethod
    def is_sha256(cls, text: str) -> str:
        try:
            length = len(base64.b64decode(text, validate=True))
        except binascii.Error:
            length = 0
        if length != SHA256_BYTES:
            raise ValueError("must be a SHA-256 hash in base64")
        return text


class KeyCreation(Body):
    name: Name
    expire_at: Expiry = None
    state: State = ENABLED
    assigned_role_ids: list[UUID] | None = None
    roles: list[LegacyRole] | None = None
    ip_access_list: list[ListedAddress] | None = None
    hash_data: HashData | None = None


class KeyChange(Body):
    name: Name | None = None
    expire_at: Expiry = None
    state: State | None = None
    assigned_role_ids: list[UUID] | None = None
    roles: list[LegacyRole] | None = None
    ip_access_list: list[ListedAddress] | None = None


@router.get("")
@describe("List API keys", list[answers.Key], beside={**PAGE, "totalCount": {"type": "integer"}})
def list_keys(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW_KEYS)], page: OnePage
) -> Response:
    organization_id = access.organization_id
    asked = select(Key).where(Key.organization_id == organization_id)
    with access.plane.database.read() as session:
        rows, cursor = page.cut(session.scalars(page.oldest_first(asked, Key)).all())
        roles = roles_by_actor(session, organization_id, ActorKind.KEY)
        total = count_keys(session, organization_id)
    found = documents(access, *(KeyWithRoles(key=each, roles=roles[each.id]) for each in rows))
    return success(access.request, found, limit=page.limit, totalCount=total, nextCursor=cursor)


@router.get("/{key_id}")
@describe("Get an API key", answers.Key)
def get_key(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW_KEYS)], key_id: UUID
) -> Response:
    with access.plane.database.read() as session:
        key = keys.find_key(session, access.organization_id, key_id)
        found = KeyWithRoles(key=key, roles=keys.roles_of_key(session, key))
    return success(access.request, *documents(access, found))


@router.post("")
@describe("Create an API key", answers.CreatedKey)
def create_key(
    access: Annotated[OrganizationAccess, on_organization(Permission.CREATE_KEYS)],
    body: KeyCreation,
) -> Response:
    """It gets no permission that the caller lacks, and loses those that its creator loses."""
    role_ids = wanted_roles(access.organization_id, body.assigned_role_ids, body.roles)
    wanted = NewKey(
        name=body.name,
        enabled=body.state == ENABLED,
        expire_at=body.expire_at,
        addresses=stored_addresses(body.ip_access_list),
        role_ids=role_ids or (),
        hashes=hashes(body.hash_data),
    )
    created = keys.create_key(access, wanted)
    return success(
        access.request,
        answers.CreatedKey(
            key=document(created, None), key_id=created.key_id, key_secret=created.secret
        ),
    )


@router.patch("/{key_id}")
@describe("Change an API key", answers.Key)
def update_key(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW_KEYS)],
    key_id: UUID,
    body: KeyChange,
) -> Response:
    fields: dict[str, Any] = {}
    if body.name is not None:
        fields["name"] = body.name
    if body.state is not None:
        fields["enabled"] = body.state == ENABLED
    if "expire_at" in body.model_fields_set:
        fields["expire_at"] = body.expire_at
    if body.ip_access_list is not None:
        fields["addresses"] = stored_addresses(body.ip_access_list)
    role_ids = wanted_roles(access.organization_id, body.assigned_role_ids, body.roles)
    changed = keys.update_key(access, key_id, fields, role_ids)
    return success(access.request, *documents(access, changed))


@router.post("/{key_id}/adopt")
@describe("Adopt an API key", answers.Key, added=True)
def adopt_key(
    access: Annotated[
        OrganizationAccess, on_organization(Permission.MANAGE, Permission.CREATE_KEYS)
    ],
    key_id: UUID,
) -> Response:
    """You become its creator, so your permissions limit it from now on, and a stopped key works
    again. Its secret stays the same: whoever knows it can still use the key."""
    return success(access.request, *documents(access, keys.adopt_key(access, key_id)))


@router.delete("/{key_id}")
@describe("Delete an API key")
def delete_key(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW_KEYS)], key_id: UUID
) -> Response:
    keys.delete_key(access, key_id)
    return success(access.request)


def stored_addresses(entries: list[ListedAddress] | None) -> list[dict[str, str]] | None:
    return None if entries is None else [each.model_dump() for each in entries]


def hashes(data: HashData | None) -> KeyHashes | None:
    if data is None:
        return None
    return KeyHashes(
        key_id_hash=data.key_id_hash,
        key_id_suffix=data.key_id_suffix,
        secret_hash=data.key_secret_hash,
    )


def documents(access: OrganizationAccess, *found: KeyWithRoles) -> list[answers.Key]:
    with access.plane.database.read() as session:
        limits = key_limits(session, access.organization_id)
    return [document(each, limits.get(each.key.id)) for each in found]


def document(found: KeyWithRoles, limit: KeyLimit | None) -> answers.Key:
    key = found.key
    return answers.Key(
        id=key.id,
        name=key.name,
        state=ENABLED if key.enabled else "disabled",
        roles=legacy_names(found.roles),
        assigned_roles=role_documents(found.roles),
        key_suffix=key.key_id_suffix,
        created_at=key.created_at,
        expire_at=key.expire_at,
        used_at=key.used_at,
        ip_access_list=as_stored(key.addresses),
        created_by=key.created_by,
        creator_limit=limit,
    )
