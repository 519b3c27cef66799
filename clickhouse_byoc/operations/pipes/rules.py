"""Refuses invalid requests for pipes before anything is stored."""

from __future__ import annotations

import re
from collections.abc import Mapping

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.outline import outline_from
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import (
    BucketSource,
    Credential,
    Source,
    SourceKind,
    has_credentials_in_url,
)
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.clouds import cloud_named
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.destinations import check_sources
from clickhouse_byoc.operations.facts import find_facts
from clickhouse_byoc.warehouses.pipes.sql_fields import invalid_fields

CONNECTION_STRING = re.compile(r"\s*(https?://\S+[?&]sig=|(?!http)\w+=)")


def check_urls(spec: ReadOnlyDocument) -> None:
    """Rejects URLs with credentials early, because the API server's refusal would quote them."""
    if has_credentials_in_url(spec.get("source") or {}):
        raise InvalidRequestError(
            "The URL is signed, or contains a user name or password, which every reader of"
            " the pipe would see.",
            "Pass the credentials separately.",
        )


def check_new(pipe: Pipe, service: ReadOnlyDocument) -> None:
    check_sql_fields(pipe)
    if outline_from(service).read_only:
        raise InvalidRequestError(
            f"Service {pipe.service} is read-only, so it cannot load rows.",
            "Choose a service of the warehouse that may write.",
        )


def check_sql_fields(pipe: Pipe, before: Pipe | None = None) -> None:
    """Fields that were invalid before are accepted, so that such a pipe can still be stopped."""
    if invalid := set(invalid_fields(pipe)).difference(invalid_fields(before) if before else ()):
        raise InvalidRequestError(
            f"The table's definition is not valid: {min(invalid)}.",
            "For more than plain types and expressions, create the table with SQL first.",
        )


def check_source(cluster: Cluster, source: Source, credentials: Mapping[str, str]) -> None:
    check_sources(cluster, *source.addresses)
    if isinstance(source, BucketSource) and source.role_arn:
        check_can_assume_roles(cluster)
    needed = source.credentials
    if missing := [key for key in needed if not credentials.get(key)]:
        raise InvalidRequestError(f"The source needs the credentials {', '.join(missing)}.")
    if (text := credentials.get(Credential.CONNECTION_STRING)) and not CONNECTION_STRING.match(
        text
    ):
        raise InvalidRequestError(
            "The connection string is not valid.",
            "Use that of the storage account, or the account's URL with a shared access signature.",
        )
    if unused := [key for key in credentials if key not in needed]:
        raise InvalidRequestError(
            f"The authentication of the source does not use {', '.join(unused)}.",
            "Choose another authentication, or leave them out.",
        )


def check_can_assume_roles(cluster: Cluster) -> None:
    if cloud_named(find_facts(cluster).get("cloud", "")).bucket_role is None:
        raise InvalidRequestError(
            "The source has an IAM role, which servers on this cloud cannot assume.",
            "Use an access key, an HMAC key or a connection string.",
        )


def check_change(before: Pipe | None, after: Pipe) -> None:
    """`before` is None for a new pipe."""
    check_sql_fields(after, before)
    columns = [each.name for each in after.destination.columns]
    for source, column in after.field_mappings:
        if column not in columns:
            raise InvalidRequestError(
                f"The field {source} is mapped to {column}, which is not a column of the pipe.",
                f"Its columns: {', '.join(columns)}.",
            )
    if before is None or after.kind is not SourceKind.BUCKET:
        return
    layouts = {(each.destination.columns, each.field_mappings) for each in (before, after)}
    if len(layouts) > 1:
        raise InvalidRequestError(
            "The columns of a bucket pipe are fixed at creation.",
            "Create another pipe for the same table, whose URL covers only new files.",
        )
