"""Request bodies of ClickPipes. A feature that pipes lack is refused by the name of its field.

Sources are the same in POST and PATCH, so their fields are optional here. The schema of the Pipe
object has the required ones.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Literal

from pydantic import (
    AfterValidator,
    ConfigDict,
    Field,
    GetJsonSchemaHandler,
    SecretStr,
    create_model,
)
from pydantic_core import PydanticOmit

from clickhouse_byoc.contract.pipes import postgres
from clickhouse_byoc.contract.pipes.model import ENGINES, SETTING_RANGES
from clickhouse_byoc.contract.pipes.sources import (
    BUCKET_FORMATS,
    BUCKET_TYPES,
    COMPRESSIONS,
    KAFKA_FORMATS,
    KAFKA_TYPES,
    BucketAuthentication,
    KafkaAuthentication,
)
from clickhouse_byoc.server.api.bodies import Body


@dataclass(frozen=True)
class Choice(AfterValidator):
    """Lists its values in the OpenAPI document."""

    values: tuple[str, ...]

    def __get_pydantic_json_schema__(self, *_: Any) -> dict[str, Any]:
        return {"type": ["string", "null"], "enum": [*self.values, "", None]}


class Unsupported(AfterValidator):
    """The OpenAPI document does not offer its field. Answers repeat it if a client has sent it."""

    def __get_pydantic_json_schema__(self, _: Any, handler: GetJsonSchemaHandler) -> dict[str, Any]:
        if handler.mode == "validation":
            raise PydanticOmit
        return {"description": "Not supported. It repeats the empty value of the request."}


def one_of(*values: str) -> AfterValidator:
    """Clients send an empty text for a field that is not set."""

    def check(value: str | None) -> str | None:
        if value and value not in values:
            raise ValueError(f"this value is not supported. Use {', '.join(values)}")
        return value

    return Choice(check, values)


def unsupported(advice: str) -> AfterValidator:
    """Clients send false or an empty value for a feature that is not used."""

    def check(value: Any) -> Any:
        if value:
            raise ValueError(f"this feature is not supported. {advice}")
        return value

    return Unsupported(check)


Name = Annotated[str, Field(min_length=1, max_length=255)]
OtherSource = Annotated[
    dict[str, Any] | None, unsupported("Use objectStorage, kafka or postgres"), Field(exclude=True)
]
Hidden = Annotated[SecretStr | None, Field(exclude=True)]


class Credentials(Body):
    username: SecretStr | None = None
    password: SecretStr | None = None
    access_key_id: SecretStr | None = None
    secret_key: SecretStr | None = None
    certificate: SecretStr | None = None
    private_key: SecretStr | None = None
    connection_string: SecretStr | None = None
    """Of Azure Event Hubs."""


SentCredentials = Annotated[Credentials | None, Field(exclude=True)]


class ObjectStorage(Body):
    verbatim: ClassVar = ("delimiter",)

    type: Annotated[str | None, one_of(*BUCKET_TYPES)] = None
    format: Annotated[str | None, one_of(*BUCKET_FORMATS)] = None
    url: str | None = None
    delimiter: str | None = None
    compression: Annotated[str | None, one_of(*COMPRESSIONS)] = None
    is_continuous: bool | None = None
    start_after: Annotated[str | None, unsupported("Narrow the url")] = None
    authentication: Annotated[
        str | None,
        one_of(
            BucketAuthentication.KEYS,
            BucketAuthentication.ROLE,
            BucketAuthentication.CONNECTION_STRING,
        ),
    ] = None
    iam_role: str | None = None
    access_key: SentCredentials = None
    queue_url: Annotated[
        str | None, unsupported("A continuous pipe finds new files in any order without it")
    ] = None
    skip_initial_load: Annotated[bool | None, unsupported("Narrow the url")] = None
    service_account_key: Annotated[Hidden, unsupported("Use an HMAC key with IAM_USER")] = None
    connection_string: Annotated[SecretStr | None, Field(exclude=True)] = None
    path: str | None = None
    azure_container_name: str | None = None
    """With `path`, instead of `url`."""


class Offset(Body):
    strategy: Annotated[str | None, one_of("from_beginning", "from_latest")] = None
    timestamp: Annotated[str | None, unsupported("Set the offsets of a consumerGroup")] = None


class SchemaRegistry(Body):
    type: Annotated[str | None, one_of("confluent")] = None
    url: str
    authentication: Annotated[str | None, one_of("PLAIN")] = None
    credentials: SentCredentials = None
    ca_certificate: Annotated[Hidden, unsupported("Use a certificate that servers trust")] = None


class Kafka(Body):
    verbatim: ClassVar = ("ca_certificate",)

    type: Annotated[str | None, one_of(*KAFKA_TYPES)] = None
    format: Annotated[str | None, one_of(*KAFKA_FORMATS)] = None
    brokers: str | None = None
    topics: str | None = None
    consumer_group: str | None = None
    offset: Offset | None = None
    authentication: Annotated[
        str | None, one_of(*(each for each in KafkaAuthentication if each != "NONE"))
    ] = None
    credentials: SentCredentials = None
    ca_certificate: str | None = None
    schema_registry: SchemaRegistry | None = None
    iam_role: Annotated[str | None, unsupported("Use SCRAM or MUTUAL_TLS")] = None
    exactly_once: Annotated[bool | None, unsupported("Messages arrive at least once")] = None
    tombstone_mode: Annotated[str | None, unsupported("Leave it out")] = None
    protobuf_schema: Annotated[Hidden, unsupported("Use JSON or Avro")] = None
    reverse_private_endpoint_ids: Annotated[
        list[str] | None, unsupported("Peer the network, and list it in byoc:destinations")
    ] = None


Positive = Annotated[int | None, Field(ge=1)]


class PostgresSettings(Body):
    replication_mode: Annotated[str | None, one_of("cdc", "cdc_only")] = None
    publication_name: str | None = None
    replication_slot_name: Annotated[str | None, unsupported("The pipe creates its own slot")] = (
        None
    )
    sync_interval_seconds: Positive = None
    pull_batch_size: Positive = None
    initial_load_parallelism: Positive = None
    snapshot_num_rows_per_partition: Annotated[int | None, Field(ge=1000)] = None
    snapshot_number_of_parallel_tables: Positive = None
    allow_nullable_columns: bool | None = None
    enable_failover_slots: Annotated[bool | None, unsupported("Leave it out")] = None
    delete_on_merge: Annotated[bool | None, unsupported("Query with FINAL")] = None


class TableMapping(Body):
    source_schema_name: str = "public"
    source_table: str
    target_table: str | None = None
    excluded_columns: list[str] | None = None
    use_custom_sorting_key: bool | None = None
    sorting_keys: list[str] | None = None
    partition_by_expr: str | None = None
    table_engine: Annotated[str | None, one_of("ReplacingMergeTree")] = None
    partition_key: Annotated[str | None, unsupported("A snapshot reads each table whole")] = None


class Postgres(Body):
    verbatim: ClassVar = ("ca_certificate",)

    type: Annotated[str | None, one_of(*postgres.TYPES)] = None
    host: str | None = None
    port: Annotated[int | None, Field(ge=1, le=65535)] = None
    database: str | None = None
    authentication: Annotated[str | None, one_of("basic")] = None
    credentials: SentCredentials = None
    ca_certificate: str | None = None
    disable_tls: bool | None = None
    skip_cert_verification: bool | None = None
    settings: PostgresSettings | None = None
    table_mappings: list[TableMapping] | None = None
    table_mappings_to_add: Annotated[list[TableMapping] | None, Field(exclude=True)] = None
    table_mappings_to_remove: Annotated[list[TableMapping] | None, Field(exclude=True)] = None
    iam_role: Annotated[str | None, unsupported("Use a user name and a password")] = None
    tls_host: Annotated[str | None, unsupported("Use that name as host")] = None


class Source(Body):
    object_storage: ObjectStorage | None = None
    kafka: Kafka | None = None
    postgres: Postgres | None = None
    kinesis: OtherSource = None
    pubsub: OtherSource = None
    mysql: OtherSource = None
    bigquery: OtherSource = None
    mongodb: OtherSource = None
    validate_samples: Annotated[bool | None, Field(exclude=True)] = None


class Column(Body):
    name: str
    type: str


class Engine(Body):
    type: Annotated[str | None, one_of(*ENGINES)] = None
    version_column_id: str | None = None
    column_ids: list[str] | None = None


class TableDefinition(Body):
    engine: Engine | None = None
    sorting_key: list[str] | None = None
    partition_by: str | None = None
    primary_key: str | None = None
    ttl: str | None = None


class Destination(Body):
    database: str | None = None
    table: str | None = None
    managed_table: bool | None = None
    table_definition: TableDefinition | None = None
    columns: list[Column] | None = None
    roles: Annotated[list[str] | None, unsupported("A pipe has no user of its own")] = None


class DestinationChange(Body):
    columns: list[Column] | None = None


class FieldMapping(Body):
    source_field: str
    destination_field: str


class Scaling(Body):
    """Stored and returned, without an effect: the service's own replicas do the work."""

    replicas: Annotated[int | None, Field(ge=1, le=40)] = None
    concurrency: Annotated[int | None, Field(ge=0, le=34)] = None
    replica_cpu_millicores: Annotated[int | None, Field(ge=125, le=2000)] = None
    replica_memory_gb: Annotated[float | None, Field(ge=0.5, le=8)] = None


