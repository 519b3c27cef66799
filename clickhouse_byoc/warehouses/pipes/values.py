"""How a text becomes the value of a column, and whether that value is what the text says.

The server's parsers wrap numbers, clip dates and cut fractions without an error.
"""

import re
from dataclasses import dataclass

from clickhouse_byoc.warehouses.server.statements import literal

INTEGER = re.compile(r"U?Int(8|16|32|64)")
LONG_INTEGER = re.compile(r"U?Int(128|256)")
DECIMAL = re.compile(r"Decimal(?:\((\d+), ?|(32|64|128|256)\()(\d+)\)")
MOMENT = re.compile(r"DateTime(?:64)?(?:\((\d)?(?:, ?)?('[^']+')?\))?")
DIGITS = {"32": 9, "64": 18, "128": 38, "256": 76}
CONTAINERS = (
    *("Array", "Map", "Tuple", "Nested", "JSON", "Variant", "Dynamic", "Object"),
    *("Point", "Ring", "LineString", "Polygon", "Multi", "Geometry"),
)
MICROSECONDS, NANOSECONDS = 6, 9
LITERAL_SCALE, UTC = 30, "'UTC'"
EXACT_FLOATS = {"Float32": 2**24, "Float64": 2**53}
"""Each type holds all integers below this one."""
DAY_OR_MONTH = "^(0?[1-9]|1[0-2])[-/](0?[1-9]|1[0-2])[-/][0-9]"
"""Matches a date such as 01/02/2026. The server would take the first number for the day."""
NO_HOUR = "(2[5-9]|[3-9][0-9])"
NO_TIME = "|".join(
    (
        f"([^:0-9]|^|[0-9]{{4}}:)({NO_HOUR}:|24:[0:]*[1-9])|:[6-9][0-9]",
        f"^([0-9]{{8}}|[-/.0-9]{{10}})[T ]({NO_HOUR}|24[0-9]*[1-9]|([0-9]{{2}}){{1,2}}[6-9][0-9])",
        f"^[0-9]{{8}}(({NO_HOUR}|24)[0-9]{{4}}|[0-9]{{2}}[6-9][0-9]{{3}})([^0-9]|$)",
        "^[0-9]{12}[6-9][0-9]([^0-9]|$)",
        "^[0-9]{4}([-/.]([0-9]+[-/.])?00|(00[0-9]{2}|[0-9]{2}00)([0-9]{6})?([T ]|$))",
    )
)
"""Matches a clock such as 25:61, with or without colons, and a month or day 00. The server would
roll them over."""
FIXED_ZONE = "'Etc/GMT+12'"
"""No zone with daylight saving time has this offset."""


@dataclass(frozen=True)
class Reader:
    """Expressions that never throw."""

    value: str
    """The expression yields NULL for a text that is not understood."""
    exact: str = "1"


def bare_type(name: str) -> str:
    for wrapper in ("LowCardinality(", "Nullable("):
        if name.startswith(wrapper):
            name = name.removeprefix(wrapper).removesuffix(")")
    return name


def is_nullable(name: str) -> bool:
    return name.removeprefix("LowCardinality(").startswith("Nullable(")


def can_be_nullable(name: str) -> bool:
    return not bare_type(name).startswith(CONTAINERS) and "AggregateFunction(" not in name


