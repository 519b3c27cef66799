"""Types of arguments on every cloud. docs/configuration.md describes each field.

Generated from infra/config by `python -m tests.package.reference_pages`.
"""

from collections.abc import Mapping, Sequence
from datetime import date
from ipaddress import IPv4Network
from typing import Literal, Required, TypedDict

import pulumi


class DestinationArgsDict(TypedDict, total=False):
    name: Required[str]
    cidrs: Required[Sequence[str | IPv4Network]]
    ports: Required[Sequence[str | int]]


class PlatformArgsDict(TypedDict, total=False):
    autoscaling: Literal["off", "recommend", "apply"]
    await_workloads: bool
    images: Mapping[str, pulumi.Input[str]]
    releases: Mapping[str, str | date]


class AlertEmailArgsDict(TypedDict, total=False):
    to: Required[Sequence[str]]
    sender: Required[str]
    server: Required[str]
    user: str | None


class LogsArgsDict(TypedDict, total=False):
    enabled: bool
    memory_gib: int
    retention_days: int
    scope: Literal["cluster", "deployment"]
    events: bool


class TailscaleArgsDict(TypedDict, total=False):
    enabled: bool
    auth_key: pulumi.Input[str] | None
    auth_key_file: str | None
    existing_secret: str | None
    tags: Sequence[str]
    hostname: str | None
    routes: Sequence[str | IPv4Network]
    login_server: str | None
    flow_logs: bool
    monitoring: Literal["always", "onRequest"]


class MaintenanceWindowArgsDict(TypedDict, total=False):
    weekday: Required[Literal["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]]
    start_hour_utc: Required[int]


class BackupBucketArgsDict(TypedDict, total=False):
    name: Required[str]
    path: str | None
    region: str | None
    role_arn: str | None
    role_session_name: str | None
    credentials_secret: str | None
    expiry_days: int | None


class BackupArgsDict(TypedDict, total=False):
    enabled: bool
    period_hours: int
    start_time: str | None
    keep_days: int
    bucket: BackupBucketArgsDict | None


class KeeperArgsDict(TypedDict, total=False):
    replicas: int
    memory_gib: int
    volume_gib: int


class OwnServerArgsDict(TypedDict, total=False):
    settings: Mapping[str, str | int | float | bool]
    secret_settings: Mapping[str, str]
    merge_tree: Mapping[str, str | int | float | bool]
    macros: Mapping[str, str | int | float | bool]
    files_secret: str | None


class HorizontalArgsDict(TypedDict, total=False):
    min_replicas: Required[int]
    max_replicas: Required[int]


class ScalingArgsDict(TypedDict, total=False):
    mode: Literal["off", "recommend", "apply"]
    policy: Literal["balanced", "classic", "target_tracking"]
    horizontal: HorizontalArgsDict | None


class IdleArgsDict(TypedDict, total=False):
    enabled: bool
    timeout_minutes: int


class ScheduleRuleArgsDict(TypedDict, total=False):
    name: Required[str]
    at: Required[str]
    until: str | None
    time_zone: str
    days: Sequence[Literal["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]] | None
    replicas: int | None
    memory_gib: int | None


class ServiceTlsArgsDict(TypedDict, total=False):
    secret: Required[str]
    hosts: Sequence[str]


class ServiceSettings(TypedDict, total=False):
    display_name: str | None
    role: Required[Literal["primary", "secondary"]]
    access: Literal["readWrite", "readOnly"]
    replicas: int
    memory_gib: int
    max_memory_gib: int | None
    scaling: ScalingArgsDict
    idle: IdleArgsDict
    schedule: Sequence[ScheduleRuleArgsDict]
    allowed_cidrs: Sequence[str | IPv4Network]
    tls: ServiceTlsArgsDict | None
    server_config: OwnServerArgsDict | None
    mysql: bool
    routing: Literal["spread", "client", "single"] | None
    zone_safe_inserts: bool | None
    own_merges: bool
    settings: Mapping[str, str | int | bool]
    tags: Mapping[str, str]


class ServiceArgsDict(ServiceSettings, total=False):
    name: Required[str]


class WarehouseSettings(TypedDict, total=False):
    display_name: str | None
    version: str | None
    channel: Literal["fast", "default", "slow"]
    maintenance_window: MaintenanceWindowArgsDict | None
    storage_profile: Literal["replicated", "zero_copy", "smt"]
    accept_experimental: bool
    disk: Literal["objectStorage", "volume"]
    tde: bool
    seeding: bool | None
    garbage: Literal["report", "delete", "ignore"] | None
    data_retention: Literal["retain", "delete"]
    backup: BackupArgsDict
    system_tables: Literal["granted", "everyone"]
    carry_system_logs: bool
    keeper: KeeperArgsDict
    volume_gib: int | None
    volume_throughput: Literal["standard", "auto", "250MiB", "500MiB", "1000MiB"]
    packed_parts: bool
    server_config: OwnServerArgsDict | None


class WarehouseArgsDict(WarehouseSettings, total=False):
    name: Required[str]
    services: Required[Sequence[ServiceArgsDict]]
