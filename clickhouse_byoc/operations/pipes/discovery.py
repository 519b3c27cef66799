"""Asks a service for the columns of a source or a table."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass, field, replace
from typing import Any
from urllib.parse import urlencode

import httpx2

from clickhouse_byoc.contract.pipes.model import Column, Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource, KafkaSource
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.cluster import WAREHOUSE, Cluster
from clickhouse_byoc.operations.pipes.columns import check_names, new_table_columns, roomy_type
from clickhouse_byoc.operations.pipes.delimiters import DELIMITERS, SKIP_TITLE, find_delimiter
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.operations.sql.reading import connection_errors
from clickhouse_byoc.operations.sql.target import Target, client_for, operator_target
from clickhouse_byoc.warehouses.pipes import connection, kafka, samples, tables
from clickhouse_byoc.warehouses.pipes.failures import summary
from clickhouse_byoc.warehouses.pipes.fields import Layout
from clickhouse_byoc.warehouses.pipes.formats import (
    ALLOW_MISSING,
    BY_POSITION,
    TEXT_FORMATS,
    WITH_HEADER,
    Settings,
    format_settings,
)
from clickhouse_byoc.warehouses.pipes.values import can_be_nullable, is_nullable
from clickhouse_byoc.warehouses.server.statements import identifier

ATTEMPTS = 3
"""Attempts to read messages. The first may end before the brokers have assigned partitions."""
MAY_BE_TEXT = re.compile(r"Nullable\((U?Int64|Float64|Date)")
ANY_WIDTH = {f"input_format_{each}_allow_variable_number_of_columns": 1 for each in ("csv", "tsv")}
"""Without these, inference fails at the empty lines that may end a file."""
NO_ACCESS = re.compile(
    r"\((S3_ERROR|AZURE_\w+|\w*(NETWORK|POCO|DNS|SOCKET|AUTHENTICATION|ACCESS)_\w+)\)"
    rf"|Azure::|Poco::|{tables.REGISTRY_FAULT}"
)
CHECK_ACCESS = "Check its address and credentials."
CHECK_DATA = "Check that the data has this format and is UTF-8, or name the columns."
CHECK_CSV = (
    "Check that the file is UTF-8, has rows, and has the same number of fields in each line, with"
    f" the same delimiter. Skip a title with {SKIP_TITLE}."
)
CHECK_JSON = (
    "The data was read as JSONEachRow, which is the default. Set another format (--format), such as"
    " CSVWithNames or Parquet, or check that the data is UTF-8."
)
NO_FILE = re.compile(r"Failed to get object info.*\b404\b|specified (key|blob) does not exist")
CHECK_URL = "Check the URL: that of a folder ends with a slash (/)."
DELIMITER_OPTION = "format_csv_delimiter"


class UnreadableError(InvalidRequestError):
    """The server could not read the source."""


@dataclass(frozen=True, kw_only=True)
class Discovery:
    columns: tuple[Column, ...]
    rows: tuple[Mapping[str, Any], ...]
    """The first few rows, as JSON values by column."""


@dataclass(frozen=True, kw_only=True)
class Replica:
    """A connection to one replica of the service for which a pipe is being created."""

    client: httpx2.Client
    target: Target
    external_id: str
    credentials: Mapping[str, str] = field(repr=False)

    def rows(self, statement: str, settings: Settings | None = None) -> list[dict[str, Any]]:
        options = {"default_format": "JSONEachRow", "wait_end_of_query": 1, **(settings or {})}
        answer = self.client.post(
            f"{self.target.base}?{urlencode(options)}",
            headers=self.target.headers(),
            content=statement.encode(),
        )
        if not answer.is_success:
            if NO_FILE.search(answer.text):
                raise self.refusal("there is no such file.", CHECK_URL)
            remedy = CHECK_ACCESS if NO_ACCESS.search(answer.text) else ""
            raise self.refusal(summary(answer.text), remedy)
        return [json.loads(line) for line in answer.text.split("\n") if line]

    def refusal(self, why: str, remedy: str) -> UnreadableError:
        shown = connection.without_credentials(why, self.credentials)
        return UnreadableError(f"The source cannot be read: {shown}", remedy)


@contextmanager
def open_replica(
    cluster: Cluster, draft: Pipe, credentials: Mapping[str, str]
) -> Iterator[Replica]:
    view = Services(cluster=cluster, namespace=draft.namespace).get(draft.service)
    target = operator_target(cluster, view)
    uid = cluster.get(WAREHOUSE, view.warehouse, view.namespace)["metadata"]["uid"]
    with connection_errors(), closing(client_for(cluster, target)) as client:
        yield Replica(client=client, target=target, external_id=uid, credentials=credentials)


def destination_columns(replica: Replica, draft: Pipe) -> tuple[Column, ...]:
    """Returns the columns of the table if it exists, or else those of the source."""
    existing = replica.rows(samples.columns_query(draft))
    if not existing and not draft.destination.managed:
        raise InvalidRequestError(f"Table {tables.Names(draft).destination} does not exist.")
    if not existing:
        return new_table_columns(draft, discover(replica, draft).columns)
    mapped = {column for _, column in draft.field_mappings}
    optional = {row["name"] for row in existing if row["default_expression"]} - mapped
    columns = [Column(name=row["name"], type=row["type"]) for row in existing]

    def check(found: Discovery) -> None:
        names = [each.name for each in found.columns]
        check_names(draft, [c for c in columns if c.name not in optional or c.name in names], names)

    try:
        fields = [each.name for each in discover(replica, draft, check).columns]
    except UnreadableError:
        if optional:
            raise
        fields = []  # the source may still be empty
    file_format = Layout(pipe=draft).format
    present = {name.lower() for name in (*fields, *mapped)}

    def is_filled(column: Column) -> bool:
        """Omits a column that the source lacks if the pipe could not apply its default."""
        if column.name.lower() in present or not fields:
            return True
        if column.name not in optional:
            is_file = isinstance(draft.source, BucketSource)
            return not (is_file and file_format in (*WITH_HEADER, *ALLOW_MISSING))
        is_plain = can_be_nullable(column.type) and not is_nullable(column.type)
        return is_plain and file_format not in BY_POSITION

    return tuple(filter(is_filled, columns))


def discover(
    replica: Replica, draft: Pipe, check: Callable[[Discovery], None] = lambda _: None
) -> Discovery:
    """If the files cannot be read together, or fail the `check`, the first good one is taken."""
    draft, refusals, empty = with_delimiter(replica, draft), [], []
    for part in parts_of(replica, draft):
        try:
            check(found := read_sample(replica, part))
        except InvalidRequestError as error:
            if error.remedy == CHECK_ACCESS:
                raise
            refusals.append(error)
            continue
        if any(value is not None for row in found.rows for value in row.values()):
            return found
        empty.append(found)
    if empty:
        return empty[0]
    if refusals[0].remedy:
        raise refusals[0]
    remedies = {"CSV": CHECK_CSV, "CSVWithNames": CHECK_CSV, "JSONEachRow": CHECK_JSON}
    raise UnreadableError(refusals[0].problem, remedies.get(Layout(pipe=draft).format, CHECK_DATA))


def lacks_delimiter(pipe: Pipe) -> bool:
    is_csv = isinstance(pipe.source, BucketSource) and pipe.source.format.startswith("CSV")
    return is_csv and DELIMITER_OPTION not in format_settings(pipe)


def with_delimiter(replica: Replica, draft: Pipe) -> Pipe:
    """Adds the delimiter of CSV files to the format options, unless it is a comma."""
    if not lacks_delimiter(draft):
        return draft
    files: dict[str, list[str]] = {}
    # Reading the sample reports the same error.
    with suppress(UnreadableError), connected(replica, draft):
        for row in replica.rows(samples.lines_query(draft), samples.INFERENCE):
            text = bytes.fromhex(row["hex"]).decode("utf-8-sig", errors="replace")
            files.setdefault(row["_path"], []).extend(re.split("\r", text.rstrip("\r")))
    titles = dict(draft.format_options).get("input_format_csv_skip_first_lines", "")
    found = find_delimiter(
        lines[int(titles) if titles.isdecimal() else 0 :] for lines in files.values()
    )
    if found in ("", ","):
        return draft
    return replace(draft, format_options=(*draft.format_options, (DELIMITER_OPTION, found)))


def parts_of(replica: Replica, draft: Pipe) -> Iterator[Pipe]:
    """Yields the pipe, and then one for each of its first files."""
    yield draft
    if isinstance(source := draft.source, BucketSource):
        with connected(replica, draft):
            paths = [
                row["_path"] for row in replica.rows(samples.paths_query(draft), samples.INFERENCE)
            ]
        if not paths:
            remedy = f"{CHECK_URL} To wait for files, name the columns."
            raise replica.refusal("no file with content matches its URL.", remedy)
        for number, path in enumerate(paths if len(paths) > 1 else ()):
            one = replace(source, url=samples.url_of(source.url, path))
            yield replace(draft, source=one, name=f"{draft.name}-{number}")


@contextmanager
def connected(replica: Replica, draft: Pipe) -> Iterator[None]:
    assert isinstance(draft.source, BucketSource)
    with ExitStack() as afterwards:
        values = connection.bucket_connection(
            draft.source, replica.credentials, replica.external_id
        )
        add_collection(replica, draft, values, afterwards)
        yield


def read_sample(replica: Replica, draft: Pipe) -> Discovery:
    source, credentials = draft.source, replica.credentials
    options = {**samples.INFERENCE, **format_settings(draft)}
    with ExitStack() as afterwards:
        if isinstance(source, BucketSource):
            afterwards.enter_context(connected(replica, draft))
            functions = [samples.bucket_function(draft)]
        elif isinstance(source, KafkaSource):
            sampled = samples.sampled_source(draft, source)
            values = connection.kafka_connection(draft, sampled, credentials)
            add_collection(replica, draft, values, afterwards)
            messages = read_messages(replica, draft, source, afterwards)
            functions = samples.messages_functions(source, messages)
            options |= connection.registry_query_settings(source, credentials)
        else:
            raise InvalidRequestError("A PostgreSQL pipe takes its columns from the source tables.")
        types: dict[str, str] = {}
        from_text = source.format in TEXT_FORMATS
        inference = {**options, **(ANY_WIDTH if source.format in WITH_HEADER else {})}
        for function in functions:
            for row in replica.rows(f"DESCRIBE TABLE {function}", inference):
                kind = roomy_type(" ".join(row["type"].split()), from_text=from_text)
                types.setdefault(row["name"], kind)
        check_header(source.format, list(types))
        if from_text:
            is_json = source.format == "JSONEachRow"
            types = keep_texts(replica, functions[0], types, inference, is_json=is_json)
        columns = tuple(Column(name=name, type=kind) for name, kind in types.items())
        if source.format in WITH_HEADER:
            functions = [samples.bucket_function(draft, tables.structure(columns))]
        elif from_text:
            options["schema_inference_hints"] = tables.structure(columns)
        rows = replica.rows(f"SELECT * FROM {functions[0]} LIMIT {samples.MAX_ROWS}", options)  # noqa: S608
    return Discovery(columns=columns, rows=tuple(rows))


def check_header(file_format: str, names: Sequence[str]) -> None:
    if file_format in WITH_HEADER and re.search("[\0\ufffd]", "".join(names)):
        raise InvalidRequestError("The header of the file is not UTF-8.", "Save the file as UTF-8.")
    if file_format in BY_POSITION and "".join(names).startswith("\ufeff"):
        raise InvalidRequestError(
            "The file starts with a byte order mark and a header.",
            f"Use the format {file_format}WithNames.",
        )
    others = [words for each, words in DELIMITERS.items() if each in "".join(names[:1])]
    if file_format == "TabSeparatedWithNames" and len(names) == 1 and others:
        raise InvalidRequestError(
            f"The header of the file has {others[0]}, and no tabs.", "Use the format CSVWithNames."
        )


def keep_texts(
    replica: Replica, function: str, types: Mapping[str, str], options: Settings, *, is_json: bool
) -> dict[str, str]:
    """Returns the types with a text, at any depth, wherever a number or a date would change a
    value. Files with semicolons come from countries in which a point separates thousands."""
    found = {
        place: (kind, values)
        for name, whole in types.items()
        for place, kind, values in samples.scalars((name,), whole, f"[{identifier(name)}]")
        # A number within a literal such as [1,2] cannot be read as a text.
        if MAY_BE_TEXT.match(kind) and (is_json or len(place) == 1 or "Date" in kind)
    }
    if not found:
        return dict(types)

    def with_texts(places: Collection[samples.Place]) -> dict[str, str]:
        return {name: samples.with_texts((name,), kind, places) for name, kind in types.items()}

    hints = tables.structure(Column(name=n, type=kind) for n, kind in with_texts(found).items())
    may_group = options.get(DELIMITER_OPTION) == ";"
    query = samples.ambiguous_values_query(function, found, hints, may_group=may_group)
    rows, places = (
        replica.rows(query, {**options, "input_format_allow_errors_ratio": 1}),
        list(found),
    )
    return with_texts({places[int(row["position"])] for row in rows})


def add_collection(
    replica: Replica, draft: Pipe, values: Mapping[str, str], afterwards: ExitStack
) -> None:
    name = tables.Names(draft).collection()
    afterwards.callback(replica.rows, connection.drop_collection(name))
    replica.rows(connection.create_collection(name, values))


def read_messages(
    replica: Replica, draft: Pipe, source: KafkaSource, afterwards: ExitStack
) -> list[str]:
    replica.rows(tables.CREATE_DATABASE)
    afterwards.callback(replica.rows, tables.remove_table(draft, tables.QUEUE))
    replica.rows(samples.create_sampler(draft))
    for _ in range(ATTEMPTS):
        if found := replica.rows(samples.messages_query(draft, source)):
            return [row["hex"] for row in found]
        consumers = [kafka.consumer_from(row) for row in replica.rows(kafka.consumers_query(draft))]
        if trouble := kafka.find_trouble(consumers):
            raise replica.refusal(trouble.message, CHECK_ACCESS)
    topics = ", ".join(source.topics)
    raise replica.refusal(f"no message in {topics} is valid {source.format}.", CHECK_DATA)
