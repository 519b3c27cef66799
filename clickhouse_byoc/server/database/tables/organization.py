"""Organizations, their people, keys and roles, and what was done."""

from __future__ import annotations

import uuid
from datetime import datetime
from enum import StrEnum
from typing import Any

from sqlalchemy import ForeignKey, Index, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column

from clickhouse_byoc.server.database.tables.base import Table, now

ORGANIZATION = "organizations.id"


class ActorKind(StrEnum):
    """The kinds of actor, with the names that the API uses in activities."""

    USER = "user"
    KEY = "api"
    SYSTEM = "system"


class Organization(Table):
    __tablename__ = "organizations"

    id: Mapped[uuid.UUID] = mapped_column(primary_key=True, default=uuid.uuid4)
    name: Mapped[str]
    created_at: Mapped[datetime] = mapped_column(default=now)
    enable_core_dumps: Mapped[bool] = mapped_column(default=False)


class Person(Table):
    __tablename__ = "people"

    id: Mapped[uuid.UUID] = mapped_column(primary_key=True, default=uuid.uuid4)
    email: Mapped[str] = mapped_column(unique=True)
    """The address is stored in lower case."""
    name: Mapped[str]
    password_hash: Mapped[str | None]
    """None if the person signs in with OpenID Connect only."""
    subject: Mapped[str | None] = mapped_column(unique=True)
    """Issuer and subject of OpenID Connect, once known."""
    created_at: Mapped[datetime] = mapped_column(default=now)


class Member(Table):
    __tablename__ = "members"

    organization_id: Mapped[uuid.UUID] = mapped_column(
        ForeignKey(ORGANIZATION, ondelete="CASCADE"), primary_key=True
    )
    person_id: Mapped[uuid.UUID] = mapped_column(
        ForeignKey("people.id", ondelete="CASCADE"), primary_key=True
    )
    joined_at: Mapped[datetime] = mapped_column(default=now)


class Invitation(Table):
    __tablename__ = "invitations"
    __table_args__ = (UniqueConstraint("organization_id", "email"),)

    id: Mapped[uuid.UUID] = mapped_column(primary_key=True, default=uuid.uuid4)
    organization_id: Mapped[uuid.UUID] = mapped_column(ForeignKey(ORGANIZATION, ondelete="CASCADE"))
    email: Mapped[str]
    role_ids: Mapped[list[str]] = mapped_column(default=list)
    token_hash: Mapped[str] = mapped_column(unique=True)
    created_at: Mapped[datetime] = mapped_column(default=now)
    expire_at: Mapped[datetime]
    created_by: Mapped[str | None]
    """As for a key."""


class Key(Table):
    """A key of the API. Only hashes of its id and secret are kept."""

    __tablename__ = "keys"

    id: Mapped[uuid.UUID] = mapped_column(primary_key=True, default=uuid.uuid4)
    organization_id: Mapped[uuid.UUID] = mapped_column(
        ForeignKey(ORGANIZATION, ondelete="CASCADE"), index=True
    )
    name: Mapped[str]
    key_id_hash: Mapped[str] = mapped_column(unique=True)
    key_id_suffix: Mapped[str]
    secret_hash: Mapped[str]
    enabled: Mapped[bool] = mapped_column(default=True)
    created_at: Mapped[datetime] = mapped_column(default=now)
    expire_at: Mapped[datetime | None]
    used_at: Mapped[datetime | None]
    """The time of the last use, to the minute."""
    addresses: Mapped[list[Any] | None]
    """Rows of source and description. None allows every address; an empty list allows none."""
    created_by: Mapped[str | None]
    """The email address of the person who created it, also through other keys, or who adopted it.
    A key of `byoc server create-key` has None, and those that it creates its ID after `key:`."""
    is_orphaned: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Its creator was removed. It stays stopped, also if someone joins with the same address."""

    def is_active(self, moment: datetime) -> bool:
        return self.enabled and (self.expire_at is None or self.expire_at > moment)


class Role(Table):
    """A custom role. System roles are in clickhouse_byoc/server/identity/system_roles.py."""

    __tablename__ = "roles"
    __table_args__ = (UniqueConstraint("organization_id", "name"),)

    id: Mapped[uuid.UUID] = mapped_column(primary_key=True, default=uuid.uuid4)
    organization_id: Mapped[uuid.UUID] = mapped_column(ForeignKey(ORGANIZATION, ondelete="CASCADE"))
    name: Mapped[str]
    policies: Mapped[list[Any]]
    created_at: Mapped[datetime] = mapped_column(default=now)
    updated_at: Mapped[datetime] = mapped_column(default=now)


class Assignment(Table):
    """A role of a person or key. `role_id` may be that of a system role."""

    __tablename__ = "assignments"

    organization_id: Mapped[uuid.UUID] = mapped_column(
        ForeignKey(ORGANIZATION, ondelete="CASCADE"), primary_key=True
    )
    role_id: Mapped[uuid.UUID] = mapped_column(primary_key=True)
    actor_kind: Mapped[str] = mapped_column(primary_key=True)
    actor_id: Mapped[uuid.UUID] = mapped_column(primary_key=True, index=True)


class Activity(Table):
    """Who did what, from where, and what it changed. Rows are only added."""

    __tablename__ = "activities"
    __table_args__ = (Index(None, "organization_id", "created_at"),)

    id: Mapped[uuid.UUID] = mapped_column(primary_key=True, default=uuid.uuid4)
    organization_id: Mapped[uuid.UUID] = mapped_column(ForeignKey(ORGANIZATION, ondelete="CASCADE"))
    created_at: Mapped[datetime] = mapped_column(default=now)
    type: Mapped[str]
    actor_kind: Mapped[str]
    actor_id: Mapped[str]
    actor_details: Mapped[str]
    address: Mapped[str | None]
    user_agent: Mapped[str | None]
    service_id: Mapped[uuid.UUID | None] = mapped_column(index=True)
    infrastructure_id: Mapped[uuid.UUID | None]
    before: Mapped[dict[str, Any] | None]
    after: Mapped[dict[str, Any] | None]
    details: Mapped[dict[str, Any]] = mapped_column(default=dict)
    """Further fields of the API's Activity, such as targetKeyId."""
