"""The columns in which a queue reads the fields of a source, and the query that checks them."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from textwrap import shorten
from typing import Any

from clickhouse_byoc.contract.pipes.model import Column, Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource, KafkaSource
from clickhouse_byoc.sql.mutations import names_in
from clickhouse_byoc.sql.statement import Statement
from clickhouse_byoc.warehouses.pipes.failures import LACKING_FIELD, LARGE_NUMBER
from clickhouse_byoc.warehouses.pipes.field_notes import (
    CONVERTED_NOTE,
    LONG_NOTE,
    REQUIRED_NOTE,
    SPARSE_NOTE,
    names_noted,
)
from clickhouse_byoc.warehouses.pipes.formats import (
    ALLOW_MISSING,
    BY_POSITION,
    TABULAR,
    TEXT_FORMATS,
    WITH_HEADER,
    Settings,
    format_settings,
)
from clickhouse_byoc.warehouses.pipes.nested import NestedReader, container_of
from clickhouse_byoc.warehouses.pipes.values import (
    DAY_OR_MONTH,
    Reader,
    bare_type,
    can_be_nullable,
    converted_reader,
    is_misread,
    is_nullable,
    text_reader,
    typed_reader,
)
from clickhouse_byoc.warehouses.server.statements import identifier, literal

KAFKA_FIELDS = {
    "_topic": "LowCardinality(String)",
    "_partition": "UInt64",
    "_offset": "UInt64",
    "_key": "String",
    "_timestamp": "Nullable(DateTime)",
    "_timestamp_ms": "Nullable(DateTime64(3))",
    "_headers.name": "Array(String)",
    "_headers.value": "Array(String)",
}
BUCKET_FIELDS = {
    "_path": "LowCardinality(String)",
    "_file": "LowCardinality(String)",
    "_size": "Nullable(UInt64)",
    "_time": "Nullable(DateTime)",
}
"""Virtual columns of the engines, with their types."""
LARGE_FIELD = "large integer in"
"""This error holds a batch of messages back. The name of a field follows, in hexadecimal."""
MAX_TYPE_CHARS = 60
LAST_SECOND = 253_402_300_799
"""The Unix time at which the year 9999 ends."""
NO_VALUE = r"'\0no value'"
PATH = "concat('/', source._path)"
"""The path has no bucket, so it may start with a folder such as day=2026-01-05/."""
PROBLEM = "_pipe_problem"
"""An alias in the query: why the record is bad, or empty. It is slow, so ask IS_BAD first."""
IS_BAD = "_pipe_is_bad"
"""An alias that tells the same without building a text."""
CAUSES = {
    "(Float|Decimal|Int).* cannot hold [-+]?[0-9][0-9. ]*,[0-9.,]+$": (
        "it has a decimal comma or a thousands separator. Write 1234.5, or use a String column"
    ),
    f"DateTime.* cannot hold {DAY_OR_MONTH[1:]}.*": (
        "its day and month can be swapped. Write 2026-01-31, or use a String column"
    ),
}
"""Explanations by the pattern of a problem."""
AGGREGATED = re.compile(r"^SimpleAggregateFunction\(\w+, (.*)\)$")


@dataclass(frozen=True, kw_only=True)
class Field:
    name: str
    column: Column
    read_as: str
    """The field's type in the queue; empty if the queue does not read it."""
    value: str
    aliases: Mapping[str, str] = field(default_factory=dict)
    problems: Mapping[str, str] = field(default_factory=dict)
    """Messages by their conditions."""
    is_empty: str = ""
    """SQL condition that the field is empty; empty if that cannot be determined."""
    clause: str = ""
    kept_text: str = ""
    """What the error table keeps, if the value as it was read would look right there."""