def text_reader(type_name: str, text: str, *, may_cut: bool = False) -> Reader | None:
    """`text` is a Nullable(String). None for a type that the server's parser has to read.
    `may_cut` accepts that digits after the point are lost."""
    name = bare_type(type_name)
    cast = f"accurateCastOrNull({text}, {literal(name)})"
    if name == "String":
        return Reader(text)
    if name in ("Bool", "UUID", "IPv4", "IPv6"):
        return Reader(cast)
    if INTEGER.fullmatch(name):
        # Only a text that is no plain integer pays for this: true, false, or 12.0 from pandas.
        plain = f"transform({text}, ['true', 'false'], ['1', '0'], extract({text}, '^(.+)[.]0+$'))"
        return Reader(f"if({cast} IS NULL, accurateCastOrNull({plain}, '{name}'), {cast})")
    if LONG_INTEGER.fullmatch(name):
        return Reader(cast, f"toString({cast}) = {text}")
    if name in EXACT_FLOATS:
        is_finite = f"isFinite({cast}) OR NOT match({text}, '[0-9]')"
        digits = f"toString({cast}), toString(accurateCastOrNull({cast}, 'Int256'))"
        is_kept = f"NOT match({text}, '^[-+]?[0-9]+$') OR has([{digits}], replace({text}, '+', ''))"
        is_small = f"abs({cast}) < {EXACT_FLOATS[name]}"
        exact = f"({is_small} OR (({is_finite}) AND ({is_kept}))) AND {is_true_zero(cast, text)}"
        return Reader(cast, is_finite if may_cut else exact)
    if found := DECIMAL.fullmatch(name):
        scale = int(found[3])
        whole, rest = int(found[1] or DIGITS[found[2]]) - scale, "[0-9]" if may_cut else "0"
        fits = f"match({text}, '^[-+]?0*[0-9]{{0,{whole}}}([.][0-9]{{0,{scale}}}{rest}*)?$')"
        scientific = (
            f"match({text}, '[eE]') AND toFloat64(toString({cast})) = toFloat64OrNull({text})"
        )
        has_digit = f"({cast} != 0 OR match({text}, '^[-+.]*[0-9]'))"  # the parser takes - for 0
        return Reader(
            cast, f"({fits} OR {scientific} AND {is_true_zero(cast, text)}) AND {has_digit}"
        )
    if name in ("Date", "Date32"):
        parsed = f"toString(parseDateTime64BestEffortOrNull({text}, 0, 'UTC'))"
        same = f"{parsed} LIKE concat(toString({cast}), ' {'%' if may_cut else '00:00:00'}')"
        return Reader(cast, f"toString({cast}) = {text} OR {same}")
    if found := MOMENT.fullmatch(name):
        return moment_reader(name, text, found[1], found[2], may_cut=may_cut)
    return None


def is_true_zero(number: str, text: str) -> str:
    """Returns a condition that fails if a number such as 1e-999 has become 0."""
    return f"({number} != 0 OR NOT match({text}, '^[-+0.]*[1-9]'))"


def is_real_time(text: str, parsed: str, zone: str, *, may_cut: bool) -> str:
    """Returns a condition that the time exists. Only a text that differs from the printed time
    pays for the patterns and for a second parse."""
    is_same = f"startsWith(toString({parsed}), replaceOne(left({text}, 19), 'T', ' '))"
    exists = f"NOT match({text}, '{NO_TIME}')"
    if may_cut:
        return f"({is_same} OR {exists})"
    if zone != UTC:
        # In another zone, a text with an offset is the same instant, and any other the same clock.
        other = f"parseDateTime64BestEffortOrNull({text}, {MICROSECONDS}, {FIXED_ZONE})"
        is_kept = f"{other} = {parsed} OR toString({other}) = toString({parsed})"
        exists += f" AND ({zone or 'timezone()'} = {UTC} OR {is_kept})"
    # 2026 and 202601 are hardly seconds of 1970, but 0 is a usual placeholder.
    return f"(length({text}) < 4 OR length({text}) > 7 AND ({is_same} OR {exists}))"


def moment_reader(name: str, text: str, digits: str, zone: str, *, may_cut: bool) -> Reader:
    """The parser invents a year that is missing, and knows Unix times only from 9 digits on."""
    precision = int(digits or (3 if "DateTime64" in name else 0))
    zoned = f", {zone}" if zone else ""
    wide = (
        f"if(length({text}) < 8, toDateTime64(toUInt32OrNull({text}), {MICROSECONDS}{zoned}),"
        f" parseDateTime64BestEffortOrNull({text}, {MICROSECONDS}{zoned}))"
    )
    seconds = f"accurateCastOrNull(intDiv(toUnixTimestamp64Micro({wide}), 1000000), 'UInt32')"
    value = cast_or_null(wide if "DateTime64" in name else seconds, name)
    if precision > MICROSECONDS:
        finer = f"parseDateTime64BestEffortOrNull({text}, {precision}{zoned})"
        value = f"if(toYear({wide}) BETWEEN 1900 AND 2261, {finer}, NULL)"
    has_year = f"position({text}, toString(toYear({wide}))) > 0"
    is_usual = f"toYear({wide}) BETWEEN 1901 AND 2298 AND match({text}, '[1-9][0-9]{{3}}')"
    is_recent = f"startsWith({text}, '20') AND substring({text}, 5, 1) = '-'"  # a cheap check
    is_clear = "1" if may_cut else f"NOT match({text}, '{DAY_OR_MONTH}')"
    exact = f"({is_recent} OR length({text}) < 8 OR ({has_year} OR {is_usual}) AND {is_clear})"
    exact += f" AND {is_real_time(text, wide, zone, may_cut=may_cut)}"
    if precision > MICROSECONDS:
        return Reader(value, exact)
    if may_cut:
        return Reader(value, f"{exact} AND dateDiff('second', {value}, {wide}) = 0")
    finer = f"length({text}) > 26 AND match({text}, ':[0-9]{{2}}[.][0-9]{{6}}[0-9]*[1-9]')"
    return Reader(value, f"{exact} AND {value} = {wide} AND NOT ({finer})")


