"""The schema of Pipe. Fields have the names and values of ClickPipes, where that has them."""

from clickhouse_byoc.contract.names import MAX_SERVICE_NAME_LENGTH
from clickhouse_byoc.contract.pipes import postgres, status
from clickhouse_byoc.contract.pipes.model import (
    MAX_PIPE_NAME_LENGTH,
    SECRET_PREFIX,
    BucketAuthentication,
    KafkaAuthentication,
    SourceKind,
)
from clickhouse_byoc.contract.schemas.backup import ROLE_PATTERN
from clickhouse_byoc.contract.schemas.parts import (
    Schema,
    choice,
    integer,
    listing,
    record,
    rule,
    short_name_rule,
    switch,
    text,
    values_of,
)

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
ENGINES = ("MergeTree", "ReplacingMergeTree", "SummingMergeTree", "Null")
FORMAT_OPTION = "^(input_format|format_csv|format_tsv)_[a-z0-9_]+$"
MAX_COLUMNS = 1000
NAME = {"minLength": 1, "maxLength": 200}
EXPRESSION = {"maxLength": 1000}


def fixed(*fields: str) -> list[Schema]:
    """Makes fields immutable, even optional ones, whose own rules miss being added or removed."""
    return [
        rule(
            f"has(self.{name}) ? has(oldSelf.{name}) && self.{name} == oldSelf.{name}"
            f" : !has(oldSelf.{name})",
            f"{name} is fixed at creation",
        )
        for name in fields
    ]


BUCKET = record(
    "Files in S3, Cloud Storage, a compatible store or Azure Blob Storage.",
    {
        "type": choice("Who runs the store. It has no effect.", BUCKET_TYPES, default="s3"),
        "url": text(
            "https://, s3://, gs:// or az://CONTAINER/ address of the files, with the wildcards *,"
            " **, ? and {a,b}.",
            pattern="^(https?|s3|gs|az)://[^/@ ]+/.+$",
            maxLength=2048,
        ),
        "format": choice("Format of the files.", BUCKET_FORMATS),
        "compression": choice("With auto, the name decides.", COMPRESSIONS, default="auto"),
        "delimiter": text("Between the fields of CSV.", minLength=1, maxLength=1),
        "isContinuous": switch("Keep looking for new files.", default=False),
        "authentication": choice(
            "None for a public bucket, access_key_id and secret_access_key in the Secret, a"
            " role, or for az:// connection_string in the Secret.",
            values_of(BucketAuthentication),
            default=BucketAuthentication.NONE.value,
        ),
        "iamRole": text("Role to assume.", pattern=ROLE_PATTERN, maxLength=2048),
    },
    required=["url", "format"],
    rules=[
        *fixed("url", "format", "isContinuous"),
        rule(
            "has(self.iamRole) == (self.authentication == 'IAM_ROLE')",
            "authentication IAM_ROLE needs iamRole, and the others have none",
        ),
        rule(
            "self.url.startsWith('az://') == (self.authentication == 'CONNECTION_STRING')",
            "an az:// url needs authentication CONNECTION_STRING, and no other url has it",
        ),
    ],
)

KAFKA = record(
    "Topics of Kafka or a compatible broker.",
    {
        "type": choice("Who runs the brokers. It has no effect.", KAFKA_TYPES, default="kafka"),
        "brokers": listing(
            "Brokers for the first connection.",
            text("HOST:PORT.", pattern=r"^[-\w.]+:[0-9]{1,5}$", maxLength=260),
            32,
            minItems=1,
        ),
        "topics": listing(
            "Topics to read.", text("A topic.", pattern=r"^[-\w.]+$", maxLength=249), 64, minItems=1
        ),
        "format": choice("Format of the messages.", KAFKA_FORMATS, default="JSONEachRow"),
        "consumerGroup": text(
            "Consumer group; defaults to clickpipes-UID.", pattern=r"^[-\w.$]+$", maxLength=249
        ),
        "offset": choice(
            "Where a new consumer group starts.",
            ["from_beginning", "from_latest"],
            default="from_beginning",
        ),
        "authentication": choice(
            "SASL needs username and password in the Secret, MUTUAL_TLS certificate and"
            " private_key.",
            values_of(KafkaAuthentication),
            default=KafkaAuthentication.NONE.value,
        ),
        "tls": switch("Connect with TLS.", default=True),
        "caCertificate": text(
            "Authorities of the brokers' certificates, as PEM; defaults to the public ones.",
            maxLength=65536,
        ),
        "schemaRegistry": record(
            "For the format AvroConfluent.",
            {
                "url": text("Its address.", pattern="^https?://[^@ ]+$", maxLength=2048),
                "authentication": choice(
                    "Needs registry_username and registry_password in the Secret.", ["PLAIN"]
                ),
            },
            required=["url"],
        ),
    },
    required=["brokers", "topics"],
    rules=[
        *fixed("topics", "format", "consumerGroup", "offset"),
        rule("self.tls || self.authentication != 'MUTUAL_TLS'", "MUTUAL_TLS needs tls"),
        rule(
            "has(self.schemaRegistry) == (self.format == 'AvroConfluent')",
            "format AvroConfluent needs schemaRegistry, and the others have none",
        ),
    ],
)

