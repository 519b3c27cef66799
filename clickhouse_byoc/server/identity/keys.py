"""Creates, changes and deletes API keys. `secrets.py` makes and hashes their secrets."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from clickhouse_byoc.server.api.access import OrganizationAccess, update_fields
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.organization import Activity, ActorKind, Invitation, Key
from clickhouse_byoc.server.identity.access_change import AccessChange, access_change
from clickhouse_byoc.server.identity.actors import Actor
from clickhouse_byoc.server.identity.assigned_roles import (
    AssignedRole,
    assign,
    policies_of_roles,
    roles_by_actor,
    roles_by_id,
)
from clickhouse_byoc.server.identity.caller import KEY_PREFIX, key_login
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.identity.secrets import digest, new_key_id, new_key_secret
from clickhouse_byoc.server.quotas import QuotaCode, count_keys, refuse_beyond_quota

SUFFIX_LENGTH = 4


@dataclass(frozen=True, kw_only=True)
class KeyHashes:
    """Hashes of a key that the client generated, so that the secret is never sent."""

    key_id_hash: str
    key_id_suffix: str
    secret_hash: str


@dataclass(frozen=True, kw_only=True)
class NewKey:
    name: str
    enabled: bool
    expire_at: datetime | None
    addresses: Sequence[Mapping[str, str]] | None
    """None allows every address; an empty list allows none."""
    role_ids: Sequence[UUID]
    hashes: KeyHashes | None


@dataclass(frozen=True, kw_only=True)
class KeyWithRoles:
    key: Key
    roles: Sequence[AssignedRole]


@dataclass(frozen=True, kw_only=True)
class CreatedKey(KeyWithRoles):
    key_id: str | None = None
    secret: str | None = None
    """Known only here, and only if the key was made by the server."""


UPDATE_TYPES = {
    "name": "name-changed",
    "enabled": "state-changed",
    "expire_at": "date-changed",
    "addresses": "ip-access-list-changed",
}
"""An activity for each field, with the update type that the API gives it."""


def create_key(access: OrganizationAccess, wanted: NewKey) -> CreatedKey:
    organization_id = access.organization_id
    refuse_past_expiry(wanted.expire_at)
    key_id, secret = new_key_id(), new_key_secret()
    hashes = wanted.hashes or KeyHashes(
        key_id_hash=digest(key_id),
        key_id_suffix=key_id[-SUFFIX_LENGTH:],
        secret_hash=digest(secret),
    )
    with access_change(access, Permission.CREATE_KEYS) as change:
        session = change.session
        roles = roles_by_id(session, organization_id, wanted.role_ids)
        change.refuse_beyond(policies_of_roles(session, organization_id, wanted.role_ids))
        refuse_beyond_quota(
            access.plane.settings, QuotaCode.KEYS, count_keys(session, organization_id) + 1
        )
        if session.scalar(select(Key.id).where(Key.key_id_hash == hashes.key_id_hash)):
            raise ApiError(Problem.CONFLICT, "hashData.keyIdHash: Choose another key id.")
        key = Key(
            organization_id=organization_id,
            name=wanted.name,
            key_id_hash=hashes.key_id_hash,
            key_id_suffix=hashes.key_id_suffix,
            secret_hash=hashes.secret_hash,
            enabled=wanted.enabled,
            expire_at=wanted.expire_at,
            addresses=wanted.addresses,
            created_by=access.caller.owner,
        )
        session.add(key)
        session.flush()
        assign(session, organization_id, actor_of(key), wanted.role_ids)
        change.record("key_create", after=activity_values(key, roles), targetKeyId=key.id)
    if wanted.hashes:
        return CreatedKey(key=key, roles=roles)
    return CreatedKey(key=key, roles=roles, key_id=key_id, secret=secret)


def update_key(
    access: OrganizationAccess,
    key_id: UUID,
    fields: Mapping[str, Any],
    role_ids: Sequence[UUID] | None,
) -> KeyWithRoles:
    """`fields` are columns of Key. Without role ids, the roles stay."""
    with access_change(access, Permission.CREATE_KEYS) as change:
        session, organization_id = change.session, access.organization_id
        key = find_key(session, organization_id, key_id)
        change.refuse_actor_beyond(actor_of(key))
        before, after = update_fields(session, key, dict(fields))
        refuse_past_expiry(after.get("expire_at"))  # only a changed one
        for name, value in after.items():
            change.record(
                "openapi_key_update",
                targetKeyId=key.id,
                keyUpdateType=UPDATE_TYPES[name],
                before={name: before[name]},
                after={name: value},
            )
        if role_ids is not None:
            change_roles(change, key, role_ids)
        return KeyWithRoles(key=key, roles=roles_of_key(session, key))


def refuse_past_expiry(expire_at: datetime | None) -> None:
    if expire_at is not None and expire_at <= now():
        raise ApiError(
            Problem.BAD_REQUEST,
            f"expireAt: {expire_at.isoformat()} is in the past. Use a later time, or disable the"
            " key.",
        )


def change_roles(change: AccessChange, key: Key, role_ids: Sequence[UUID]) -> None:
    session, organization_id = change.session, key.organization_id
    before = roles_of_key(session, key)
    after = roles_by_id(session, organization_id, role_ids)
    if {each.id for each in before} == {each.id for each in after}:
        return
    change.refuse_beyond(policies_of_roles(session, organization_id, role_ids))
    assign(session, organization_id, actor_of(key), role_ids)
    change.record(
        "openapi_key_update",
        targetKeyId=key.id,
        keyUpdateType="roles-v2-changed",
        targetRoleIds=[each.id for each in after],
        targetRoleNames=[each.name for each in after],
        before={"roles": [each.name for each in before]},
        after={"roles": [each.name for each in after]},
    )


def delete_key(access: OrganizationAccess, key_id: UUID) -> None:
    if access.caller.id == key_id:
        raise ApiError(Problem.BAD_REQUEST, "A key cannot delete itself. Use another key.")
    with access_change(access, Permission.DELETE_KEYS) as change:
        session, organization_id = change.session, access.organization_id
        key = find_key(session, organization_id, key_id)
        change.refuse_actor_beyond(actor_of(key))
        change.record(
            "key_delete",
            before=activity_values(key, roles_of_key(session, key)),
            targetKeyId=key.id,
        )
        assign(session, organization_id, actor_of(key), ())
        session.delete(key)


def adopt_key(access: OrganizationAccess, key_id: UUID) -> KeyWithRoles:
    """Makes the person behind the request the key's creator. Its secret and roles stay."""
    owner = access.caller.owner
    if "@" not in owner:
        raise ApiError(
            Problem.FORBIDDEN, "Only a member can adopt a key. Sign in, or use their key."
        )
    with access_change(access, Permission.MANAGE) as change:
        session = change.session
        change.known.require(Permission.CREATE_KEYS)
        key = find_key(session, access.organization_id, key_id)
        change.refuse_actor_beyond(actor_of(key))
        before, after = update_fields(session, key, {"created_by": owner, "is_orphaned": False})
        if after:
            change.record("key_adopt", targetKeyId=key.id, before=before, after=after)
        if "created_by" in after and "is_orphaned" not in after:
            # What a key of `create-key` has created follows it, so that a creator has no creator.
            for table in (Key, Invitation):
                made = update(table).where(table.created_by == key_login(key.id))
                session.execute(made.values(created_by=owner))
        return KeyWithRoles(key=key, roles=roles_of_key(session, key))


