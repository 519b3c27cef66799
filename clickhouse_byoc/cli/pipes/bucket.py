"""`byoc pipe create bucket`."""

from __future__ import annotations

from typing import Annotated

import typer

from clickhouse_byoc.cli.errors import UsageError
from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    JsonOption,
    NamespaceOption,
    TimeoutOption,
    WaitOption,
)
from clickhouse_byoc.cli.pipes import creation, options
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.pipes.sources import BLOB_SCHEME


def bucket(
    name: options.PipeArgument,
    service: options.ServiceOption,
    url: Annotated[
        str,
        typer.Option(
            "--url",
            metavar="URL",
            help="Files to load, such as s3://logs/2026/*.gz. For az://CONTAINER/PATH, set"
            " BYOC_PIPE_CONNECTION_STRING.",
        ),
    ],
    table: options.TableOption,
    file_format: Annotated[
        str,
        typer.Option("--format", metavar="NAME", help="JSONEachRow, CSVWithNames, Parquet, ..."),
    ] = "JSONEachRow",
    delimiter: Annotated[
        str | None, typer.Option(metavar="CHARACTER", help="Between the fields of CSV.")
    ] = None,
    continuous: Annotated[
        bool, typer.Option("--continuous", help="Keep loading new files.")
    ] = False,
    access_key_id: Annotated[
        str | None,
        typer.Option(metavar="ID", help="Its secret comes from BYOC_PIPE_SECRET_ACCESS_KEY."),
    ] = None,
    role: Annotated[
        str | None, typer.Option(metavar="ARN", help="IAM role to assume, instead of a key.")
    ] = None,
    database: options.DatabaseOption = "default",
    columns: options.ColumnsOption = None,
    mappings: options.MappingsOption = None,
    order_by: options.OrderByOption = None,
    format_options: options.FormatOptions = None,
    strict: options.StrictOption = None,
    stopped: options.StoppedOption = False,
    dry_run: options.PreviewOption = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Load files from S3, Cloud Storage or Azure Blob Storage, once or continuously."""
    from clickhouse_byoc.cli.connection import pipes_of

    if access_key_id and role:
        raise UsageError("--access-key-id and --role exclude each other.", "Use one of them.")
    delimiter = "\t" if delimiter == r"\t" else delimiter
    if delimiter and len(delimiter.encode()) > 1:
        remedy = r"Use one ASCII character, or \t for a tab."
        raise UsageError(f"--delimiter {delimiter!r} is not valid.", remedy)
    authentication = "IAM_ROLE" if role else "IAM_USER" if access_key_id else "NONE"
    if url.startswith(BLOB_SCHEME):
        if access_key_id or role:
            remedy = "Set BYOC_PIPE_CONNECTION_STRING instead."
            raise UsageError("Blob Storage takes no --access-key-id or --role.", remedy)
        authentication = "CONNECTION_STRING"
    fields = {
        "type": "azureblobstorage" if url.startswith(BLOB_SCHEME) else None,
        "url": url,
        "format": file_format,
        "delimiter": delimiter,
        "isContinuous": continuous,
        "authentication": authentication,
        "iamRole": role,
    }
    spec: Document = {
        "service": service,
        "desired": "Stopped" if stopped else "Running",
        "source": {"bucket": creation.without_empty(fields)},
        **creation.table_spec(database, table, columns, mappings, order_by),
        **creation.reading_spec(format_options, strict),
    }
    credentials = creation.credentials_for(spec["source"], {"access_key_id": access_key_id})
    pipes, minutes = pipes_of(stack, namespace), timeout if wait else None
    if dry_run:
        creation.preview(pipes, spec, credentials, as_json=as_json)
    else:
        creation.create_pipe(
            pipes, name, spec, credentials, timeout_minutes=minutes, as_json=as_json
        )
