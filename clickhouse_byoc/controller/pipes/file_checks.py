"""Checks whole files before any of their rows is written."""

import json
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, SqlError
from clickhouse_byoc.controller.pipes.session import Session
from clickhouse_byoc.warehouses.pipes import file_schemas, loads, omitted_fields
from clickhouse_byoc.warehouses.pipes.failures import (
    HEADER_CAUSES,
    LACK_ADVICE,
    UNKNOWN_FIELD,
    is_fault_of_file,
    is_too_large,
    lacking_field,
    summary,
)
from clickhouse_byoc.warehouses.pipes.field_notes import CONVERTED_NOTE, LONG_NOTE, SPARSE_NOTE
from clickhouse_byoc.warehouses.pipes.fields import Layout
from clickhouse_byoc.warehouses.pipes.files import File, listing_query
from clickhouse_byoc.warehouses.pipes.formats import ALLOW_MISSING, WITH_HEADER
from clickhouse_byoc.warehouses.pipes.values import is_nullable

MAX_PARALLEL_READS = 8
KNOWN_FIELDS_ONLY: dict[str, str | int] = {"input_format_skip_unknown_fields": 0}


@dataclass(frozen=True, kw_only=True)
class Checked:
    files: Sequence[File]
    layout: Layout
    is_staged: bool
    """The rows are in the session's table STAGE, until the next files are checked."""
    rows: int
    size: int


@dataclass(frozen=True, kw_only=True)
class FileChecker:
    """An instance checks one batch."""

    plain: Session
    session: Session
    """It has the table TRIAL."""
    digest: str
    stage_bytes: int
    sparse: set[str]
    """The fields that JSON records merely leave out. The check adds to them."""
    reject: Callable[[File, str], None]
    ignored: dict[str, str] = field(default_factory=dict)
    """The fields without a column, each with a file that has it."""

    def check(self, files: Sequence[File], layout: Layout, *, stage: bool) -> Iterator[Checked]:
        """Yields the good files in groups. It passes over those that have changed."""
        if not file_schemas.names_fields(layout):
            return self.check_rows(files, layout, stage=stage)
        if parser_sees_all_names(layout):
            return self.check_rows(files, layout, stage=stage, names_read=False)
        return self.check_names(files, layout, stage=stage)

    def check_names(
        self, files: Sequence[File], layout: Layout, *, stage: bool
    ) -> Iterator[Checked]:
        with ThreadPoolExecutor(MAX_PARALLEL_READS) as pool:
            schemas = list(pool.map(lambda each: self.read_schema(each, layout), files))
        groups: dict[tuple[str, str], list[File]] = defaultdict(list)
        for file, schema in zip(files, schemas, strict=True):
            if isinstance(schema, str):
                # The parser names the cause better. If it finds none, the file still has to wait.
                if list(self.check_rows([file], layout, stage=False)):
                    raise SqlError(f"the fields of {file.key} could not be read: {schema}")
                continue
            longs = json.dumps(long_fields(layout, schema))
            unknown, lacking = file_schemas.unmatched(layout, schema)
            fault = next(file_schemas.faults(noted(layout, LONG_NOTE, longs), schema), "")
            if lacking and schema and requires_all_columns(layout):
                fault = f"it lacks the field {lacking[0]}, which may have another name"
            if fault:
                causes = [HEADER_CAUSES] if layout.format in WITH_HEADER else []
                advice = [*causes, LACK_ADVICE] if lacking else []
                self.reject_if_unchanged(file, layout, ". ".join([fault, *advice]))
                continue
            place = f"{file.key}, which lacks {', '.join(lacking)}" if lacking else file.key
            self.ignored.update({name: place for name in unknown if name not in self.ignored})
            groups[longs, json.dumps(file_schemas.converted_paths(layout, schema))].append(file)
        for (longs, converted), group in groups.items():
            own = noted(noted(layout, LONG_NOTE, longs), CONVERTED_NOTE, converted)
            yield from self.check_rows(group, own, stage=stage)

    def read_schema(self, file: File, layout: Layout) -> file_schemas.Schema | str:
        """Returns the error if the file is at fault."""
        try:
            [row] = self.plain.rows(file_schemas.schema_query(layout, self.digest, file.path))
            return file_schemas.schema_from(layout, row["found"])
        except (RejectedError, ValueError) as error:
            if isinstance(error, RejectedError) and not is_fault_of_file(str(error)):
                raise
            return summary(str(error))

    def check_rows(
        self, files: Sequence[File], layout: Layout, *, stage: bool, names_read: bool = True
    ) -> Iterator[Checked]:
        """Halves files that fail together, until each error has its file."""
        layout = noted(layout, SPARSE_NOTE, json.dumps(sorted(self.sparse)))
        try:
            rows, size = self.try_rows(files, layout, stage=stage, names_read=names_read)
        except RejectedError as error:
            text, middle = str(error), len(files) // 2
            if not names_read and UNKNOWN_FIELD in text:
                yield from self.check_names(files, layout, stage=stage)
                return
            overflows = stage and is_too_large(text)
            if not overflows and not is_fault_of_file(text):
                raise
            if middle:
                again = [files[:middle], files[middle:]]
            elif overflows or self.learn_omissions(files[0], layout, text):
                again, stage = [files], stage and not overflows
            else:
                self.reject_if_unchanged(files[0], layout, summary(text))
                return
        else:
            same = self.unchanged(files, layout)
            if len(same) == len(files):
                yield Checked(files=files, layout=layout, is_staged=stage, rows=rows, size=size)
                return
            again = [same] if same else []
        for part in again:
            yield from self.check_rows(part, layout, stage=stage, names_read=names_read)

    def try_rows(
        self, files: Sequence[File], layout: Layout, *, stage: bool, names_read: bool
    ) -> tuple[int, int]:
        """Returns the number of rows, and their bytes in memory."""
        settings = loads.format_of(layout) | ({} if names_read else KNOWN_FIELDS_ONLY)
        if not stage:
            query = loads.rows_query(layout, self.digest, files)
            statement = loads.insert_statement(layout, loads.TRIAL, query)
            return self.session.run(statement, {**settings, **loads.NO_SQUASHING})
        settings["max_memory_usage"] = self.stage_bytes
        staged = self.session.run(loads.create_stage(layout, self.digest, files), settings)
        self.session.run(loads.try_stage(layout), loads.NO_SQUASHING)
        return staged

    def learn_omissions(self, file: File, layout: Layout, error: str) -> bool:
        """Returns whether the error is about a field that JSON records merely leave out."""
        name = lacking_field(error)
        if layout.format != "JSONEachRow" or name not in layout.required:
            return False
        try:
            rows = self.plain.rows(omitted_fields.shapes_query(layout, self.digest, file))
        except RejectedError as failure:
            if not is_fault_of_file(str(failure)):
                raise
            return False
        omitted = omitted_fields.omitted_fields(omitted_fields.shapes_from(rows))
        self.sparse.update(omitted if name in omitted else ())
        return name in omitted

    def reject_if_unchanged(self, file: File, layout: Layout, error: str) -> None:
        if self.unchanged([file], layout):
            self.reject(file, error)

    def unchanged(self, files: Sequence[File], layout: Layout) -> list[File]:
        return unchanged_files(self.plain, layout, self.digest, files)


