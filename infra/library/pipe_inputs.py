"""Types of the arguments of `Pipe`. docs/objects.md has the default of each field.

Generated from contract/pipes by `python -m tests.package.reference_pages`.
"""

from collections.abc import Mapping, Sequence
from typing import Literal, Required, TypedDict

import pulumi


class PipeSourceBucketArgsDict(TypedDict, total=False):
    type: Literal["s3", "gcs", "azureblobstorage", "dospaces", "cloudflarer2", "ovhobjectstorage"]
    """Who runs the store. It has no effect."""
    url: Required[pulumi.Input[str]]
    """https://, s3://, gs:// or az://CONTAINER/ address of the files, with the wildcards *, **, ?
    and {a,b}."""
    format: Required[
        Literal[
            "JSONEachRow",
            "JSONAsObject",
            "CSV",
            "CSVWithNames",
            "TabSeparated",
            "TabSeparatedWithNames",
            "Parquet",
            "Avro",
        ]
    ]
    """Format of the files."""
    compression: Literal["auto", "none", "gzip", "gz", "brotli", "br", "xz", "LZMA", "zstd"]
    """With auto, the name decides."""
    delimiter: pulumi.Input[str]
    """Between the fields of CSV."""
    is_continuous: pulumi.Input[bool]
    """Keep looking for new files."""
    authentication: Literal["NONE", "IAM_USER", "IAM_ROLE", "CONNECTION_STRING"]
    """None for a public bucket, access_key_id and secret_access_key in the Secret, a role, or for
    az:// connection_string in the Secret."""
    iam_role: pulumi.Input[str]
    """Role to assume."""


class PipeSourceKafkaSchemaRegistryArgsDict(TypedDict, total=False):
    url: Required[pulumi.Input[str]]
    """Its address."""
    authentication: Literal["PLAIN"]
    """Needs registry_username and registry_password in the Secret."""


class PipeSourceKafkaArgsDict(TypedDict, total=False):
    type: Literal[
        "kafka", "redpanda", "msk", "gcmk", "confluent", "warpstream", "azureeventhub", "dokafka"
    ]
    """Who runs the brokers. It has no effect."""
    brokers: Required[pulumi.Input[Sequence[pulumi.Input[str]]]]
    """Brokers for the first connection."""
    topics: Required[pulumi.Input[Sequence[pulumi.Input[str]]]]
    """Topics to read."""
    format: Literal["JSONEachRow", "Avro", "AvroConfluent"]
    """Format of the messages."""
    consumer_group: pulumi.Input[str]
    """Consumer group; defaults to clickpipes-UID."""
    offset: Literal["from_beginning", "from_latest"]
    """Where a new consumer group starts."""
    authentication: Literal["NONE", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "MUTUAL_TLS"]
    """SASL needs username and password in the Secret, MUTUAL_TLS certificate and private_key."""
    tls: pulumi.Input[bool]
    """Connect with TLS."""
    ca_certificate: pulumi.Input[str]
    """Authorities of the brokers' certificates, as PEM; defaults to the public ones."""
    schema_registry: PipeSourceKafkaSchemaRegistryArgsDict
    """For the format AvroConfluent."""


class PipeSourcePostgresTableMappingsArgsDict(TypedDict, total=False):
    source_schema_name: pulumi.Input[str]
    """Schema in PostgreSQL."""
    source_table: Required[pulumi.Input[str]]
    """Table in PostgreSQL."""
    target_table: Required[pulumi.Input[str]]
    """Table in ClickHouse."""
    excluded_columns: pulumi.Input[Sequence[pulumi.Input[str]]]
    """Columns to leave out."""
    sorting_keys: pulumi.Input[Sequence[pulumi.Input[str]]]
    """Columns before the primary key in the sorting key of a new table."""
    partition_by_expr: pulumi.Input[str]
    """Partition key of a new table, in SQL."""


class PipeSourcePostgresSettingsArgsDict(TypedDict, total=False):
    replication_mode: Literal["cdc", "cdc_only"]
    """A snapshot and then changes, or only changes."""
    publication_name: pulumi.Input[str]
    """An existing publication; by default the pipe creates one."""


