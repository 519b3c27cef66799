"""Answers about organizations, people, roles, keys and sessions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import field
from datetime import datetime
from typing import Any, Literal
from uuid import UUID

from clickhouse_byoc.server.api.answers.base import Added, Answer
from clickhouse_byoc.server.api.answers.infrastructures import InfrastructureSummary
from clickhouse_byoc.server.api.answers.services import AllowedAddress


class Membership(Answer):
    organization_id: UUID
    organization_name: str


class Caller(Answer):
    actor_type: Literal["apiKey", "user"]
    name: str
    key_id: UUID | None = None
    """Of an API key."""
    organization_id: UUID | None = None
    """The organization of an API key."""
    user_id: UUID | None = None
    email: str | None = None
    organizations: Sequence[Membership] | None = None
    """The organizations of a person."""


class Permissions(Answer):
    organization: Sequence[str]
    services: Mapping[str, Sequence[str]]
    """By the ID of the service, or `*`."""


class Capabilities(Answer):
    snapshots: bool
    """Always false."""


class Organization(Answer):
    id: UUID
    name: str
    created_at: datetime
    byoc_config: Sequence[InfrastructureSummary]
    """Its infrastructures, without deleted ones."""
    private_endpoints: list[Any] = field(metadata={"max_length": 0})
    """Always empty: private endpoints belong to services."""
    enable_core_dumps: bool
    capabilities: Capabilities


class Quota(Answer):
    quota_code: str
    name: str
    description: str
    scope: str
    """What the quota is counted for."""
    value: int
    """The limit."""
    usage: int | None = None
    adjustable: bool
    """Whether the operator can raise it."""


class Activity(Answer):
    id: UUID
    created_at: datetime
    type: str
    """What happened, such as `service_create`."""
    actor_type: str
    actor_id: str
    actor_details: str | None = None
    """The email address of a person, or the name of a key."""
    actor_ip_address: str | None = None
    user_agent: str | None = None
    organization_id: UUID
    service_id: UUID | None = None
    target_key_id: UUID | None = None
    """The key that was changed."""
    key_update_type: str | None = None
    target_actor_ids: Sequence[str] | None = None
    """The member whose roles were changed, or who was removed."""
    target_role_ids: Sequence[UUID] | None = None
    target_role_names: Sequence[str] | None = None
    service_name: Added[str | None] = None
    """The name at that time."""
    infrastructure_id: Added[UUID | None] = None
    before: Added[Mapping[str, Any] | None] = None
    """The changed values before the change. Secrets are masked."""
    after: Added[Mapping[str, Any] | None] = None
    """The same values after it."""


class AssignedRole(Answer):
    role_id: UUID
    role_name: str
    role_type: Literal["system", "custom"]


class Member(Answer):
    user_id: UUID
    name: str
    email: str
    joined_at: datetime
    assigned_roles: Sequence[AssignedRole]
    role: Literal["admin", "developer"] | None = None
    """Deprecated: use `assignedRoles`."""


class Invitation(Answer):
    id: UUID
    email: str
    created_at: datetime
    expire_at: datetime
    assigned_roles: Sequence[AssignedRole]
    role: Literal["admin", "developer"] | None = None
    """Deprecated: use `assignedRoles`."""
    created_by: Added[str | None] = None
    """The email address of the person who created it, directly or with one of their keys."""
    link: Added[str | None] = None
    """For a new invitation, if the server sends no mail. Pass it on to the invited person."""


class RolePolicy(Answer):
    id: str | None = None
    role_id: UUID
    tenant_id: str
    allow_deny: Literal["ALLOW", "DENY"]
    permissions: Sequence[str]
    resources: Sequence[str]
    tags: Mapping[str, Any] | None = None


class Role(Answer):
    id: UUID
    name: str
    type: Literal["system", "custom"]
    """System roles cannot be changed."""
    tenant_id: str
    owner_id: str
    actors: Sequence[str]
    policies: Sequence[RolePolicy]
    created_at: datetime
    updated_at: datetime


class Key(Answer):
    id: UUID
    name: str
    state: Literal["enabled", "disabled"]
    assigned_roles: Sequence[AssignedRole]
    roles: Sequence[str]
    """Deprecated: use `assignedRoles`."""
    key_suffix: str
    """The last four characters of the key's ID."""
    created_at: datetime
    expire_at: datetime | None = None
    used_at: datetime | None = None
    """When it was last used."""
    ip_access_list: Sequence[AllowedAddress] | None = None
    created_by: Added[str | None] = None
    """The email address of the person who created it, directly or with one of their keys, or who
    adopted it. A key of `byoc server create-key` has none, and the keys that it creates have its ID
    after `key:`."""
    creator_limit: Added[Literal["stopped", "reduced"] | None] = None
    """Set if its creator is gone, or may do less than the key's roles and query endpoints allow."""


class CreatedKey(Answer):
    key: Key
    key_id: str | None = None
    """The user name for requests. Absent if the request had `hashData`."""
    key_secret: str | None = None
    """The password for requests. It is not shown again."""


class SignInOptions(Answer):
    open_id: str | None = None
    """The name of the provider for single sign-on."""


class Session(Answer):
    user_id: UUID
    address: str | None = None
    """The caller's IP address, as the server sees it."""
    form_token: str


class NewSession(Answer):
    user_id: UUID
    email: str
    name: str
    form_token: str


class OpenInvitation(Answer):
    email: str
    organization: str
    """Its name."""
    has_account: bool
    """Whether the invited person already has a password here."""


class ServerHealth(Answer):
    status: str
    """`ok`, or what is wrong."""
