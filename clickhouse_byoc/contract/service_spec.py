"""The spec of the custom resource Service, the compute of a warehouse."""

from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.limits import (
    DEFAULT_IDLE_MINUTES,
    DEFAULT_IDLING,
    DEFAULT_REPLICAS,
    MAX_DESCRIPTION_LENGTH,
    MAX_DISPLAY_NAME_LENGTH,
    MAX_ENDPOINT_ID_LENGTH,
    MAX_IDLE_MINUTES,
    MIN_IDLE_MINUTES,
    MIN_PRIMARY_REPLICAS,
    UNIT_GIB,
)
from clickhouse_byoc.contract.query_settings import QUERY_SCHEMA
from clickhouse_byoc.contract.routing import Routing
from clickhouse_byoc.contract.scaling import (
    MAX_SCHEDULE_RULES,
    REPLICA_COUNT,
    REPLICA_MEMORY,
    Autoscaling,
    ScheduleRule,
)
from clickhouse_byoc.contract.schemas.fields import (
    MINUTES,
    SET,
    SORTED_PAIRS,
    Conversion,
    Field,
    list_map,
    stored,
)
from clickhouse_byoc.contract.schemas.parts import (
    IMAGE_PATTERN,
    OBJECT_PATTERN,
    immutable_rule,
    record,
    rule,
)
from clickhouse_byoc.contract.schemas.records import schema_of
from clickhouse_byoc.contract.server_config import SERVER_CONFIG, ServerConfig

GIB = 1024**3
MAX_TAGS = 50
MAX_NETWORKS = 100
TAG_KEY, TAG_VALUE = r"^[A-Za-z0-9._-]{1,128}$", r"^[A-Za-z0-9._-]{0,256}$"
HOST_NAME = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
MAX_HOSTS = 16


class Role(StrEnum):
    PRIMARY = "primary"
    SECONDARY = "secondary"


class Access(StrEnum):
    READ_WRITE = "readWrite"
    READ_ONLY = "readOnly"


class Desired(StrEnum):
    RUNNING = "Running"
    STOPPED = "Stopped"


@dataclass(frozen=True, kw_only=True)
class Size:
    """Replica size in units of 1 CPU and 4 GiB."""

    units: int

    @property
    def cpus(self) -> int:
        return self.units

    @property
    def memory_gib(self) -> int:
        return self.units * UNIT_GIB

    @property
    def memory_bytes(self) -> int:
        return self.memory_gib * GIB

    @property
    def label(self) -> str:
        return f"{self.units}u"

    def __str__(self) -> str:
        return f"{self.cpus} CPU, {self.memory_gib} GiB"


