"""A pipe loads rows from a source outside the warehouse into its tables."""

from dataclasses import dataclass, field
from datetime import datetime
from enum import StrEnum

from clickhouse_byoc.contract.destinations import OPEN_PORT, Address
from clickhouse_byoc.contract.pipes.postgres import PostgresSource
from clickhouse_byoc.contract.pipes.status import PipePhase, PipeStatus

MAX_PIPE_NAME_LENGTH = 40
LOCAL_DATABASE = "_byoc_pipes"
"""Holds a pipe's queues and views on each replica that reads for it. It is not replicated."""
COLLECTION_PREFIX = "_byoc_pipe_"
SECRET_PREFIX = "pipe-"  # noqa: S105 - part of a name
"""A pipe sends its credentials to its source, so it must not be able to name other Secrets."""
ERROR_TABLE_SUFFIX = "_clickpipes_error"
BLOB_SCHEME = "az://"
"""URL scheme of Azure Blob Storage. The container follows; the account is in the credentials."""


class SourceKind(StrEnum):
    BUCKET = "bucket"
    KAFKA = "kafka"
    POSTGRES = "postgres"


class Credential(StrEnum):
    """Keys in the Secret of a pipe."""

    USERNAME = "username"
    PASSWORD = "password"  # noqa: S105 - a key
    ACCESS_KEY_ID = "access_key_id"
    SECRET_ACCESS_KEY = "secret_access_key"  # noqa: S105 - a key
    CONNECTION_STRING = "connection_string"
    CERTIFICATE = "certificate"
    PRIVATE_KEY = "private_key"
    REGISTRY_USERNAME = "registry_username"
    REGISTRY_PASSWORD = "registry_password"  # noqa: S105 - a key


class BucketAuthentication(StrEnum):
    NONE = "NONE"
    KEYS = "IAM_USER"
    ROLE = "IAM_ROLE"
    CONNECTION_STRING = "CONNECTION_STRING"


class KafkaAuthentication(StrEnum):
    NONE = "NONE"
    PLAIN = "PLAIN"
    SCRAM_256 = "SCRAM-SHA-256"
    SCRAM_512 = "SCRAM-SHA-512"
    MUTUAL_TLS = "MUTUAL_TLS"


@dataclass(frozen=True, kw_only=True)
class BucketSource:
    url: str
    format: str
    type: str = "s3"
    compression: str = "auto"
    delimiter: str = ""
    continuous: bool = False
    authentication: BucketAuthentication = BucketAuthentication.NONE
    role_arn: str = ""

    @property
    def is_blob_storage(self) -> bool:
        return self.url.startswith(BLOB_SCHEME)

    @property
    def addresses(self) -> tuple[Address, ...]:
        """s3://, gs:// and az:// name a bucket, not a host."""
        return (Address.parse(self.url, OPEN_PORT),)

    @property
    def credentials(self) -> tuple[Credential, ...]:
        if self.authentication is BucketAuthentication.CONNECTION_STRING:
            return (Credential.CONNECTION_STRING,)
        keys = (Credential.ACCESS_KEY_ID, Credential.SECRET_ACCESS_KEY)
        return keys if self.authentication is BucketAuthentication.KEYS else ()


@dataclass(frozen=True, kw_only=True)
class KafkaSource:
    brokers: tuple[str, ...]
    topics: tuple[str, ...]
    format: str = "JSONEachRow"
    type: str = "kafka"
    consumer_group: str = ""
    from_beginning: bool = True
    authentication: KafkaAuthentication = KafkaAuthentication.NONE
    tls: bool = True
    ca_certificate: str = ""
    registry_url: str = ""
    registry_login: bool = False

    @property
    def addresses(self) -> tuple[Address, ...]:
        return tuple(Address.parse(each) for each in (*self.brokers, self.registry_url) if each)

    def group_of(self, pipe_uid: str) -> str:
        return self.consumer_group or f"clickpipes-{pipe_uid}"

    @property
    def uses_sasl(self) -> bool:
        return self.authentication not in (KafkaAuthentication.NONE, KafkaAuthentication.MUTUAL_TLS)

    @property
    def credentials(self) -> tuple[Credential, ...]:
        mutual = self.authentication is KafkaAuthentication.MUTUAL_TLS
        registry = (Credential.REGISTRY_USERNAME, Credential.REGISTRY_PASSWORD)
        return (
            *((Credential.USERNAME, Credential.PASSWORD) if self.uses_sasl else ()),
            *((Credential.CERTIFICATE, Credential.PRIVATE_KEY) if mutual else ()),
            *(registry if self.registry_login else ()),
        )


Source = BucketSource | KafkaSource | PostgresSource
KINDS = {
    BucketSource: SourceKind.BUCKET,
    KafkaSource: SourceKind.KAFKA,
    PostgresSource: SourceKind.POSTGRES,
}


@dataclass(frozen=True, kw_only=True)
class Column:
    name: str
    type: str


@dataclass(frozen=True, kw_only=True)
class TableDefinition:
    engine: str = "MergeTree"
    version_column: str = ""
    summed_columns: tuple[str, ...] = ()
    sorting_key: tuple[str, ...] = ()
    partition_by: str = ""
    primary_key: str = ""
    ttl: str = ""


@dataclass(frozen=True, kw_only=True)
class Destination:
    database: str = "default"
    table: str = ""
    """The name is empty for PostgreSQL, whose source names the tables."""
    managed: bool = True
    """The controller creates the table."""
    columns: tuple[Column, ...] = ()
    definition: TableDefinition = field(default_factory=TableDefinition)

    @property
    def error_table(self) -> str:
        return self.table + ERROR_TABLE_SUFFIX


@dataclass(frozen=True, kw_only=True)
class Pipe:
    name: str
    namespace: str
    uid: str
    service: str
    source: Source
    destination: Destination
    created_at: datetime
    generation: int = 1
    display_name: str = ""
    stop_wanted: bool = False
    restart_token: str = ""
    credentials_secret: str = ""
    field_mappings: tuple[tuple[str, str], ...] = ()
    """Pairs of a field of the source and a column of the destination."""
    settings: tuple[tuple[str, int], ...] = ()
    format_options: tuple[tuple[str, str], ...] = ()
    strict: bool = False
    deleting: bool = False
    finalizing: bool = False
    status: PipeStatus = field(default_factory=PipeStatus)

    @property
    def kind(self) -> SourceKind:
        return KINDS[type(self.source)]

    @property
    def shown_name(self) -> str:
        return self.display_name or self.name

    @property
    def key(self) -> str:
        """The key names things in ClickHouse and in the source. A recreated pipe gets another."""
        return f"{self.name}_{self.uid[:8]}".replace("-", "_")

    @property
    def is_current(self) -> bool:
        """The status describes this spec."""
        return self.status.observed_generation == self.generation

    @property
    def has_ended(self) -> bool:
        """A failed pipe tries again after any change of its spec. A completed one never does."""
        phase = self.status.phase
        return phase is PipePhase.COMPLETED or (phase is PipePhase.FAILED and self.is_current)

    @property
    def needs_service(self) -> bool:
        """The pipe's service must not sleep."""
        return self.deleting or not (self.stop_wanted or self.has_ended)
