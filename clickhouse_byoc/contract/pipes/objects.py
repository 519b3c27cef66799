"""Convert the documents of pipes to the model."""

from clickhouse_byoc.contract.documents import DRAFT, ReadOnlyDocument
from clickhouse_byoc.contract.moments import moment_from
from clickhouse_byoc.contract.names import FINALIZER
from clickhouse_byoc.contract.pipes import schema
from clickhouse_byoc.contract.pipes.model import (
    BucketAuthentication,
    BucketSource,
    Column,
    Destination,
    KafkaAuthentication,
    KafkaSource,
    Pipe,
    Source,
    SourceKind,
    TableDefinition,
)
from clickhouse_byoc.contract.pipes.postgres import postgres_from
from clickhouse_byoc.contract.pipes.status import status_from
from clickhouse_byoc.contract.schemas.defaults import with_defaults
from clickhouse_byoc.contract.unreadable import parser


@parser
def pipe_from(document: ReadOnlyDocument) -> Pipe:
    meta = DRAFT | document.get("metadata", {})
    spec = with_defaults(schema.SPEC, document["spec"])
    mappings = spec.get("fieldMappings", ())
    return Pipe(
        name=meta["name"],
        namespace=meta["namespace"],
        uid=meta["uid"],
        generation=meta.get("generation", 1),
        created_at=moment_from(meta["creationTimestamp"]),
        service=spec["service"],
        display_name=spec.get("displayName", ""),
        stop_wanted=spec["desired"] == "Stopped",
        restart_token=spec.get("restartToken", ""),
        credentials_secret=spec.get("credentialsSecret", ""),
        source=source_from(spec["source"]),
        destination=destination_from(spec["destination"]),
        field_mappings=tuple((each["sourceField"], each["destinationField"]) for each in mappings),
        settings=tuple(sorted(spec.get("settings", {}).items())),
        format_options=tuple(sorted(spec.get("formatOptions", {}).items())),
        strict=spec.get("strict", False),
        deleting="deletionTimestamp" in meta,
        finalizing=FINALIZER in meta.get("finalizers", ()),
        status=status_from(document.get("status") or {}),
    )


def service_name_of(document: ReadOnlyDocument) -> str:
    """Returns the service that a Pipe names; empty if it names none."""
    return str((document.get("spec") or {}).get("service", ""))


def source_from(section: ReadOnlyDocument) -> Source:
    """Parses `spec.source`, with or without its defaults."""
    [(kind, fields)] = with_defaults(schema.SOURCE, section).items()
    if kind == SourceKind.BUCKET:
        return bucket_from(fields)
    return kafka_from(fields) if SourceKind(kind) is SourceKind.KAFKA else postgres_from(fields)


def bucket_from(section: ReadOnlyDocument) -> BucketSource:
    return BucketSource(
        type=section["type"],
        url=section["url"],
        format=section["format"],
        compression=section["compression"],
        delimiter=section.get("delimiter", ""),
        continuous=section["isContinuous"],
        authentication=BucketAuthentication(section["authentication"]),
        role_arn=section.get("iamRole", ""),
    )


def kafka_from(section: ReadOnlyDocument) -> KafkaSource:
    registry = section.get("schemaRegistry", {})
    return KafkaSource(
        type=section["type"],
        brokers=tuple(section["brokers"]),
        topics=tuple(section["topics"]),
        format=section["format"],
        consumer_group=section.get("consumerGroup", ""),
        from_beginning=section["offset"] == "from_beginning",
        authentication=KafkaAuthentication(section["authentication"]),
        tls=section["tls"],
        ca_certificate=section.get("caCertificate", ""),
        registry_url=registry.get("url", ""),
        registry_login="authentication" in registry,
    )


def destination_from(section: ReadOnlyDocument) -> Destination:
    table = section["tableDefinition"]
    engine = table["engine"]
    return Destination(
        database=section["database"],
        table=section.get("table", ""),
        managed=section["managedTable"],
        columns=tuple(Column(**each) for each in section.get("columns", ())),
        definition=TableDefinition(
            engine=engine["type"],
            version_column=engine.get("versionColumnId", ""),
            summed_columns=tuple(engine.get("columnIds", ())),
            sorting_key=tuple(table.get("sortingKey", ())),
            partition_by=table.get("partitionBy", ""),
            primary_key=table.get("primaryKey", ""),
            ttl=table.get("ttl", ""),
        ),
    )
