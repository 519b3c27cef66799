"""Types of arguments on every cloud. docs/configuration.md has the default of each field.

Generated from infra/config by `python -m tests.package.reference_pages`.
"""

from collections.abc import Mapping, Sequence
from datetime import date
from ipaddress import IPv4Network
from typing import Literal, Required, TypedDict

import pulumi

from clickhouse_byoc.infra.library.pipe_inputs import PipeSettings


class DestinationArgsDict(TypedDict, total=False):
    name: Required[str]
    """Name of the entry."""
    cidrs: Required[Sequence[str | IPv4Network]]
    """Networks of the source. For Kafka, include the addresses that all brokers advertise."""
    ports: Required[Sequence[str | int]]
    """TCP ports, or ranges such as 9092-9094."""


class PlatformArgsDict(TypedDict, total=False):
    autoscaling: Literal["off", "recommend", "apply"]
    """Upper limit for the autoscaling mode of all services: off, recommend or apply."""
    await_workloads: bool
    """Wait until monitoring, Tailscale and the ingress are ready. The deployment always waits for
    the controller."""
    images: Mapping[str, pulumi.Input[str]]
    """Image references to use instead of the defaults, for example from a mirror. Names:
    clickhouse-server, clickhouse-keeper, control, prometheus, alertmanager, thanos, grafana,
    kube-state-metrics, haproxy, tailscale, cluster-autoscaler, otel-collector, debezium."""
    releases: Mapping[str, str | date]
    """ClickHouse versions, with their release dates, that warehouses without a version are upgraded
    to, such as "26.10": 2026-10-28."""


class AlertEmailArgsDict(TypedDict, total=False):
    to: Required[Sequence[str]]
    """Recipients."""
    sender: Required[str]
    """Address of the sender, which the server must accept."""
    server: Required[str]
    """Mail server with its port, 587 or 465. It must support TLS."""
    user: str | None
    """User at the mail server; needs alert_email_password."""


class LogsArgsDict(TypedDict, total=False):
    enabled: bool
    """Store the logs of all pods in a warehouse of the deployment."""
    memory_gib: int
    """Initial memory of each of the two replicas of the log store in GiB."""
    retention_days: int
    """Days to keep logs."""
    scope: Literal["cluster", "deployment"]
    """Whose pods: cluster (all in the cluster) or deployment (only those of the deployment)."""
    events: bool
    """Also store Kubernetes events."""


class TailscaleArgsDict(TypedDict, total=False):
    enabled: bool
    """Install a subnet router."""
    auth_key: pulumi.Input[str] | None
    """OAuth client secret, which does not expire, or an auth key of Tailscale or Headscale. Set
    it."""
    auth_key_file: str | None
    """File that contains the key, relative to Pulumi.yaml; an alternative to auth_key."""
    existing_secret: str | None
    """Secret in the namespace byoc-tailscale that has the key under authkey; an alternative to
    auth_key."""
    tags: Sequence[str]
    """Tags of the router in the tailnet. Empty for Headscale, which takes them from the key."""
    hostname: str | None
    """Host name in the tailnet; <name>-router by default."""
    routes: Sequence[str | IPv4Network]
    """Networks that the tailnet can reach; the Service address range by default."""
    login_server: str | None
    """URL of your own coordination server, such as Headscale."""
    flow_logs: bool
    """Let the router send its logs to Tailscale. A tailnet with network flow logs requires that."""
    monitoring: Literal["always", "onRequest"]
    """When the tailnet can reach Prometheus, Alertmanager, Thanos and Grafana: always, or only
    during an access request for the infrastructure's metrics."""


