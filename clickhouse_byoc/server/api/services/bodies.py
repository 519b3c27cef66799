"""Requests about services, and what they mean to the operations."""

from __future__ import annotations

import re
from typing import Annotated, Any, Literal
from uuid import UUID

from pydantic import AfterValidator, Field, model_validator

from clickhouse_byoc.contract.limits import (
    API_IDLING,
    MAX_DESCRIPTION_LENGTH,
    MAX_DISPLAY_NAME_LENGTH,
    MAX_ENDPOINT_ID_LENGTH,
    MAX_OLD_PASSWORD_MINUTES,
    MAX_RULE_NAME_LENGTH,
)
from clickhouse_byoc.contract.routing import Routing
from clickhouse_byoc.contract.service_spec import MAX_NETWORKS, MAX_TAGS, TAG_KEY, TAG_VALUE
from clickhouse_byoc.operations.services.allowlist import Network, cidr_of
from clickhouse_byoc.operations.services.scaling import Scaling
from clickhouse_byoc.operations.services.weekly_schedule import WeeklyEntry
from clickhouse_byoc.server.api.answers.base import Added
from clickhouse_byoc.server.api.answers.services import ScalingPolicy
from clickhouse_byoc.server.api.bodies import Body

WORKERS = 3
"""The deprecated fields give the memory of this many replicas."""
Mode = Literal["vertical", "horizontal"]


def checked_name(name: str) -> str:
    if not name.strip():
        raise ValueError("a name cannot be blank")
    return name


Name = Annotated[
    str, Field(min_length=1, max_length=MAX_DISPLAY_NAME_LENGTH), AfterValidator(checked_name)
]


class AddressBody(Body):
    source: str
    description: str | None = None

    @model_validator(mode="after")
    def is_network(self) -> AddressBody:
        try:
            cidr_of(self.source)
        except Exception as error:
            raise ValueError(str(error)) from None
        return self

    def network(self) -> Network:
        return Network(source=self.source, description=self.description or "")


class TagBody(Body):
    key: str = Field(pattern=TAG_KEY)
    value: str | None = Field(default="", pattern=TAG_VALUE)


class ScalingBody(Body):
    """Fields that are absent leave a setting unchanged."""

    min_replica_memory_gb: int | None = None
    max_replica_memory_gb: int | None = None
    min_total_memory_gb: int | None = None
    max_total_memory_gb: int | None = None
    num_replicas: int | None = None
    min_replicas: int | None = None
    max_replicas: int | None = None
    autoscaling_mode: Mode | None = None
    scaling_policy: Added[ScalingPolicy | None] = None
    idle_scaling: bool | None = None
    idle_timeout_minutes: int | None = None

    @property
    def is_horizontal(self) -> bool:
        return self.autoscaling_mode == "horizontal"

    def scaling(self) -> Scaling:
        return Scaling(
            min_gib=self.min_replica_memory_gb or per_replica(self.min_total_memory_gb),
            max_gib=self.max_replica_memory_gb or per_replica(self.max_total_memory_gb),
            replicas=self.num_replicas,
            min_replicas=self.min_replicas,
            max_replicas=self.max_replicas,
            horizontal=None if self.autoscaling_mode is None else self.is_horizontal,
            policy=self.scaling_policy and self.scaling_policy.value,
            sleeps=self.idle_scaling,
            idle_minutes=self.idle_timeout_minutes,
        )


def per_replica(total_gib: int | None) -> int | None:
    return None if total_gib is None else total_gib // WORKERS


class NewServiceBody(ScalingBody):
    name: Name
    provider: Literal["aws", "gcp", "azure", "kubernetes"]
    region: str
    ip_access_list: tuple[AddressBody, ...] = Field(max_length=MAX_NETWORKS)
    byoc_id: UUID | None = None
    data_warehouse_id: UUID | None = None
    idle_scaling: bool | None = API_IDLING
    is_readonly: bool | None = None
    backup_id: UUID | None = None
    release_channel: Literal["slow", "default", "fast"] | None = None
    tags: tuple[TagBody, ...] = Field(default=(), max_length=MAX_TAGS)
    has_transparent_data_encryption: bool | None = None
    endpoints: tuple[EndpointBody, ...] = ()
    routing: Added[Routing | None] = None
    """By default `client`, or `spread` for a read-only service."""
    compliance_type: str | None = None
    enable_core_dumps: bool | None = None

    def tag_values(self) -> dict[str, str]:
        return {each.key: each.value or "" for each in self.tags}