def typed_reader(
    type_name: str, given: str, file_format: str, *, integers_as: str, may_cut: bool
) -> tuple[str, Reader]:
    """Chooses a wider type for a value that is not read as a text, and converts it back. The
    type is empty if it cannot be Nullable."""
    name = bare_type(type_name)
    is_integer, is_decimal = INTEGER.fullmatch(name), DECIMAL.fullmatch(name)
    moment, text = MOMENT.fullmatch(name), text_reader(name, given, may_cut=may_cut)
    is_day = name in ("Date", "Date32")
    if name == "Float32":  # the cast makes a large number infinite, and a tiny one 0
        value = cast_or_null(given, name)
        exact = f"isFinite({value}) = isFinite({given})"
        exact += "" if may_cut else f" AND ({value} != 0 OR {given} = 0)"
        return "Float64", Reader(value, exact)
    if file_format == "Parquet":
        if text and (is_integer or is_decimal):  # no number holds all the others
            return "String", text
        if moment or is_day:
            return finer_time_reader(name, given, may_cut=may_cut)
    elif is_integer:
        value = f"accurateCastOrNull({given}, '{name}')"
        return integers_as, Reader(value, f"{given} = {value}")
    elif not file_format.startswith("Avro"):  # an element of a literal such as [1.5] in CSV
        if text and (moment or is_day):
            return "String", text
        if is_decimal and int(is_decimal[3]) < LITERAL_SCALE and not may_cut:
            text = text_reader(name, f"toString({given})")
            return f"Decimal(76, {LITERAL_SCALE})", text or Reader(given)
    elif moment and "DateTime64" not in name:  # an Avro long would wrap
        seconds = f"accurateCastOrNull(toUnixTimestamp64Second({given}), 'UInt32')"
        return f"DateTime64(0, {moment[2] or UTC})", Reader(cast_or_null(seconds, name))
    return name if can_be_nullable(name) else "", Reader(given)


def converted_reader(type_name: str, given: str, file_format: str) -> tuple[str, Reader]:
    """Reads an integer for a floating-point type, or any number for a long integer type."""
    name = bare_type(type_name)
    if file_format == "Parquet" and (text := text_reader(name, given)):
        return "String", text
    return "Int64", Reader(f"accurateCastOrNull({given}, '{name}')")


def finer_time_reader(name: str, given: str, *, may_cut: bool) -> tuple[str, Reader]:
    """Nanoseconds end in the year 2262, so a type that reaches further is read in microseconds."""
    moment = MOMENT.fullmatch(name)
    digits = int(moment[1] or 3) if moment and "DateTime64" in name else 0
    reaches_further = name.startswith(("Date32", "DateTime64")) and digits <= MICROSECONDS
    fine, unit = (MICROSECONDS, "Micro") if reaches_further else (NANOSECONDS, "Nano")
    ticks = f"toUnixTimestamp64{unit}({given})"
    step, value = 10 ** (fine - digits) * (1 if moment else 86_400), given
    if stored := {"Date": "UInt16", "DateTime": "UInt32"}.get(name.partition("(")[0]):
        value = f"accurateCastOrNull(intDiv({ticks}, {step}), '{stored}')"
    exact = "1" if may_cut else f"{ticks} % {step} = 0"
    zone = (moment and moment[2]) or UTC
    return f"DateTime64({fine}, {zone})", Reader(cast_or_null(value, name), exact)


def cast_or_null(value: str, name: str) -> str:
    return f"CAST({value}, {literal(f'Nullable({name})')})"


def is_misread(given: str, reader: Reader) -> str:
    return f"{given} IS NOT NULL AND ({reader.value} IS NULL OR NOT ifNull({reader.exact}, 0))"