def owner_of(session: Session, organization_id: UUID, login: str) -> str:
    """Returns `Caller.owner` for a name in a cluster, also that of a deleted key."""
    if not login.startswith(KEY_PREFIX):
        return login
    keys = session.scalars(select(Key).where(Key.organization_id == organization_id))
    creators = {key_login(each.id): each.created_by for each in keys}
    if login not in creators:
        deleted = select(Activity).where(
            Activity.organization_id == organization_id, Activity.type == "key_delete"
        )
        for each in session.scalars(deleted):
            creators[key_login(each.details["targetKeyId"])] = (each.before or {}).get("createdBy")
    return creators.get(login) or login


def find_key(session: Session, organization_id: UUID, key_id: UUID) -> Key:
    key = session.get(Key, key_id)
    if key is None or key.organization_id != organization_id:
        raise ApiError(Problem.NOT_FOUND, f"There is no key {key_id}.")
    return key


def roles_of_key(session: Session, key: Key) -> Sequence[AssignedRole]:
    return roles_by_actor(session, key.organization_id, ActorKind.KEY, key.id)[key.id]


def actor_of(key: Key) -> Actor:
    return Actor(kind=ActorKind.KEY, id=key.id)


def activity_values(key: Key, roles: Sequence[AssignedRole]) -> dict[str, Any]:
    """Returns the values of a key that activities record."""
    return {
        "name": key.name,
        "enabled": key.enabled,
        "expire_at": key.expire_at,
        "addresses": key.addresses,
        "roles": [each.name for each in roles],
        "created_by": key.created_by,
    }
