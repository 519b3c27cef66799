"""The sources of a pipe. Fields have the names and values of ClickPipes, where that has them."""

import re
from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.backup_plan import ROLE_PATTERN
from clickhouse_byoc.contract.destinations import OPEN_PORT, Address
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.pipes.postgres import PostgresSource
from clickhouse_byoc.contract.schemas.fields import Conversion, Field, flag, stored
from clickhouse_byoc.contract.schemas.parts import fixed_rules, record, rule, text
from clickhouse_byoc.contract.schemas.records import read, schema_of

BLOB_SCHEME = "az://"
"""URL scheme of Azure Blob Storage. The container follows; the account is in the credentials."""
BUCKET_TYPES = ("s3", "gcs", "azureblobstorage", "dospaces", "cloudflarer2", "ovhobjectstorage")
BUCKET_FORMATS = (
    *("JSONEachRow", "JSONAsObject", "CSV", "CSVWithNames", "TabSeparated"),
    *("TabSeparatedWithNames", "Parquet", "Avro"),
)
COMPRESSIONS = ("auto", "none", "gzip", "gz", "brotli", "br", "xz", "LZMA", "zstd")
KAFKA_TYPES = (
    *("kafka", "redpanda", "msk", "gcmk", "confluent", "warpstream", "azureeventhub", "dokafka"),
)
KAFKA_FORMATS = ("JSONEachRow", "Avro", "AvroConfluent")
CREDENTIALS_IN_URL = re.compile(r"(?i)://[^/]*@|[?&]((X-(Amz|Goog)-)?Signature|sig)=")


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


@stored(
    rules=[
        *fixed_rules("url", "format", "isContinuous"),
        rule(
            "has(self.iamRole) == (self.authentication == 'IAM_ROLE')",
            "authentication IAM_ROLE needs iamRole, and the others have none",
        ),
        rule(
            "self.url.startsWith('az://') == (self.authentication == 'CONNECTION_STRING')",
            "an az:// url needs authentication CONNECTION_STRING, and no other url has it",
        ),
    ]
)
@dataclass(frozen=True, kw_only=True)
class BucketSource:
    type: Annotated[
        str, Field("Who runs the store. It has no effect.", enum=[*BUCKET_TYPES], defaulted=True)
    ] = "s3"
    url: Annotated[
        str,
        Field(
            "https://, s3://, gs:// or az://CONTAINER/ address of the files, with the wildcards *,"
            " **, ? and {a,b}.",
            pattern="^(https?|s3|gs|az)://[^/@ ]+/.+$",
            maxLength=2048,
        ),
    ]
    format: Annotated[str, Field("Format of the files.", enum=[*BUCKET_FORMATS])]
    compression: Annotated[
        str, Field("With auto, the name decides.", enum=[*COMPRESSIONS], defaulted=True)
    ] = "auto"
    delimiter: Annotated[str, Field("Between the fields of CSV.", minLength=1, maxLength=1)] = ""
    continuous: Annotated[
        bool, Field("Keep looking for new files.", key="isContinuous", defaulted=True)
    ] = False
    authentication: Annotated[
        BucketAuthentication,
        Field(
            "None for a public bucket, access_key_id and secret_access_key in the Secret, a"
            " role, or for az:// connection_string in the Secret.",
            defaulted=True,
        ),
    ] = BucketAuthentication.NONE
    role_arn: Annotated[
        str, Field("Role to assume.", key="iamRole", pattern=ROLE_PATTERN, maxLength=2048)
    ] = ""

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