class PipeSourcePostgresArgsDict(TypedDict, total=False):
    host: Required[pulumi.Input[str]]
    """Host name or address."""
    database: Required[pulumi.Input[str]]
    """Database to read."""
    table_mappings: Required[Sequence[PipeSourcePostgresTableMappingsArgsDict]]
    """Tables to replicate. A change loads all of them again."""
    port: pulumi.Input[int]
    """Port."""
    disable_tls: pulumi.Input[bool]
    """Connect without TLS."""
    skip_cert_verification: pulumi.Input[bool]
    """Accept any certificate."""
    ca_certificate: pulumi.Input[str]
    """Authorities of the server's certificate, as PEM."""
    settings: PipeSourcePostgresSettingsArgsDict
    """How to replicate."""
    resync_token: pulumi.Input[str]
    """A new value loads all tables again."""
    keep_slot: pulumi.Input[bool]
    """Leave the replication slot when the pipe is deleted."""
    type: Literal[
        "postgres",
        "supabase",
        "neon",
        "alloydb",
        "planetscale",
        "rdspostgres",
        "aurorapostgres",
        "cloudsqlpostgres",
        "azurepostgres",
        "crunchybridge",
        "tigerdata",
    ]
    """Who runs the database. It has no effect."""


class PipeSourceArgsDict(TypedDict, total=False):
    bucket: PipeSourceBucketArgsDict
    """Files in S3, Cloud Storage, a compatible store or Azure Blob Storage."""
    kafka: PipeSourceKafkaArgsDict
    """Topics of Kafka or a compatible broker."""
    postgres: PipeSourcePostgresArgsDict
    """A PostgreSQL database. The Secret has username and password."""


class PipeDestinationColumnsArgsDict(TypedDict, total=False):
    name: Required[pulumi.Input[str]]
    """Its name."""
    type: Required[pulumi.Input[str]]
    """Its type."""


class PipeDestinationTableDefinitionEngineArgsDict(TypedDict, total=False):
    type: Literal["MergeTree", "ReplacingMergeTree", "SummingMergeTree", "Null"]
    """Name of the engine."""
    version_column_id: pulumi.Input[str]
    """Version column of ReplacingMergeTree."""
    column_ids: pulumi.Input[Sequence[pulumi.Input[str]]]
    """Columns that SummingMergeTree sums."""


class PipeDestinationTableDefinitionArgsDict(TypedDict, total=False):
    engine: PipeDestinationTableDefinitionEngineArgsDict
    """Its engine, which is replicated."""
    sorting_key: pulumi.Input[Sequence[pulumi.Input[str]]]
    """Sorting key."""
    partition_by: pulumi.Input[str]
    """Partition key, as an SQL expression."""
    primary_key: pulumi.Input[str]
    """Primary key, as an SQL expression."""
    ttl: pulumi.Input[str]
    """TTL, as an SQL expression."""


class PipeDestinationArgsDict(TypedDict, total=False):
    database: pulumi.Input[str]
    """An existing database."""
    table: pulumi.Input[str]
    """Name of the table."""
    managed_table: pulumi.Input[bool]
    """Create the table if it does not exist. It stays when the pipe is deleted."""
    columns: Sequence[PipeDestinationColumnsArgsDict]
    """Columns that the pipe fills."""
    table_definition: PipeDestinationTableDefinitionArgsDict
    """How a managed table is created. Change an existing one with ALTER TABLE."""


class PipeFieldMappingsArgsDict(TypedDict, total=False):
    source_field: Required[pulumi.Input[str]]
    """Field of the source."""
    destination_field: Required[pulumi.Input[str]]
    """Column of the destination."""


class PipeSettingsArgsDict(TypedDict, total=False):
    streaming_max_insert_wait_ms: pulumi.Input[int]
    """Longest wait for a batch of messages."""
    object_storage_concurrency: pulumi.Input[int]
    """Files that a replica reads at once."""
    object_storage_polling_interval_ms: pulumi.Input[int]
    """Longest wait between listings."""
    object_storage_max_insert_bytes: pulumi.Input[int]
    """Most bytes in a batch of files."""
    object_storage_max_file_count: pulumi.Input[int]
    """Most files in a batch."""
    kafka_read_committed: pulumi.Input[bool]
    """Skip messages of open and aborted transactions."""


class PipeSettings(TypedDict, total=False):
    display_name: pulumi.Input[str]
    """Name for people."""
    desired: Literal["Running", "Stopped"]
    """Whether it reads."""
    restart_token: pulumi.Input[str]
    """A new value starts a failed pipe again."""
    credentials_secret: pulumi.Input[str]
    """Secret with the credentials for the source. Its name starts with pipe-."""
    source: Required[PipeSourceArgsDict]
    """Where the rows come from."""
    destination: PipeDestinationArgsDict
    """Where the rows go. For PostgreSQL, only the database."""
    field_mappings: Sequence[PipeFieldMappingsArgsDict]
    """Columns that are filled from a field of another name, such as _offset or _path."""
    settings: PipeSettingsArgsDict
    """Batches and polling."""
    strict: pulumi.Input[bool]
    """Also reject a record with NULL for a column that cannot hold it or with digits that would be
    cut, and a file that lacks a column. Without a value, a pipe is strict unless an earlier release
    has run it."""
    format_options: Mapping[str, str]
    """Settings of the format, such as input_format_csv_skip_first_lines."""
