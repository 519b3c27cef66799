"""The schema of Service, the compute of a warehouse."""

from typing import Any

from clickhouse_byoc.contract.limits import (
    DEFAULT_IDLE_MINUTES,
    DEFAULT_IDLING,
    MAX_DESCRIPTION_LENGTH,
    MAX_DISPLAY_NAME_LENGTH,
    MAX_ENDPOINT_ID_LENGTH,
    MAX_IDLE_MINUTES,
    MAX_REPLICAS,
    MIN_IDLE_MINUTES,
    MIN_PRIMARY_REPLICAS,
    ZONE_SAFE_REPLICAS,
)
from clickhouse_byoc.contract.model import Access, Desired, Role, Service
from clickhouse_byoc.contract.names import MAX_SERVICE_NAME_LENGTH
from clickhouse_byoc.contract.query_settings import SETTINGS
from clickhouse_byoc.contract.schemas.health import WRITE_FAILURE
from clickhouse_byoc.contract.schemas.operation import OPERATION
from clickhouse_byoc.contract.schemas.parts import (
    CONDITIONS,
    Schema,
    choice,
    immutable_rule,
    integer,
    moment,
    named_list,
    record,
    rule,
    short_name_rule,
    switch,
    text,
    values_of,
)
from clickhouse_byoc.contract.schemas.scaling import (
    HORIZONTAL_RULES,
    MEMORY,
    RECOMMENDATION,
    SCALING,
    SCALING_STATUS,
    SCHEDULE,
)
from clickhouse_byoc.contract.schemas.server_config import SERVER_CONFIG
from clickhouse_byoc.contract.schemas.warehouse import IMAGE_PATTERN


def fixed_choice(name: str, description: str, values: list[str], **more: Any) -> Schema:
    return choice(
        description, values, **{"x-kubernetes-validations": [immutable_rule(name)]}, **more
    )


IDLE = record(
    "Stop the replicas while there are no queries.",
    {
        "enabled": switch("Enables idling.", default=DEFAULT_IDLING),
        "timeoutMinutes": integer(
            "Minutes without queries before the service goes to sleep.",
            minimum=MIN_IDLE_MINUTES,
            maximum=MAX_IDLE_MINUTES,
            default=DEFAULT_IDLE_MINUTES,
        ),
    },
    default={},
)

ALLOWLIST = named_list(
    "Networks from which clients may connect.",
    record(
        "One network.",
        {
            "cidr": text(
                "Network in CIDR notation.",
                maxLength=43,
                **{
                    "x-kubernetes-validations": [
                        rule("isCIDR(self)", "cidr must be a valid network, such as 10.1.0.0/16")
                    ]
                },
            ),
            "description": text("What the network is.", maxLength=MAX_DESCRIPTION_LENGTH),
            "address": text("The single address that the network stands for.", maxLength=39),
        },
        required=["cidr"],
    ),
    key="cidr",
    longest=100,
)

MAX_TAGS = 50
TAG_KEY, TAG_VALUE = r"^[A-Za-z0-9._-]{1,128}$", r"^[A-Za-z0-9._-]{0,256}$"

TAGS = named_list(
    "Your own labels, for lists and costs.",
    record(
        "One tag.",
        {
            "key": text("Letters, digits, dots, underscores and hyphens.", pattern=TAG_KEY),
            "value": text("The same characters.", pattern=TAG_VALUE),
        },
        required=["key"],
    ),
    key="key",
    longest=MAX_TAGS,
)

PRIVATE_ENDPOINTS = named_list(
    "Private endpoints in networks of clients that use this service. This is a record: accept their"
    " connections in the stack file.",
    record(
        "One endpoint.",
        {
            "id": text(
                "ID of the endpoint in its cloud.", minLength=1, maxLength=MAX_ENDPOINT_ID_LENGTH
            ),
            "description": text("What uses it.", maxLength=MAX_DESCRIPTION_LENGTH),
        },
        required=["id"],
    ),
    key="id",
    longest=100,
)

OBJECT_NAME = r"^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
HOST_NAME = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
MAX_HOSTS = 16

TLS = record(
    "Terminate TLS in the replicas, on ports 8443 (HTTP) and 9440 (native).",
    {
        "secret": text(
            "Secret in this namespace with tls.crt and tls.key.",
            minLength=1,
            maxLength=253,
            pattern=OBJECT_NAME,
        ),
        "hosts": {
            "type": "array",
            "description": "Host names that clients use, besides those inside the cluster. A"
            " sleeping service is recognised by them.",
            "items": {
                "type": "string",
                "minLength": 1,
                "maxLength": 253,
                "pattern": HOST_NAME,
            },
            "maxItems": MAX_HOSTS,
            "x-kubernetes-list-type": "set",
        },
    },
    required=["secret"],
)