class SettingsBase(Body):
    model_config = ConfigDict(alias_generator=None)

    kafka_read_committed: bool | None = None


OTHER_SETTINGS = (
    "clickhouse_max_threads",
    "clickhouse_max_insert_threads",
    "clickhouse_min_insert_block_size_bytes",
    "clickhouse_max_download_threads",
    "clickhouse_parallel_distributed_insert_select",
    "clickhouse_parallel_view_processing",
    "object_storage_use_cluster_function",
)
SETTING_FIELDS: dict[str, Any] = {
    **{
        name: (int | None, Field(None, ge=least, le=most))
        for name, (_, least, most) in SETTING_RANGES.items()
    },
    **dict.fromkeys(
        OTHER_SETTINGS,
        (Annotated[int | None, unsupported("Leave it out"), Field(exclude=True)], None),
    ),
}
if TYPE_CHECKING:
    Settings = SettingsBase
else:
    Settings = create_model("Settings", __base__=SettingsBase, **SETTING_FIELDS)


class NewPipeBody(Body):
    name: Name
    source: Source
    destination: Destination
    field_mappings: list[FieldMapping] | None = None
    scaling: Scaling | None = None
    settings: Settings | None = None
    start_paused: bool | None = None


class PipeChange(Body):
    name: Name | None = None
    source: Source | None = None
    destination: DestinationChange | None = None
    field_mappings: list[FieldMapping] | None = None
    settings: Settings | None = None


class StateChange(Body):
    command: Literal["start", "stop", "resync"]


class DiscoveryBody(Body):
    source: Source
