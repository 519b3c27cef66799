"""The form for a new pipe, and the request that it produces."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.contract.pipes.sources import (
    BUCKET_FORMATS,
    KAFKA_FORMATS,
    BucketAuthentication,
    KafkaAuthentication,
)
from clickhouse_byoc.operations.clouds import cloud_named
from clickhouse_byoc.server.console.forms import Form, number
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.pipes.sources import PLAINTEXT, split_list

Body = dict[str, Any]
SOURCES = {"bucket": "Files in a bucket", "kafka": "Kafka", "postgres": "PostgreSQL"}
BUCKET_LOGINS = {
    BucketAuthentication.KEYS: "access key, or HMAC key",
    BucketAuthentication.ROLE: "IAM role",
    BucketAuthentication.CONNECTION_STRING: "connection string of Azure Blob Storage",
    "": "none: the bucket is public",
}


def bucket_logins(cloud: str) -> list[tuple[str, str]]:
    has_roles = cloud_named(cloud).bucket_role is not None
    return [
        (key, text)
        for key, text in BUCKET_LOGINS.items()
        if has_roles or key != BucketAuthentication.ROLE
    ]


CHOICES: dict[str, Any] = {
    "bucket_formats": [(each, each) for each in BUCKET_FORMATS],
    "kafka_formats": [(each, each) for each in KAFKA_FORMATS if each != "AvroConfluent"],
    "bucket_logins": bucket_logins,
    "kafka_logins": [
        (KafkaAuthentication.SCRAM_512, "SCRAM-SHA-512"),
        (KafkaAuthentication.SCRAM_256, "SCRAM-SHA-256"),
        (KafkaAuthentication.PLAIN, "PLAIN"),
        ("", "none"),
    ],
}
DEFAULTS = {
    "database": "default",
    "port": "5432",
    "tls": "yes",
    "authentication": "unchosen",
}


def pipe_body(form: Form, secret: str, columns: list[Body]) -> Body:
    destination: Body = {"database": form.get("database")}
    if form.get("source") != "postgres":
        destination |= {
            "table": form.get("table"),
            "columns": [each for each in columns if each["type"]],
            "tableDefinition": {"sortingKey": split_list(form.get("sorting_key", ""))},
        }
    source = source_body(form, secret)
    return {"name": form.get("name", ""), "source": source, "destination": destination}


def source_body(form: Form, secret: str) -> Body:
    """`secret` is as it was typed, with its spaces."""
    match form.get("source"):
        case "bucket":
            return {"objectStorage": bucket_body(form, secret)}
        case "kafka":
            return {"kafka": kafka_body(form, secret)}
        case "postgres":
            return {"postgres": postgres_body(form, secret)}
    raise RefusedError(400, "Choose a source.")


def bucket_body(form: Form, secret: str) -> Body:
    login = form.get("authentication")
    is_blob_storage = login == BucketAuthentication.CONNECTION_STRING
    key = {"accessKeyId": form.get("user"), "secretKey": secret.strip()}
    return {
        "url": form.get("url"),
        "format": form.get("format"),
        "isContinuous": form.get("continuous") == "yes",
        "authentication": login,
        "accessKey": key if login == BucketAuthentication.KEYS else None,
        "iamRole": form.get("role") if login == BucketAuthentication.ROLE else None,
        "type": "azureblobstorage" if is_blob_storage else None,
        "connectionString": secret.strip() if is_blob_storage else None,
    }


def kafka_body(form: Form, secret: str) -> Body:
    login, prefix = form.get("authentication"), "" if form.get("tls") == "yes" else PLAINTEXT
    return {
        "brokers": ",".join(prefix + each for each in split_list(form.get("brokers", ""))),
        "topics": form.get("topics"),
        "format": form.get("format"),
        "offset": {"strategy": form.get("offset")},
        "authentication": login,
        "credentials": {"username": form.get("user"), "password": secret} if login else None,
        "caCertificate": form.get("authority"),
    }


def postgres_body(form: Form, secret: str) -> Body:
    names = (each.rpartition(".") for each in split_list(form.get("tables", "")))
    return {
        "host": form.get("host"),
        "port": number(form, "port"),
        "database": form.get("source_database"),
        "credentials": {"username": form.get("user"), "password": secret},
        "disableTls": form.get("tls") == "no",
        "skipCertVerification": form.get("tls") == "unverified",
        "caCertificate": form.get("authority"),
        "tableMappings": [
            {"sourceSchemaName": place or "public", "sourceTable": name, "targetTable": name}
            for place, _, name in names
        ],
    }