SPEC = record(
    "Desired state of the service.",
    {
        "warehouse": text(
            "Warehouse whose data the service uses.",
            minLength=1,
            maxLength=63,
            **{"x-kubernetes-validations": [immutable_rule("warehouse")]},
        ),
        "displayName": text(
            "Display name. It can be changed at any time; objects and host names keep the"
            " original name.",
            minLength=1,
            maxLength=MAX_DISPLAY_NAME_LENGTH,
        ),
        "role": fixed_choice(
            "role",
            "Role in the warehouse. The first service is the primary.",
            values_of(Role),
        ),
        "access": fixed_choice(
            "access",
            "Whether the service can write.",
            values_of(Access),
            default=Service.access.value,
        ),
        "desired": choice(
            "Whether the replicas should run.", values_of(Desired), default=Service.desired.value
        ),
        "replicas": integer(
            "Number of replicas; a primary needs at least two.", minimum=1, maximum=MAX_REPLICAS
        ),
        "memory": MEMORY,
        "scaling": SCALING,
        "idle": IDLE,
        "schedule": SCHEDULE,
        "allowlist": ALLOWLIST,
        "privateEndpoints": PRIVATE_ENDPOINTS,
        "tls": TLS,
        "mysql": switch(
            "Accept MySQL clients on port 3306 of the ingress; off if absent. The deployment needs"
            " endpoints.mysql."
        ),
        "zoneSafeInserts": switch(
            "Answer an insert only when replicas in two zones have its rows; off if absent. After a"
            " change, new replicas replace the existing ones."
        ),
        "settings": SETTINGS,
        "serverConfig": SERVER_CONFIG,
        "tags": TAGS,
        "image": text(
            "Image and tag for this service only, instead of the warehouse's image.",
            pattern=IMAGE_PATTERN,
            maxLength=255,
        ),
        "restartToken": text(
            "Any new value replaces all replicas; new replicas start before old ones stop.",
            maxLength=64,
        ),
    },
    required=["warehouse", "role", "replicas", "memory"],
    rules=[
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
            "!has(self.zoneSafeInserts) || !self.zoneSafeInserts || self.access == 'readWrite'"
            f" && self.replicas in {list(ZONE_SAFE_REPLICAS)}"
            " && (!has(self.scaling) || !has(self.scaling.horizontal)"
            f" || self.scaling.horizontal.maxReplicas <= {ZONE_SAFE_REPLICAS[-1]})",
            "zoneSafeInserts needs a service that writes, with 2 or 3 replicas: one in each zone",
        ),
        *HORIZONTAL_RULES,
    ],
)

COPY_STATUS = record(
    "Progress of a replica that copies data before it serves.",
    {
        "bytes": integer("Bytes that it has, with those of running fetches.", format="int64"),
        "totalBytes": integer("Bytes that a serving replica has.", format="int64"),
        "tables": integer("Tables that it has created."),
        "totalTables": integer("Tables that a serving replica has."),
        "bytesPerSecond": integer("Rate over about the last ten minutes.", format="int64"),
        "remainingSeconds": integer("Estimated time until it has the data; absent if unknown."),
        "stoppedSeconds": integer("Time for which the copy has not moved."),
    },
)

REPLICA_STATUS = named_list(
    "Existing replicas.",
    record(
        "One replica.",
        {
            "rid": text("ID of the replica; never reused."),
            "size": text("Size, such as 2u (2 CPU, 8 GiB)."),
            "phase": text("Current phase."),
            "serving": switch("Whether clients can reach the replica."),
            "pod": text("Name of the pod."),
            "address": text("IP address of the pod."),
            "reason": text("Reason for the phase.", maxLength=1024),
            "copy": COPY_STATUS,
        },
        required=["rid"],
    ),
    key="rid",
    longest=100,
)

PHASES = (
    "Pending",
    "Creating",
    "Running",
    "Scaling",
    "Degraded",
    "Quiescing",
    "Idle",
    "Waking",
    "Stopping",
    "Stopped",
    "Deleting",
)

STATUS = record(
    "Observed state of the service.",
    {
        "phase": choice(
            "Current phase.",
            PHASES,
        ),
        "observedGeneration": integer(
            "Generation of the spec that this status describes.", minimum=0
        ),
        "wantedReplicas": integer("Target number of replicas."),
        "readyReplicas": integer("Number of replicas that serve clients and respond."),
        "size": text("Size of one replica, such as 2 CPU, 8 GiB."),
        "memoryGib": integer("Memory of one replica."),
        "image": text("Image that the replicas run."),
        "version": text("Version reported by the replicas."),
        "serverConfigId": text("Digest of the two serverConfig fields that this status describes."),
        "replicas": REPLICA_STATUS,
        "seeds": named_list(
            "Open seeds. No object of the warehouse is collected while there is one.",
            record(
                "One seed.",
                {"rid": text("ID of the new replica."), "source": text("ID of its source.")},
                required=["rid"],
            ),
            key="rid",
            longest=100,
        ),
        "op": OPERATION,
        "endpoints": named_list(
            "Endpoints for clients.",
            record(
                "One endpoint.",
                {
                    "name": text("Protocol."),
                    "host": text("Host name inside the cluster."),
                    "port": integer("Port."),
                },
                required=["name", "host", "port"],
            ),
            key="name",
            longest=8,
        ),
        "idle": record(
            "State kept for sleeping and waking.",
            {
                "port": integer("Port of the activator for clients without TLS."),
                "sleep": text(
                    "ID of the current sleep, set from the moment the service starts going to"
                    " sleep; absent while it is awake."
                ),
                "wakeSeen": text("Last wake request that was handled.", maxLength=253),
                "sleepSeen": text("Last sleep request that was seen.", maxLength=253),
                "askedToSleepAt": moment("Time at which the sleep request was seen."),
                "calledAt": moment("Time at which the last wake request was handled."),
                "unchangedSince": moment(
                    "Time after which the data did not change until the service went to sleep."
                ),
            },
        ),
        "recommendation": RECOMMENDATION,
        "scaling": SCALING_STATUS,
        "lastStartSeconds": integer(
            "Duration of the last wake-up in seconds, until all replicas served."
        ),
        "since": moment("Start time of the current phase."),
        "writeFailure": WRITE_FAILURE,
        "conditions": CONDITIONS,
    },
)

ROOT: Schema = record(
    "Replicas and an endpoint that serve the data of a warehouse.",
    {
        "apiVersion": {"type": "string"},
        "kind": {"type": "string"},
        "metadata": {"type": "object"},
        "spec": SPEC,
        "status": STATUS,
    },
    required=["spec"],
    rules=[short_name_rule("service", MAX_SERVICE_NAME_LENGTH)],
)