SOURCE = record(
    "Where the rows come from.",
    {"bucket": BUCKET, "kafka": KAFKA, "postgres": postgres.SCHEMA},
    rules=[
        rule(
            f"[{', '.join(f'has(self.{kind})' for kind in SourceKind)}].exists_one(it, it)",
            f"a pipe has one source: {', '.join(SourceKind)}",
        ),
        rule(
            " && ".join(f"has(self.{kind}) == has(oldSelf.{kind})" for kind in SourceKind),
            "the kind of source is fixed at creation",
        ),
    ],
)

TABLE_DEFINITION = record(
    "How a managed table is created. Change an existing one with ALTER TABLE.",
    {
        "engine": record(
            "Its engine, which is replicated.",
            {
                "type": choice("Name of the engine.", ENGINES, default="MergeTree"),
                "versionColumnId": text("Version column of ReplacingMergeTree.", **NAME),
                "columnIds": listing(
                    "Columns that SummingMergeTree sums.", text("A column.", **NAME), MAX_COLUMNS
                ),
            },
            default={},
        ),
        "sortingKey": listing("Sorting key.", text("A column or expression.", **EXPRESSION), 32),
        "partitionBy": text("Partition key, as an SQL expression.", **EXPRESSION),
        "primaryKey": text("Primary key, as an SQL expression.", **EXPRESSION),
        "ttl": text("TTL, as an SQL expression.", **EXPRESSION),
    },
    default={},
)

DESTINATION = record(
    "Where the rows go. For PostgreSQL, only the database.",
    {
        "database": text("An existing database.", default="default", **NAME),
        "table": text("Name of the table.", minLength=1, maxLength=150),
        "managedTable": switch(
            "Create the table if it does not exist. It stays when the pipe is deleted.",
            default=True,
        ),
        "columns": listing(
            "Columns that the pipe fills.",
            record(
                "One column.",
                {"name": text("Its name.", **NAME), "type": text("Its type.", maxLength=4000)},
                required=["name", "type"],
            ),
            MAX_COLUMNS,
        ),
        "tableDefinition": TABLE_DEFINITION,
    },
    rules=fixed("database", "table"),
    default={},
)

SETTING_RANGES = {
    "streaming_max_insert_wait_ms": ("Longest wait for a batch of messages.", 500, 60_000),
    "object_storage_concurrency": ("Files that a replica reads at once.", 1, 35),
    "object_storage_polling_interval_ms": ("Longest wait between listings.", 100, 3_600_000),
    "object_storage_max_insert_bytes": ("Most bytes in a batch of files.", 500 << 20, 10 << 30),
    "object_storage_max_file_count": ("Most files in a batch.", 1, 10_000),
}
SETTINGS = record(
    "Batches and polling.",
    {
        **{
            name: integer(meaning, minimum=least, maximum=most, format="int64")
            for name, (meaning, least, most) in SETTING_RANGES.items()
        },
        "kafka_read_committed": switch("Skip messages of open and aborted transactions."),
    },
)

SPEC = record(
    "What to load, and into which service.",
    {
        "service": text(
            "Service whose replicas load the rows. It must be able to write.",
            minLength=1,
            maxLength=MAX_SERVICE_NAME_LENGTH,
        ),
        "displayName": text("Name for people.", maxLength=255),
        "desired": choice("Whether it reads.", ["Running", "Stopped"], default="Running"),
        "restartToken": text("A new value starts a failed pipe again.", maxLength=64),
        "credentialsSecret": text(
            f"Secret with the credentials for the source. Its name starts with {SECRET_PREFIX}.",
            pattern=f"^{SECRET_PREFIX}[-a-z0-9.]+$",
            maxLength=253,
        ),
        "source": SOURCE,
        "destination": DESTINATION,
        "fieldMappings": listing(
            "Columns that are filled from a field of another name, such as _offset or _path.",
            record(
                "One column.",
                {
                    "sourceField": text("Field of the source.", **NAME),
                    "destinationField": text("Column of the destination.", **NAME),
                },
                required=["sourceField", "destinationField"],
            ),
            MAX_COLUMNS,
        ),
        "settings": SETTINGS,
        "strict": switch(
            "Also reject a record with NULL for a column that cannot hold it or with digits that"
            " would be cut, and a file whose header lacks a column."
        ),
        "formatOptions": {
            "type": "object",
            "description": "Settings of the format, such as input_format_csv_skip_first_lines.",
            "maxProperties": 32,
            "additionalProperties": {"type": "string", "maxLength": 200},
            "x-kubernetes-validations": [
                rule(
                    f"self.all(name, name.matches('{FORMAT_OPTION}'))",
                    "names start with input_format_, format_csv_ or format_tsv_",
                )
            ],
        },
        "apiFields": {
            "type": "object",
            "description": "Fields that the control plane accepts and returns, without an effect.",
            "x-kubernetes-preserve-unknown-fields": True,
        },
    },
    required=["service", "source"],
    rules=[
        *fixed("service"),
        rule(
            "has(self.source.postgres) || (has(self.destination.table)"
            " && has(self.destination.columns) && size(self.destination.columns) > 0)",
            "destination needs a table and its columns",
        ),
    ],
)

ROOT: Schema = record(
    "Loads rows from a bucket, Kafka or PostgreSQL. Deleting it keeps the tables.",
    {
        "apiVersion": {"type": "string"},
        "kind": {"type": "string"},
        "metadata": {"type": "object"},
        "spec": SPEC,
        "status": status.SCHEMA,
    },
    required=["spec"],
    rules=[short_name_rule("pipe", MAX_PIPE_NAME_LENGTH)],
)
