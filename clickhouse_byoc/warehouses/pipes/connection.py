"""How servers connect to a bucket or a broker: a named collection, which Keeper holds encrypted.

Tables name only the collection, so no definition contains a credential.
"""

import re
from collections.abc import Mapping
from urllib.parse import quote

from clickhouse_byoc.common.redaction import HIDDEN
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import (
    BLOB_SCHEME,
    BucketAuthentication,
    BucketSource,
    Credential,
    KafkaAuthentication,
    KafkaSource,
)
from clickhouse_byoc.warehouses.pipes.kafka import START_NOTE
from clickhouse_byoc.warehouses.server.statements import identifier, literal

STATISTICS_INTERVAL_MS = 3000
SESSION_TIMEOUT_MS = 20_000
"""The partitions of a killed replica wait this long for another one."""
END_OF_NAME = re.compile(r"(?<!%)(?<!%.)[-.\w]{2}$")
"""A choice in braces needs two characters. A longer one would widen the prefix that is listed."""
MIN_HIDDEN_CHARS = 4
SECRET_PART = re.compile(r"(?:AccountKey|\bsig)=([^;&]+)")
"""Matches the secret in a connection string."""
NAMES = (Credential.USERNAME, Credential.REGISTRY_USERNAME)
"""User names are not secret, and often equal a word that a message needs, like a database name."""


def bucket_connection(
    source: BucketSource, credentials: Mapping[str, str], external_id: str
) -> dict[str, str]:
    """Always sets an identity, because the server's own can read every warehouse. Each query names
    its format: from 26.11, overriding a key needs the privilege to see the credentials."""
    files = {"compression_method": source.compression}
    if source.is_blob_storage:
        container, _, path = as_pattern(source.url).removeprefix(BLOB_SCHEME).partition("/")
        account = credentials.get(Credential.CONNECTION_STRING, "").strip()
        return {"connection_string": account, "container": container, "blob_path": path} | files
    identities = {
        BucketAuthentication.NONE: {"no_sign_request": "1"},
        BucketAuthentication.KEYS: {key.value: credentials[key] for key in source.credentials},
        BucketAuthentication.ROLE: {"role_arn": source.role_arn, "external_id": external_id},
    }
    return {"url": as_pattern(source.url)} | files | identities[source.authentication]


def as_pattern(url: str) -> str:
    """A queue refuses the address of one file, and a listing that of a folder."""
    if url.endswith("/"):
        return f"{url}*"
    return url if set(url) & set("*?{") else END_OF_NAME.sub(r"{\g<0>}", url)


def kafka_connection(
    pipe: Pipe, source: KafkaSource, credentials: Mapping[str, str]
) -> dict[str, str]:
    protocol = "ssl" if source.tls else "plaintext"
    committed = dict(pipe.settings).get("kafka_read_committed", True)
    client = {
        "security_protocol": f"sasl_{protocol}" if source.uses_sasl else protocol,
        "auto_offset_reset": "earliest"
        if source.from_beginning or START_NOTE in pipe.status.notes
        else "latest",
        "isolation_level": "read_committed" if committed else "read_uncommitted",
        "statistics_interval_ms": str(STATISTICS_INTERVAL_MS),
        "session_timeout_ms": str(SESSION_TIMEOUT_MS),
    }
    if source.ca_certificate:
        client["ssl_ca_pem"] = source.ca_certificate
    if source.uses_sasl:
        client["sasl_mechanism"] = source.authentication.value
        client["sasl_username"] = credentials[Credential.USERNAME]
        client["sasl_password"] = credentials[Credential.PASSWORD]
    if source.authentication is KafkaAuthentication.MUTUAL_TLS:
        client["ssl_certificate_pem"] = credentials[Credential.CERTIFICATE]
        client["ssl_key_pem"] = credentials[Credential.PRIVATE_KEY]
    return {
        "kafka_broker_list": ",".join(source.brokers),
        "kafka_topic_list": ",".join(source.topics),
        "kafka_group_name": source.group_of(pipe.uid),
        "kafka_format": source.format,
        **registry_setting(source, credentials),
        **{f"kafka.{name}": value for name, value in client.items()},
    }


def registry_setting(source: KafkaSource, credentials: Mapping[str, str]) -> dict[str, str]:
    url = source.registry_url
    if source.registry_login:
        keys = (Credential.REGISTRY_USERNAME, Credential.REGISTRY_PASSWORD)
        login = ":".join(quote(credentials[key], safe="") for key in keys)
        url = url.replace("://", f"://{login}@", 1)
    return {"format_avro_schema_registry_url": url} if url else {}


def registry_query_settings(
    source: KafkaSource, credentials: Mapping[str, str]
) -> dict[str, str | int]:
    """Servers before 26.7.7 and 26.8.3 would log the password among the query's settings."""
    setting = registry_setting(source, credentials)
    return {**setting, "log_query_settings": 0} if setting else {}


def create_collection(name: str, values: Mapping[str, str]) -> str:
    """A query cannot send the credentials to another address."""
    pairs = (f"{identifier(key)} = {literal(text)} NOT OVERRIDABLE" for key, text in values.items())
    return f"CREATE NAMED COLLECTION IF NOT EXISTS {identifier(name)} AS {', '.join(pairs)}"


def drop_collection(name: str) -> str:
    return f"DROP NAMED COLLECTION IF EXISTS {identifier(name)}"


def without_credentials(text: str, credentials: Mapping[str, str]) -> str:
    """Hides credentials, because servers and brokers quote what they were sent."""
    values = [value for key, value in credentials.items() if key not in NAMES]
    values += SECRET_PART.findall(credentials.get(Credential.CONNECTION_STRING, ""))
    forms = {
        form
        for value in values
        for form in (literal(value)[1:-1], quote(value, safe=""), *value.splitlines())
        if len(form) >= MIN_HIDDEN_CHARS
    }
    for form in sorted(forms, key=len, reverse=True):
        text = text.replace(form, HIDDEN)
    return text
