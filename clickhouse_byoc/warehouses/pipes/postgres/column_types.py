"""The ClickHouse type of a PostgreSQL column, and how it is read from Debezium's text."""

from dataclasses import dataclass

from clickhouse_byoc.warehouses.pipes.postgres.catalog import SourceColumn

MAX_PRECISION, DEFAULT_SCALE = 76, 38


@dataclass(frozen=True)
class Conversion:
    """In the expressions, {0} is the value as a Nullable(String)."""

    type: str
    read: str = "{0}"
    """Throws only if the column's type has changed in the source."""
    exact: str = ""
    """Whether the type can hold the value; empty if it holds all."""


def integer(name: str) -> Conversion:
    return Conversion(name, f"accurateCast(toInt128({{0}}), 'Nullable({name})')")


def decimal(modifier: int) -> Conversion:
    precision, scale = divmod(modifier - 4, 1 << 16)
    if not 0 <= scale <= precision <= MAX_PRECISION:
        precision, scale = MAX_PRECISION, DEFAULT_SCALE
    name = f"Decimal({precision}, {scale})"
    fits = f"match({{0}}, '^-?0?[0-9]{{{{0,{precision - scale}}}}}([.][0-9]{{{{0,{scale}}}}}0*)?$')"
    return Conversion(name, f"accurateCastOrNull({{0}}, '{name}')", fits)


IN_RANGE = "match({0}, '^(19|2[0-2])[0-9]{{2}}-')"
"""Dates from 1900 to 2299, which every version holds."""
IS_LATE = "match({0}, '^([+i2-9]|[0-9]{{5}}|-5877611-06-21)') AND left({0}, 10) != '+292269055'"
"""The two years are overflows of Debezium: for the date infinity in a change, and for -infinity in
a snapshot."""


def clamped(first: str, last: str, value: str) -> str:
    """The result is never NULL, whose empty text a parser would refuse."""
    return f"multiIf({IN_RANGE}, assumeNotNull({value}), {IS_LATE}, '{last}', '{first}')"


DAY = clamped("1900-01-01", "2299-12-31", "left({0}, 10)")
MOMENT = clamped("1900-01-01 00:00:00", "2299-12-31 23:59:59.999999", "{0}")
TIMESTAMP = Conversion(
    "DateTime64(6, 'UTC')",
    f"if({{0}} IS NULL, NULL, parseDateTime64BestEffort({MOMENT}, 6, 'UTC'))",
    IN_RANGE,
)
TEXTS = (
    *("text", "varchar", "bpchar", "citext", "json", "jsonb", "xml", "ltree", "interval"),
    *("inet", "cidr", "macaddr", "macaddr8"),
    *("int4range", "int8range", "numrange", "daterange", "tsrange", "tstzrange"),
)
SCALARS = {
    "bool": Conversion("Bool", "toBool({0})"),
    "int2": integer("Int16"),
    "int4": integer("Int32"),
    "int8": integer("Int64"),
    "float4": Conversion("Float32", "toFloat32({0})"),
    "float8": Conversion("Float64", "toFloat64({0})"),
    "uuid": Conversion("UUID", "toUUID({0})"),
    "bytea": Conversion("String", "unhex(replaceOne({0}, '\\\\x', ''))"),
    "date": Conversion("Date32", f"if({{0}} IS NULL, NULL, toDate32({DAY}))", IN_RANGE),
    "timestamp": TIMESTAMP,
    "timestamptz": TIMESTAMP,
    "time": Conversion("String", "replaceOne({0}, 'Z', '')"),
    **dict.fromkeys(TEXTS, Conversion("String")),
}
IN_ARRAYS = (
    *("bool", "int2", "int4", "int8", "float4", "float8", "numeric", "uuid"),
    *("text", "varchar", "bpchar", "json", "jsonb"),
)


def conversion_of(column: SourceColumn) -> Conversion | None:
    """Returns None for a type that pipes do not support."""
    scalar = decimal(column.modifier) if column.type == "numeric" else SCALARS.get(column.type)
    if not column.dimensions or scalar is None:
        return scalar
    if column.dimensions > 1 or column.type not in IN_ARRAYS:
        return None
    elements = "JSONExtract(ifNull({0}, '[]'), 'Array(Nullable(String))')"
    read, exact = scalar.read.replace("{0}", "element"), scalar.exact.replace("{0}", "element")
    return Conversion(
        f"Array(Nullable({scalar.type}))",
        f"arrayMap(element -> {read}, {elements})",
        f"arrayAll(element -> ifNull({exact}, 1), {elements})" if exact else "",
    )


def with_nulls(name: str) -> str:
    """An array cannot be NULL, and is empty instead."""
    return name if holds_nulls(name) else f"Nullable({name})"


def holds_nulls(name: str) -> bool:
    return name.removeprefix("LowCardinality(").startswith(("Nullable(", "Array("))