GIB_AS_SIZE = Conversion(int, lambda gib: Size(units=gib // UNIT_GIB), keywords=REPLICA_MEMORY)


@dataclass(frozen=True, kw_only=True)
class Idle:
    enabled: Annotated[bool, Field("Enables idling.", defaulted=True)] = DEFAULT_IDLING
    after: Annotated[
        timedelta,
        Field(
            "Minutes without queries before the service goes to sleep.",
            key="timeoutMinutes",
            convert=MINUTES,
            minimum=MIN_IDLE_MINUTES,
            maximum=MAX_IDLE_MINUTES,
            defaulted=True,
        ),
    ] = timedelta(minutes=DEFAULT_IDLE_MINUTES)


@dataclass(frozen=True, kw_only=True)
class AllowedNetwork:
    cidr: Annotated[
        str,
        Field(
            "Network in CIDR notation.",
            maxLength=43,
            rules=[rule("isCIDR(self)", "cidr must be a valid network, such as 10.1.0.0/16")],
        ),
    ]
    description: Annotated[str, Field("What the network is.", maxLength=MAX_DESCRIPTION_LENGTH)] = (
        ""
    )
    address: Annotated[
        str, Field("The single address that the network stands for.", maxLength=39)
    ] = ""


@dataclass(frozen=True, kw_only=True)
class PrivateEndpoint:
    id: Annotated[
        str,
        Field("ID of the endpoint in its cloud.", minLength=1, maxLength=MAX_ENDPOINT_ID_LENGTH),
    ]
    description: Annotated[str, Field("What uses it.", maxLength=MAX_DESCRIPTION_LENGTH)] = ""


@dataclass(frozen=True, kw_only=True)
class Tls:
    secret: Annotated[
        str,
        Field(
            "Secret in this namespace with tls.crt and tls.key.",
            minLength=1,
            maxLength=253,
            pattern=OBJECT_PATTERN,
        ),
    ]
    hosts: Annotated[
        tuple[str, ...],
        Field(
            "Host names that clients use, besides those inside the cluster. A sleeping service is"
            " recognised by them.",
            items={"minLength": 1, "maxLength": 253, "pattern": HOST_NAME},
            maxItems=MAX_HOSTS,
            **SET,
        ),
    ] = ()


@dataclass(frozen=True, kw_only=True)
class Tag:
    key: Annotated[str, Field("Letters, digits, dots, underscores and hyphens.", pattern=TAG_KEY)]
    value: Annotated[str, Field("The same characters.", pattern=TAG_VALUE)] = ""


TAG_PAIRS = Conversion(tuple[Tag, ...], lambda tags: tuple((tag.key, tag.value) for tag in tags))
ENDPOINT_IDS = Conversion(tuple[PrivateEndpoint, ...], lambda found: tuple(e.id for e in found))

# New bounds may exclude the current size, which someone else chose; it is adjusted at once.
GIB_WITHIN_BOUNDS = rule(
    "!has(self.gib) || (self.minGib <= self.gib && self.gib <= self.maxGib)"
    " || (oldSelf.hasValue() && has(oldSelf.value().gib) && oldSelf.value().gib == self.gib)",
    "memory.gib must be between memory.minGib and memory.maxGib",
) | {"optionalOldSelf": True}
MEMORY = record(
    "Memory of one replica in GiB. Each replica has 1 CPU for every 4 GiB.",
    {},
    rules=[
        rule("self.minGib <= self.maxGib", "memory.minGib must not exceed memory.maxGib"),
        GIB_WITHIN_BOUNDS,
    ],
)
RULES = [
    rule(
        "self.role != 'primary' || self.access == 'readWrite'",
        "the primary of a warehouse must have access readWrite",
    ),
    rule(
        f"self.role != 'primary' || self.replicas >= {MIN_PRIMARY_REPLICAS}",
        f"the primary of a warehouse needs at least {MIN_PRIMARY_REPLICAS} replicas",
    ),
    rule(
        "oldSelf.replicas < 2 || self.replicas >= 2",
        "a service with several replicas cannot be reduced to one",
    ),
    rule(
        "!has(self.zoneSafeInserts) || !self.zoneSafeInserts || self.access == 'readWrite'",
        "zoneSafeInserts needs a service that writes",
    ),
    rule(
        "!has(self.ownMerges) || !self.ownMerges || self.access == 'readOnly'",
        "ownMerges is for read-only services: one that writes always merges by itself",
    ),
    rule(
        "!has(self.scaling) || !has(self.scaling.horizontal)"
        " || self.memory.minGib == self.memory.maxGib",
        "scaling.horizontal requires a fixed replica size: set memory.minGib and memory.maxGib"
        " to the same value",
    ),
    rule(
        "!has(self.scaling) || !has(self.scaling.horizontal) || self.role != 'primary'"
        f" || self.scaling.horizontal.minReplicas >= {MIN_PRIMARY_REPLICAS}",
        f"the primary of a warehouse needs at least {MIN_PRIMARY_REPLICAS} replicas: raise"
        " scaling.horizontal.minReplicas",
    ),
]


@stored(required=["warehouse", "role", "memory"], sections={"memory": MEMORY}, rules=RULES)
@dataclass(frozen=True, kw_only=True)
class ServiceSpec:
    warehouse: Annotated[
        str,
        Field(
            "Warehouse whose data the service uses.",
            minLength=1,
            maxLength=63,
            rules=[immutable_rule("warehouse")],
        ),
    ]
    display_name: Annotated[
        str,
        Field(
            "Display name. It can be changed at any time; objects and host names keep the"
            " original name.",
            minLength=1,
            maxLength=MAX_DISPLAY_NAME_LENGTH,
        ),
    ] = ""
    role: Annotated[
        Role,
        Field(
            "Role in the warehouse. The first service is the primary.",
            rules=[immutable_rule("role")],
        ),
    ]
    access: Annotated[
        Access,
        Field("Whether the service can write.", defaulted=True, rules=[immutable_rule("access")]),
    ] = Access.READ_WRITE
    desired: Annotated[Desired, Field("Whether the replicas should run.", defaulted=True)] = (
        Desired.RUNNING
    )
    replicas: Annotated[
        int,
        Field("Number of replicas; a primary needs at least two.", defaulted=True, **REPLICA_COUNT),
    ] = DEFAULT_REPLICAS
    smallest: Annotated[
        Size, Field("Lower bound for scaling.", key="memory.minGib", convert=GIB_AS_SIZE)
    ]
    largest: Annotated[
        Size, Field("Upper bound for scaling.", key="memory.maxGib", convert=GIB_AS_SIZE)
    ]
    asked_size: Annotated[
        Size | None,
        Field(
            "Current target; defaults to the lower bound.", key="memory.gib", convert=GIB_AS_SIZE
        ),
    ] = None
    autoscaling: Annotated[
        Autoscaling, Field("Autoscaling within the bounds.", key="scaling", defaulted=True)
    ] = Autoscaling()
    idle: Annotated[
        Idle, Field("Stop the replicas while there are no queries.", defaulted=True)
    ] = Idle()
    schedule: Annotated[
        tuple[ScheduleRule, ...],
        Field(
            "Target sizes at fixed times.",
            items="One rule.",
            **list_map("name", MAX_SCHEDULE_RULES),
        ),
    ] = ()
    allowlist: Annotated[
        tuple[AllowedNetwork, ...],
        Field(
            "Networks from which clients may connect.",
            items="One network.",
            **list_map("cidr", MAX_NETWORKS),
        ),
    ] = ()
    private_endpoint_ids: Annotated[
        tuple[str, ...],
        Field(
            "Private endpoints in networks of clients that use this service. This is a record:"
            " accept their connections in the stack file.",
            key="privateEndpoints",
            convert=ENDPOINT_IDS,
            items="One endpoint.",
            **list_map("id", 100),
        ),
    ] = ()
    tls: Annotated[
        Tls | None, Field("Terminate TLS in the replicas, on ports 8443 (HTTP) and 9440 (native).")
    ] = None
    mysql: Annotated[
        bool,
        Field(
            "Accept MySQL clients on port 3306 of the ingress; off if absent. The deployment needs"
            " endpoints.mysql."
        ),
    ] = False
    routing: Annotated[
        Routing,
        Field(
            "How the ingress chooses a replica: by client address, a single one for all clients, or"
            " spread; spread if absent. A change replaces no replica."
        ),
    ] = Routing.SPREAD
    zone_safe_inserts: Annotated[
        bool | None,
        Field(
            "If absent, an insert returns when two replicas have its rows. With false, one is"
            " enough. With true, up to three replicas also need a zone each, and new replicas"
            " replace the existing ones."
        ),
    ] = None
    own_merges: Annotated[
        bool,
        Field(
            "A read-only service computes merges instead of fetching their results, which saves"
            " traffic and costs CPU. After a change, new replicas replace the existing ones."
        ),
    ] = False
    settings: Annotated[
        tuple[tuple[str, str | int], ...], Field(**QUERY_SCHEMA, convert=SORTED_PAIRS)
    ] = ()
    server_config: Annotated[ServerConfig, SERVER_CONFIG] = ServerConfig()
    tags: Annotated[
        tuple[tuple[str, str], ...],
        Field(
            "Your own labels, for lists and costs.",
            convert=TAG_PAIRS,
            items="One tag.",
            **list_map("key", MAX_TAGS),
        ),
    ] = ()
    image: Annotated[
        str,
        Field(
            "Image and tag for this service only, instead of the warehouse's image.",
            pattern=IMAGE_PATTERN,
            maxLength=255,
        ),
    ] = ""
    restart_token: Annotated[
        str,
        Field(
            "Any new value replaces all replicas; new replicas start before old ones stop.",
            maxLength=64,
        ),
    ] = ""


SPEC = schema_of(ServiceSpec, description="Desired state of the service.")