@dataclass(frozen=True, kw_only=True)
class Layout:
    pipe: Pipe
    table: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """The rows of `columns_query`, by name. Empty while the table does not exist."""
    folders: Collection[str] = ()
    """Fields that files have in their paths, as in day=2026-01-05/."""

    @property
    def format(self) -> str:
        assert isinstance(self.pipe.source, BucketSource | KafkaSource)
        return self.pipe.source.format

    @property
    def requires_fields(self) -> bool:
        """Whether a Parquet, Avro or JSON file is bad if it lacks a field."""
        return (
            self.pipe.strict
            and REQUIRED_NOTE in self.pipe.status.notes
            and self.format in (*ALLOW_MISSING, "JSONEachRow")
            and ALLOW_MISSING.get(self.format) not in dict(self.pipe.format_options)
        )

    @cached_property
    def required(self) -> list[str]:
        """The names of the fields that every such file must have."""
        return [each.name for each in self.read if self.is_required(each.name, each.column)]

    def is_required(self, name: str, column: Column) -> bool:
        optional = {*self.folders, *names_noted(self.pipe, SPARSE_NOTE)}
        default = self.table.get(column.name, {}).get("default_expression")
        return self.requires_fields and name not in optional and not default

    def has_default(self, each: Field) -> bool:
        return bool(self.table.get(each.column.name, {}).get("default_expression"))

    @property
    def requires_whole_schema(self) -> bool:
        """The server's setting applies to all columns or to none."""
        return self.format in ALLOW_MISSING and 0 < len(self.required) == len(self.read)

    @cached_property
    def has_containers(self) -> bool:
        return not all(can_be_nullable(each.type) for each in self.pipe.destination.columns)

    @cached_property
    def fields(self) -> list[Field]:
        mapped = {column: name for name, column in self.pipe.field_mappings}
        pairs = [(mapped.get(each.name, each.name), each) for each in self.pipe.destination.columns]
        found = [self.field_for(number, *pair) for number, pair in enumerate(pairs)]
        # A field that fills several columns is read once, so they have to agree on its type.
        forms = Counter(name for name, _, _ in {(f.name, f.read_as, f.clause) for f in found})
        return [f if forms[f.name] == 1 else plain_field(f.name, f.column) for f in found]

    def field_for(self, number: int, name: str, declared: Column) -> Field:
        if name in (BUCKET_FIELDS if isinstance(self.pipe.source, BucketSource) else KAFKA_FIELDS):
            return Field(name=name, column=declared, read_as="", value=raw(name))
        if self.format == "JSONAsObject":
            return plain_field(name, declared)
        column = self.as_stored(declared)
        if container_of(column.type).types:
            return self.nested_field(name, column)
        if can_be_nullable(column.type):
            return self.checked_field(number, name, column)
        return plain_field(name, column)

    def typed(self, name: str, path: str, kind: str, given: str) -> tuple[str, Reader]:
        """No type takes both an Avro long and a double exactly, and Int64 cuts fractions without
        an error. So a field is read as Float64 until it has shown a large long."""
        wide, strict = "Int128", self.pipe.strict
        if path in names_noted(self.pipe, CONVERTED_NOTE):
            return converted_reader(kind, given, self.format)
        if self.format.startswith("Avro"):
            is_small = strict and name not in names_noted(self.pipe, LONG_NOTE)
            wide = "Float64" if is_small else "Int64"
        return typed_reader(kind, given, self.format, integers_as=wide, may_cut=not strict)

    def nested_field(self, name: str, column: Column) -> Field:
        is_json, strict = self.format == "JSONEachRow", self.pipe.strict

        def leaf(path: str, kind: str, given: str) -> tuple[str, Reader]:
            if not is_json:
                return self.typed(name, path, kind, given)
            reader = text_reader(kind, given, may_cut=not strict)
            own = bare_type(kind) if can_be_nullable(kind) else ""
            return ("String", reader) if reader else (own, Reader(given))

        def large(path: str, kind: str, given: str) -> tuple[str, Reader]:
            read_as, _ = leaf(path, kind, given)
            condition = is_rounded(kind, read_as, given)
            return read_as, Reader(given, f"NOT {condition}") if condition else Reader(given)

        checker = NestedReader(leaf=leaf, rejects_null=strict, may_omit_fields=is_json)
        found = checker.convert(name, column.type, raw(name))
        checker = replace(checker, leaf=large, rejects_null=False)
        rounded = checker.convert(name, column.type, raw(name))
        kind = shorten(column.type, MAX_TYPE_CHARS, placeholder=" ...")
        cannot = literal(f"column {column.name} of type {kind} cannot hold ")
        problems = {
            rounded.is_bad: literal(LARGE_NUMBER + name),
            found.is_bad: f"concat({cannot}, left(toString({raw(name)}), 100))",
        }
        return Field(
            name=name,
            column=column,
            read_as=found.read_as,
            value=f"CAST({found.value}, {literal(column.type)})",
            problems={when: text for when, text in problems.items() if when},
        )

    def as_stored(self, column: Column) -> Column:
        """The table may have got another type since the pipe was created. A scalar that the
        insert converts to another kind of type is read as it was declared."""
        stored = AGGREGATED.sub(r"\1", self.table.get(column.name, {}).get("type", column.type))
        is_converted = text_reader(column.type, "") and not text_reader(stored, "")
        return column if is_converted else Column(name=column.name, type=stored)

    def default_of(self, column: Column) -> str:
        """Returns "" if there is no default, or it needs a column that the pipe does not fill."""
        expression = str(self.table.get(column.name, {}).get("default_expression", ""))
        others = self.table.keys() - {each.name for each in self.pipe.destination.columns}
        named = {name.decode() for name in names_in(Statement.parse(expression.encode()))}
        return expression if others.isdisjoint(named) else ""

    def checked_field(self, number: int, name: str, column: Column) -> Field:
        kind, default, strict = column.type, self.default_of(column), self.pipe.strict
        text_alias, value_alias = f"_pipe_text{number}", f"_pipe_value{number}"
        reader = text_reader(kind, text_alias, may_cut=not strict)
        as_text = reader is not None and self.format in TEXT_FORMATS
        is_optional = not strict or bool(default) or name in self.folders
        # Beside containers the parser accepts NULL, which must not be taken for a lacking field.
        takes_null = is_nullable(kind) or (self.requires_fields and self.has_containers)
        wide, _ = self.typed(name, name, kind, "")
        read_as, given, clause = "String" if as_text else wide, raw(name), ""
        if as_text and self.format in WITH_HEADER and not is_optional:
            # Only a column that is not Nullable makes the server refuse a file that lacks it.
            given, clause = f"nullIf({given}, {NO_VALUE})", f" DEFAULT {NO_VALUE}"
        elif is_optional or takes_null or (as_text and self.format in TABULAR):
            read_as = f"Nullable({read_as})"
        if self.format in BY_POSITION and name in self.folders:
            read_as, given = "", "CAST(NULL, 'Nullable(String)')"
        if as_text and (bare_type(kind) != "String" or (read_as == "String" and not clause)):
            given = f"nullIf({given}, '')"
        texts = [given] if as_text else []
        texts += [in_path(name)] if reader and name in self.folders else []
        aliases, values, problems = {}, [], {}
        cannot = literal(f"column {column.name} of type {kind} cannot hold ")
        if reader and texts:
            aliases[text_alias] = f"coalesce({', '.join(texts)})"
            values.append(reader.value)
            message = f"concat({cannot}, left({text_alias}, 100))"
            problems[is_misread(text_alias, reader)] = message
        if not as_text:
            _, typed = self.typed(name, name, kind, given)
            if rounded := is_rounded(kind, wide, given):
                problems[rounded] = literal(LARGE_NUMBER + name)
            if typed != Reader(given):
                problems[is_misread(given, typed)] = f"concat({cannot}, {given})"
            values.append(typed.value)
        kept = ""
        is_message = isinstance(self.pipe.source, KafkaSource)
        if strict and is_message and not as_text and "DateTime64" in kind:
            # Avro ticks of a finer unit lie far in the future, and are printed as the last day.
            is_far = f"abs(toUnixTimestamp64Second({given})) > {LAST_SECOND}"
            ticks = f"concat('the timestamp ', reinterpretAsInt64({given}))"
            problems[is_far] = f"concat({cannot}, {ticks}, ', which has a finer unit')"
            kept = f"if({is_far}, {ticks}, toString({given}))"
        aliases[value_alias], value = f"coalesce({', '.join(values)})", value_alias
        if not is_nullable(kind):
            fallback = f"CAST({default}, {literal(kind)})" if default else ""
            value = f"ifNull({value}, {fallback or f'defaultValueOfTypeName({literal(kind)})'})"
            if (
                strict
                and as_text
                and not default
                and self.format in TABULAR
                and "String" not in kind
            ):
                problems[f"{text_alias} IS NULL"] = f"concat({cannot}, 'an empty value')"
        # A required field is in every record, so its NULL is a real one.
        has_null = takes_null and not is_nullable(kind) and self.is_required(name, column)
        nulls = {f"{raw(name)} IS NULL": f"concat({cannot}, 'NULL')"} if has_null else {}
        is_empty = f"{given} IS NULL" if as_text else ""
        if as_text and read_as == "String" and not clause:  # the same, without copies of the text
            is_empty = f"empty({raw(name)})"
            value = raw(name) if bare_type(kind) == "String" else value
        return Field(
            name=name,
            column=column,
            read_as=read_as,
            clause=clause,
            value=f"CAST({value}, {literal(kind)})",
            aliases=aliases,
            problems=({} if bare_type(kind) == "String" else problems) | nulls,
            is_empty=is_empty,
            kept_text=kept,
        )

    @property
    def read(self) -> list[Field]:
        return list({each.name: each for each in self.fields if each.read_as}.values())

    @property
    def structure(self) -> str:
        return ", ".join(
            f"{identifier(f.name)} {f.read_as}{f.clause or self.guard(f)}" for f in self.read
        )

    def guard(self, each: Field) -> str:
        """Returns a DEFAULT that fails. The server evaluates it for a field that is lacking, but
        beside containers also for a NULL that the type cannot hold, unless Parquet nests it."""
        if each.name not in self.required or self.requires_whole_schema:
            return ""
        is_nested = self.format == "Parquet" and not can_be_nullable(each.read_as)
        takes_null = is_nullable(each.read_as) or is_nested or not self.has_containers
        if self.format in ALLOW_MISSING and not takes_null:
            return ""
        message = literal(f"{LACKING_FIELD} {each.name.encode().hex().upper()}")
        empty = f"defaultValueOfTypeName({literal(each.read_as)})"
        return f" DEFAULT if(throwIf(1, {message}), {empty}, {empty})"

    @property
    def settings(self) -> Settings:
        """NULL stays accepted beside an array, for which it often means an empty one."""
        chosen: dict[str, int] = {}
        if self.pipe.strict and self.format in WITH_HEADER:
            chosen["input_format_force_null_for_omitted_fields"] = 1
        elif self.pipe.strict and all(can_be_nullable(each.column.type) for each in self.read):
            chosen["input_format_null_as_default"] = 0
        whole = {ALLOW_MISSING[self.format]: 0} if self.requires_whole_schema else {}
        return {**chosen, **format_settings(self.pipe), **whole}

    @property
    def aliases(self) -> str:
        """Returns the aliases for the WITH clause."""
        problems = {when: text for each in self.fields for when, text in each.problems.items()}
        if self.pipe.strict and len(self.read) > 1 and all(each.is_empty for each in self.read):
            nothing = " AND ".join(each.is_empty for each in self.read)
            problems = {nothing: "'a record has no value for any column'", **problems}
        named = {name: text for each in self.fields for name, text in each.aliases.items()}
        named |= {f"_pipe_bad{n}": f"ifNull({when}, 0)" for n, when in enumerate(problems)}
        cases = "".join(f"_pipe_bad{n}, {text}, " for n, text in enumerate(problems.values()))
        named[IS_BAD] = " OR ".join(f"_pipe_bad{n}" for n in range(len(problems))) or "0"
        problem = f"ifNull(multiIf({cases}''), '')"
        for pattern, cause in CAUSES.items():
            problem = f"replaceRegexpOne({problem}, '{pattern}', '\\\\0: {cause}')"
        named[PROBLEM] = problem if cases else "''"
        return ", ".join(f"{text} AS {name}" for name, text in named.items())

    @property
    def values(self) -> list[str]:
        return [f"{each.value} AS {identifier(each.column.name)}" for each in self.fields]

    @property
    def require_exact_integers(self) -> str:
        """A message must wait instead of being rejected, because the error table would keep the
        rounded number."""
        checks = (
            f"NOT throwIf(ifNull({when}, 0), '{LARGE_FIELD} {each.name.encode().hex().upper()}')"
            for each in self.fields
            for when, text in each.problems.items()
            if text == literal(LARGE_NUMBER + each.name)
        )
        return " AND ".join(checks) or "1"

    @property
    def as_json(self) -> str:
        """The fields that were read. The queue keeps only messages that it cannot parse."""
        types = ", ".join(
            f"{identifier(each.name)} {'Nullable(String)' if each.kept_text else each.read_as}"
            for each in self.read
        )
        row = ", ".join(each.kept_text or raw(each.name) for each in self.read)
        return f"toJSONString(CAST(tuple({row}), {literal(f'Tuple({types})')}))"


def plain_field(name: str, column: Column) -> Field:
    return Field(name=name, column=column, read_as=column.type, value=raw(name))


def is_rounded(kind: str, read_as: str, given: str) -> str:
    """The controller answers this condition by reading the field as Int64, if it is a long."""
    may_round = read_as == "Float64" and bare_type(kind).endswith("Int64")
    return f"abs({given}) >= {2**53}" if may_round else ""


def raw(name: str) -> str:
    return f"source.{identifier(name)}"


def in_path(name: str) -> str:
    """Extracts a field from a `name=value` folder, as written by Spark, Athena and Firehose."""
    after = f"splitByString({literal(f'/{name}=')}, {PATH})[2]"
    found = f"decodeURLComponent(extract({after}, '^([^/]*)/'))"
    return f"CAST(nullIf(nullIf({found}, ''), '__HIVE_DEFAULT_PARTITION__'), 'Nullable(String)')"


def by_name(rows: Iterable[Mapping[str, Any]]) -> dict[str, Mapping[str, Any]]:
    return {row["name"]: row for row in rows}