class MaintenanceWindowArgsDict(TypedDict, total=False):
    weekday: Required[Literal["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]]
    """Day on which the window opens, in UTC."""
    start_hour_utc: Required[int]
    """Hour at which the six-hour window opens: 0, 6, 12 or 18."""


class BackupBucketArgsDict(TypedDict, total=False):
    name: Required[str]
    """Name of the bucket."""
    path: str | None
    """Folder for the backups of this warehouse."""
    region: str | None
    """Its region; that of the deployment if not set."""
    role_arn: str | None
    """Role to assume for the bucket."""
    role_session_name: str | None
    """Session name to use with that role."""
    credentials_secret: str | None
    """Secret with access_key_id and secret_access_key, instead of a role."""
    expiry_days: int | None
    """Days after which a rule of yours deletes its objects."""


class BackupArgsDict(TypedDict, total=False):
    enabled: bool
    """Make scheduled backups."""
    period_hours: int
    """Hours between backups. With start_time, 48 means every other day."""
    start_time: str | None
    """Make one backup a day at this full hour in UTC, instead of by period."""
    keep_days: int
    """How many days back one can restore."""
    bucket: BackupBucketArgsDict | None
    """Your own bucket, instead of that of the deployment."""


class KeeperArgsDict(TypedDict, total=False):
    replicas: int
    """Number of Keeper members: 1, 3 or 5."""
    memory_gib: int
    """Memory of a member in GiB."""
    volume_gib: int
    """Volume size of a member in GiB."""


class OwnServerArgsDict(TypedDict, total=False):
    settings: Mapping[str, str | int | float | bool]
    """Server settings by their path in config.xml, such as kafka.security_protocol."""
    secret_settings: Mapping[str, str]
    """Server settings whose values are in files_secret, each with its key there."""
    merge_tree: Mapping[str, str | int | float | bool]
    """Defaults for the settings of MergeTree tables."""
    macros: Mapping[str, str | int | float | bool]
    """Macros for table definitions."""
    files_secret: str | None
    """Secret in the same namespace whose keys become files in /etc/clickhouse-files."""


class UserArgsDict(TypedDict, total=False):
    name: Required[str]
    """Name of the user."""
    access: Literal["read-only", "read-write", "schema", "admin"]
    """read-write changes rows, and schema also defines tables."""
    databases: Sequence[str] | None
    """Databases that the access covers; all if not set."""
    password_secret: str | None
    """Secret in the namespace clickhouse with the key password. If not set, the password is
    generated in the cluster."""
    adopt: bool
    """Manage a user of this name that exists already. It is never dropped."""


class HorizontalArgsDict(TypedDict, total=False):
    min_replicas: Required[int]
    """Fewest replicas."""
    max_replicas: Required[int]
    """Most replicas."""


class ScalingArgsDict(TypedDict, total=False):
    mode: Literal["off", "recommend", "apply"]
    """off, recommend or apply a size from memory_gib to max_memory_gib."""
    policy: Literal["balanced", "classic", "target_tracking"]
    """balanced, classic or target_tracking."""
    horizontal: HorizontalArgsDict | None
    """Scale the number of replicas instead of their memory."""


class IdleArgsDict(TypedDict, total=False):
    enabled: bool
    """Stop the replicas when there are no queries."""
    timeout_minutes: int
    """Minutes without queries before the service goes to sleep."""


class ScheduleRuleArgsDict(TypedDict, total=False):
    name: Required[str]
    """Its name."""
    at: Required[str]
    """Start time."""
    until: str | None
    """End time. Without it, the size is kept for at least 3 hours."""
    time_zone: str
    """IANA zone."""
    days: Sequence[Literal["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]] | None
    """Days of the week; all if not set."""
    replicas: int | None
    """Number of replicas during that time."""
    memory_gib: int | None
    """Memory of a replica then, in GiB."""


class ServiceTlsArgsDict(TypedDict, total=False):
    secret: Required[str]
    """Secret in the namespace clickhouse with tls.crt and tls.key."""
    hosts: Sequence[str]
    """Host names that clients connect to, in addition to those inside the cluster."""


class PipeArgsDict(PipeSettings):
    name: str
    """Name of the pipe, unique in the deployment."""


class ServiceSettings(TypedDict, total=False):
    display_name: str | None
    """Name for people."""
    role: Required[Literal["primary", "secondary"]]
    """primary (the first service of a warehouse) or secondary."""
    access: Literal["readWrite", "readOnly"]
    """readWrite or readOnly."""
    replicas: int
    """Number of replicas; a primary needs two or more."""
    memory_gib: int
    """Memory of a replica in GiB, with 1 CPU per 4 GiB."""
    max_memory_gib: int | None
    """Upper limit for vertical scaling; memory_gib by default."""
    scaling: ScalingArgsDict
    """Autoscaling of the memory and CPU."""
    idle: IdleArgsDict
    """Scale to zero when there are no queries."""
    schedule: Sequence[ScheduleRuleArgsDict]
    """Sizes at fixed times."""
    allowed_cidrs: Sequence[str | IPv4Network]
    """Networks that clients may connect from. If empty, any client that the load balancers admit
    can use the ingress, and direct connections are refused."""
    tls: ServiceTlsArgsDict | None
    """Terminate TLS in the replicas, on ports 8443 and 9440."""
    server_config: OwnServerArgsDict | None
    """Your own server configuration, added to that of the warehouse."""
    mysql: bool
    """Accept MySQL clients; needs endpoints.mysql."""
    routing: Literal["spread", "client", "single"] | None
    """Which replica gets a client; by default client, or spread if read-only."""
    zone_safe_inserts: bool | None
    """If not set, an insert waits for a second replica. false turns that off; true also requires a
    zone for each of up to three replicas."""
    own_merges: bool
    """A read-only service merges parts instead of fetching merged ones."""
    settings: Mapping[str, str | int | bool]
    """ClickHouse settings for the queries of users, such as max_execution_time."""
    tags: Mapping[str, str]
    """Your own labels, for lists and costs."""


class ServiceArgsDict(ServiceSettings, total=False):
    name: Required[str]
    """Name of the service, unique in the deployment."""
    pipes: Sequence[PipeArgsDict]
    """Pipes whose rows this service loads."""


class WarehouseSettings(TypedDict, total=False):
    display_name: str | None
    """Name for people."""
    version: str | None
    """ClickHouse version; the default version of the deployment if not set."""
    channel: Literal["fast", "default", "slow"]
    """When a warehouse without a version gets a release of platform.releases: at once (fast), after
    two weeks (default) or after four weeks (slow)."""
    maintenance_window: MaintenanceWindowArgsDict | None
    """When upgrades may start; at any time if not set."""
    storage_profile: Literal["replicated", "zero_copy", "smt"]
    """replicated (one copy per replica), zero_copy (experimental in ClickHouse) or smt."""
    accept_experimental: bool
    """Required for zero_copy."""
    disk: Literal["objectStorage", "volume"]
    """Where table data is stored: objectStorage or volume."""
    tde: bool
    """Encrypt data with data keys of the warehouse. Requires encryption.tde, and cannot change
    after creation."""
    seeding: bool | None
    """Start new replicas from the objects of an existing one, instead of copying the data. If not
    set, once `byoc verify` has passed it."""
    garbage: Literal["report", "delete", "ignore"] | None
    """What is done about objects in the data bucket that no replica refers to: report, delete or
    ignore. If not set, report until seeding is turned on in that way."""
    data_retention: Literal["retain", "delete"]
    """What happens to the data when the primary is deleted."""
    backup: BackupArgsDict
    """Scheduled backups."""
    system_tables: Literal["granted", "everyone"]
    """Who reads the system tables: users who were granted that, or everyone."""
    carry_system_logs: bool
    """Keep the system logs of a replica that is removed."""
    keeper: KeeperArgsDict
    """Keeper cluster of the warehouse."""
    volume_gib: int | None
    """Volume size of a replica in GiB, for metadata and cache. If not set, 100 or enough for a
    cache of 4 times the memory."""
    volume_throughput: Literal["standard", "auto", "250MiB", "500MiB", "1000MiB"]
    """Throughput of that volume per second; auto follows the CPUs."""
    packed_parts: bool
    """Store each small part as one object, if version and storage allow it."""
    server_config: OwnServerArgsDict | None
    """Your own server configuration for all services."""
    users: Sequence[UserArgsDict]
    """Database users."""


class WarehouseArgsDict(WarehouseSettings, total=False):
    name: Required[str]
    """Name of the warehouse."""
    services: Required[Sequence[ServiceArgsDict]]
    """One primary and any number of secondaries."""