def unchanged_files(
    session: Session, layout: Layout, digest: str, files: Sequence[File]
) -> list[File]:
    rows = session.rows(listing_query(layout.pipe, digest, files))
    present = {(row["path"], row["etag"]) for row in rows}
    return [each for each in files if (each.path, each.etag) in present]


def parser_sees_all_names(layout: Layout) -> bool:
    """Checks whether a file has no fault in its names if the parser meets no unknown field. That
    saves a query for each file, and a second pass over JSON."""
    if layout.has_containers or layout.format not in (*WITH_HEADER, "JSONEachRow"):
        return False
    enforced = {each.name: "" for each in layout.read if not is_nullable(each.read_as)}
    return not any(file_schemas.faults(layout, {"": "", **enforced}))


def requires_all_columns(layout: Layout) -> bool:
    """Checks whether a format option forbids a Parquet file to lack any column."""
    allows = file_schemas.is_on(layout, ALLOW_MISSING["Parquet"], default=True)
    return layout.format == "Parquet" and not allows


def long_fields(layout: Layout, schema: Mapping[str, str]) -> list[str]:
    """Returns the fields of an Avro file that can be read as Int64, which would cut a fraction."""
    names = [each.name for each in layout.read] if layout.format == "Avro" else []
    floats = {path: kind for path, kind in schema.items() if kind in ("float", "double")}
    exact, cut = noted(layout, LONG_NOTE, json.dumps(names)), set()
    for path, kind in floats.items():
        if any(file_schemas.wrong_conversions(exact, {path: kind})):
            cut |= {path, path.partition(".")[0]}
    return [name for name in names if name not in cut]


def noted(layout: Layout, note: str, value: str) -> Layout:
    pipe = layout.pipe
    if pipe.status.notes.get(note, "[]") == value:
        return layout
    status = replace(pipe.status, notes={**pipe.status.notes, note: value})
    return replace(layout, pipe=replace(pipe, status=status))