@stored(
    sections={"schemaRegistry": record("For the format AvroConfluent.", {}, required=["url"])},
    rules=[
        *fixed_rules("topics", "format", "consumerGroup", "offset"),
        rule("self.tls || self.authentication != 'MUTUAL_TLS'", "MUTUAL_TLS needs tls"),
        rule(
            "has(self.schemaRegistry) == (self.format == 'AvroConfluent')",
            "format AvroConfluent needs schemaRegistry, and the others have none",
        ),
    ],
)
@dataclass(frozen=True, kw_only=True)
class KafkaSource:
    type: Annotated[
        str, Field("Who runs the brokers. It has no effect.", enum=[*KAFKA_TYPES], defaulted=True)
    ] = "kafka"
    brokers: Annotated[
        tuple[str, ...],
        Field(
            "Brokers for the first connection.",
            items=text("HOST:PORT.", pattern=r"^[-\w.]+:[0-9]{1,5}$", maxLength=260),
            minItems=1,
            maxItems=32,
        ),
    ]
    topics: Annotated[
        tuple[str, ...],
        Field(
            "Topics to read.",
            items=text("A topic.", pattern=r"^[-\w.]+$", maxLength=249),
            minItems=1,
            maxItems=64,
        ),
    ]
    format: Annotated[
        str, Field("Format of the messages.", enum=[*KAFKA_FORMATS], defaulted=True)
    ] = "JSONEachRow"
    consumer_group: Annotated[
        str,
        Field("Consumer group; defaults to clickpipes-UID.", pattern=r"^[-\w.$]+$", maxLength=249),
    ] = ""
    from_beginning: Annotated[
        bool,
        Field(
            "Where a new consumer group starts.",
            key="offset",
            convert=flag(["from_beginning", "from_latest"], true="from_beginning"),
            defaulted=True,
        ),
    ] = True
    authentication: Annotated[
        KafkaAuthentication,
        Field(
            "SASL needs username and password in the Secret, MUTUAL_TLS certificate and"
            " private_key.",
            defaulted=True,
        ),
    ] = KafkaAuthentication.NONE
    tls: Annotated[bool, Field("Connect with TLS.", defaulted=True)] = True
    ca_certificate: Annotated[
        str,
        Field(
            "Authorities of the brokers' certificates, as PEM; defaults to the public ones.",
            maxLength=65536,
        ),
    ] = ""
    registry_url: Annotated[
        str,
        Field(
            "Its address.", key="schemaRegistry.url", pattern="^https?://[^@ ]+$", maxLength=2048
        ),
    ] = ""
    registry_login: Annotated[
        bool,
        Field(
            "Needs registry_username and registry_password in the Secret.",
            key="schemaRegistry.authentication",
            convert=Conversion(str, bool),
            enum=["PLAIN"],
        ),
    ] = False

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


@stored(
    rules=[
        rule(
            f"[{', '.join(f'has(self.{kind})' for kind in SourceKind)}].exists_one(it, it)",
            f"a pipe has one source: {', '.join(SourceKind)}",
        ),
        rule(
            " && ".join(f"has(self.{kind}) == has(oldSelf.{kind})" for kind in SourceKind),
            "the kind of source is fixed at creation",
        ),
    ]
)
@dataclass(frozen=True, kw_only=True)
class SourceSection:
    bucket: Annotated[
        BucketSource | None,
        Field("Files in S3, Cloud Storage, a compatible store or Azure Blob Storage."),
    ] = None
    kafka: Annotated[KafkaSource | None, Field("Topics of Kafka or a compatible broker.")] = None
    postgres: Annotated[
        PostgresSource | None, Field("A PostgreSQL database. The Secret has username and password.")
    ] = None

    def only_source(self) -> Source:
        if source := self.bucket or self.kafka or self.postgres:
            return source
        raise KeyError("the kind of source")


def source_from(section: ReadOnlyDocument) -> Source:
    """Parses `spec.source`."""
    return read(SourceSection, section).only_source()


def has_credentials_in_url(section: ReadOnlyDocument) -> bool:
    registry = (section.get("kafka") or {}).get("schemaRegistry") or {}
    urls = (section.get("bucket") or {}).get("url"), registry.get("url")
    return any(CREDENTIALS_IN_URL.search(url or "") for url in urls)


SOURCE = schema_of(SourceSection)
