"""Types of the arguments of `Pipe`. docs/objects.md describes each field.

Generated from contract/pipes by `python -m tests.package.reference_pages`.
"""

from collections.abc import Mapping, Sequence
from typing import Literal, Required, TypedDict

import pulumi


class PipeSourceBucketArgsDict(TypedDict, total=False):
    type: Literal["s3", "gcs", "azureblobstorage", "dospaces", "cloudflarer2", "ovhobjectstorage"]
    url: Required[pulumi.Input[str]]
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
    compression: Literal["auto", "none", "gzip", "gz", "brotli", "br", "xz", "LZMA", "zstd"]
    delimiter: pulumi.Input[str]
    is_continuous: pulumi.Input[bool]
    authentication: Literal["NONE", "IAM_USER", "IAM_ROLE", "CONNECTION_STRING"]
    iam_role: pulumi.Input[str]


class PipeSourceKafkaSchemaRegistryArgsDict(TypedDict, total=False):
    url: Required[pulumi.Input[str]]
    authentication: Literal["PLAIN"]


class PipeSourceKafkaArgsDict(TypedDict, total=False):
    type: Literal[
        "kafka", "redpanda", "msk", "gcmk", "confluent", "warpstream", "azureeventhub", "dokafka"
    ]
    brokers: Required[pulumi.Input[Sequence[pulumi.Input[str]]]]
    topics: Required[pulumi.Input[Sequence[pulumi.Input[str]]]]
    format: Literal["JSONEachRow", "Avro", "AvroConfluent"]
    consumer_group: pulumi.Input[str]
    offset: Literal["from_beginning", "from_latest"]
    authentication: Literal["NONE", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "MUTUAL_TLS"]
    tls: pulumi.Input[bool]
    ca_certificate: pulumi.Input[str]
    schema_registry: PipeSourceKafkaSchemaRegistryArgsDict


class PipeSourcePostgresTableMappingsArgsDict(TypedDict, total=False):
    source_schema_name: pulumi.Input[str]
    source_table: Required[pulumi.Input[str]]
    target_table: Required[pulumi.Input[str]]
    excluded_columns: pulumi.Input[Sequence[pulumi.Input[str]]]
    sorting_keys: pulumi.Input[Sequence[pulumi.Input[str]]]
    partition_by_expr: pulumi.Input[str]


class PipeSourcePostgresSettingsArgsDict(TypedDict, total=False):
    replication_mode: Literal["cdc", "cdc_only"]
    publication_name: pulumi.Input[str]


class PipeSourcePostgresArgsDict(TypedDict, total=False):
    host: Required[pulumi.Input[str]]
    database: Required[pulumi.Input[str]]
    table_mappings: Required[Sequence[PipeSourcePostgresTableMappingsArgsDict]]
    port: pulumi.Input[int]
    disable_tls: pulumi.Input[bool]
    skip_cert_verification: pulumi.Input[bool]
    ca_certificate: pulumi.Input[str]
    settings: PipeSourcePostgresSettingsArgsDict
    resync_token: pulumi.Input[str]
    keep_slot: pulumi.Input[bool]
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


class PipeSourceArgsDict(TypedDict, total=False):
    bucket: PipeSourceBucketArgsDict
    kafka: PipeSourceKafkaArgsDict
    postgres: PipeSourcePostgresArgsDict


class PipeDestinationColumnsArgsDict(TypedDict, total=False):
    name: Required[pulumi.Input[str]]
    type: Required[pulumi.Input[str]]


class PipeDestinationTableDefinitionEngineArgsDict(TypedDict, total=False):
    type: Literal["MergeTree", "ReplacingMergeTree", "SummingMergeTree", "Null"]
    version_column_id: pulumi.Input[str]
    column_ids: pulumi.Input[Sequence[pulumi.Input[str]]]


class PipeDestinationTableDefinitionArgsDict(TypedDict, total=False):
    engine: PipeDestinationTableDefinitionEngineArgsDict
    sorting_key: pulumi.Input[Sequence[pulumi.Input[str]]]
    partition_by: pulumi.Input[str]
    primary_key: pulumi.Input[str]
    ttl: pulumi.Input[str]


class PipeDestinationArgsDict(TypedDict, total=False):
    database: pulumi.Input[str]
    table: pulumi.Input[str]
    managed_table: pulumi.Input[bool]
    columns: Sequence[PipeDestinationColumnsArgsDict]
    table_definition: PipeDestinationTableDefinitionArgsDict


class PipeFieldMappingsArgsDict(TypedDict, total=False):
    source_field: Required[pulumi.Input[str]]
    destination_field: Required[pulumi.Input[str]]


class PipeSettingsArgsDict(TypedDict, total=False):
    streaming_max_insert_wait_ms: pulumi.Input[int]
    object_storage_concurrency: pulumi.Input[int]
    object_storage_polling_interval_ms: pulumi.Input[int]
    object_storage_max_insert_bytes: pulumi.Input[int]
    object_storage_max_file_count: pulumi.Input[int]
    kafka_read_committed: pulumi.Input[bool]


class PipeSettings(TypedDict, total=False):
    display_name: pulumi.Input[str]
    desired: Literal["Running", "Stopped"]
    restart_token: pulumi.Input[str]
    credentials_secret: pulumi.Input[str]
    source: Required[PipeSourceArgsDict]
    destination: PipeDestinationArgsDict
    field_mappings: Sequence[PipeFieldMappingsArgsDict]
    settings: PipeSettingsArgsDict
    strict: pulumi.Input[bool]
    format_options: Mapping[str, str]