class EndpointBody(Body):
    protocol: Literal["mysql"]
    enabled: bool


class RemovedAddress(AddressBody):
    """Clients send the entry as it is stored, whatever its description contains."""

    verbatim = ("description",)


class AddressChange(Body):
    add: tuple[AddressBody, ...] = Field(default=(), max_length=MAX_NETWORKS)
    remove: tuple[RemovedAddress, ...] = Field(default=(), max_length=MAX_NETWORKS)


class TagChange(Body):
    add: tuple[TagBody, ...] = Field(default=(), max_length=MAX_TAGS)
    remove: tuple[TagBody, ...] = Field(default=(), max_length=MAX_TAGS)


class IdChange(Body):
    add: tuple[str, ...] = ()
    remove: tuple[str, ...] = ()


class ServiceChange(Body):
    name: Name | None = None
    ip_access_list: AddressChange | None = None
    private_endpoint_ids: IdChange | None = None
    tags: TagChange | None = None
    release_channel: Literal["slow", "default", "fast"] | None = None
    endpoints: tuple[EndpointBody, ...] = ()
    routing: Added[Routing | None] = None
    """A change replaces no replica."""
    warehouse_display_name: Added[Name | None] = None
    """Renames the warehouse. It needs the right to manage the primary service."""
    transparent_data_encryption_key_id: str | None = None
    enable_core_dumps: bool | None = None


class StateBody(Body):
    command: Literal["start", "stop", "awake"]


class PasswordBody(Body):
    new_password_hash: str | None = None
    """The raw SHA-256 hash in base64."""
    new_double_sha1_hash: str | None = Field(default=None, pattern="^[0-9a-fA-F]{40}$")
    """For the MySQL protocol. Ignored without the other hash."""
    old_valid_for_minutes: Added[int] = Field(default=0, ge=0, le=MAX_OLD_PASSWORD_MINUTES)
    """How long the old password still works. By default not at all, because it may have leaked."""


class EntryBody(ScalingBody):
    name: str = Field(min_length=1, max_length=MAX_RULE_NAME_LENGTH)
    weekdays: tuple[Annotated[int, Field(ge=0, le=6)], ...] = Field(min_length=1)
    start_hour_utc: int = Field(ge=0, le=23)
    end_hour_utc: int = Field(ge=1, le=24)

    def entry(self, base: dict[str, Any]) -> WeeklyEntry:
        """`base` has the service's own settings, which an entry may repeat."""
        asked = self.scaling()
        if asked.min_gib != asked.max_gib:
            raise ValueError("an entry sets one size: give both memory bounds the same value")
        if asked.range and asked.fixed_replicas is None:
            raise ValueError("an entry sets one number of replicas, not a range")
        for name in ("autoscaling_mode", "scaling_policy", "idle_scaling", "idle_timeout_minutes"):
            value = getattr(self, name)
            if value is not None and value != base[name]:
                words = re.sub("_", " ", name)
                raise ValueError(f"an entry cannot change {words}: it is {base[name]}")
        return WeeklyEntry(
            name=self.name,
            weekdays=self.weekdays,
            start_hour=self.start_hour_utc,
            end_hour=self.end_hour_utc,
            memory_gib=asked.min_gib,
            replicas=asked.fixed_replicas,
        )


class ScheduleBody(Body):
    entries: tuple[EntryBody, ...]


class WindowBody(Body):
    weekday: int = Field(ge=0, le=6)
    start_hour_utc: Literal[0, 6, 12, 18]


class SettingsBody(Body):
    settings: dict[str, str | int | float | bool] = Field(min_length=1)


class PrivateEndpointBody(Body):
    id: str = Field(min_length=1, max_length=MAX_ENDPOINT_ID_LENGTH)
    description: str | None = Field(default=None, max_length=MAX_DESCRIPTION_LENGTH)


class QueryEndpointBody(Body):
    roles: tuple[Literal["sql_console_read_only", "sql_console_admin"], ...] = Field(min_length=1)
    open_api_keys: tuple[UUID, ...]
    allowed_origins: str | None = None


NewServiceBody.model_rebuild()
