"""Generated records in each format: a value is stored as it was sent, or it is reported."""

from __future__ import annotations

import csv
import io
import json
import random
from datetime import datetime, timedelta
from decimal import Decimal

import pytest

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.warehouses.pipes.field_notes import LONG_NOTE
from clickhouse_byoc.warehouses.pipes.fields import PROBLEM, Layout
from clickhouse_byoc.warehouses.server.statements import literal
from tests.ingestion.pipes.files import written_as
from tests.ingestion.pipes.lab import Lab

RECORDS = 300
RANGES = {"Int8": (-128, 127), "UInt32": (0, 2**32 - 1), "Int64": (-(2**63), 2**63 - 1)}
YEARS = {
    "Date": (1971, 2148),
    "Date32": (1901, 2298),
    "DateTime('UTC')": (1971, 2105),
    "DateTime64(3, 'UTC')": (1901, 2298),
    "DateTime64(9, 'UTC')": (1901, 2260),
}
TYPES = [*RANGES, *YEARS, "Decimal(6, 2)"]
JUNK = ("seven", "1,5", "12abc", "0000-00-00", "10:00:00", "2026-02-30")


def generate(kind: str, choices: random.Random) -> tuple[str, object, bool]:
    """A text, its value, and whether the type certainly holds it."""
    if choices.random() < 0.1:
        return choices.choice(JUNK), None, False
    if kind in RANGES:
        number = choices.choice((-1, 1)) * (2 ** choices.randrange(70) + choices.randint(-1, 1))
        return str(number), Decimal(number), RANGES[kind][0] <= number <= RANGES[kind][1]
    if kind.startswith("Decimal"):
        amount = Decimal(choices.randint(-(10**6), 10**6)).scaleb(-choices.randrange(5))
        return f"{amount:f}", amount, abs(amount) < 10**4 and amount == round(amount, 2)
    year = choices.choice((choices.randint(1000, 9999), choices.randint(1880, 2320)))
    moment = datetime(year, 1, 1) + timedelta(days=choices.randrange(365))
    fits = YEARS[kind][0] <= year <= YEARS[kind][1]
    if "Time" not in kind:
        return f"{moment:%Y-%m-%d}", moment, fits
    fraction = choices.choice((0, 789_000, 789_012))
    moment += timedelta(seconds=choices.randrange(86_400), microseconds=fraction)
    holds = {"DateTime('UTC')": (0,), "DateTime64(3, 'UTC')": (0, 789_000)}.get(kind, (fraction,))
    return moment.isoformat(choices.choice("T ")), moment, fits and fraction in holds


def write(file_format: str, records: list[dict[str, str]]) -> str:
    if file_format == "JSONEachRow":
        return "\n".join(map(json.dumps, records))
    text = io.StringIO()
    writer = csv.DictWriter(text, list(records[0]), delimiter="," if "CSV" in file_format else "\t")
    writer.writeheader()
    writer.writerows(records)
    return text.getvalue()


def read(lab: Lab, file_format: str, kind: str, data: str) -> list[list[str]]:
    """The value and the problem of each record."""
    source = {"kafka": {"brokers": ["a:1"], "topics": ["t"], "format": file_format}}
    columns = [{"name": "value", "type": f"Nullable({kind})"}]
    spec = {"service": "s", "source": source, "strict": True, "destination": {"columns": columns}}
    status = {"notes": {LONG_NOTE: '["value"]'}}  # as after its first large integer
    layout = Layout(pipe=pipe_from({"metadata": {"name": "p"}, "spec": spec, "status": status}))
    structure = literal(f"value {layout.read[0].read_as}")
    query = (
        f"WITH {layout.aliases} SELECT toString({layout.fields[0].value}), {PROBLEM}"
        f" FROM format({file_format}, {structure}, {data}) AS source FORMAT JSONCompactEachRow"
    )
    return [json.loads(line) for line in lab["a"].query(query, **layout.settings).splitlines()]


@pytest.mark.parametrize("kind", TYPES)
@pytest.mark.parametrize("file_format", ["CSVWithNames", "TabSeparatedWithNames", "JSONEachRow"])
def test_texts(lab: Lab, file_format: str, kind: str) -> None:
    choices = random.Random(f"{file_format} {kind}")
    sent = [generate(kind, choices) for _ in range(RECORDS)]
    records = [{"new": "field", "value": text} for text, _, _ in sent]
    found = read(lab, file_format, kind, literal(write(file_format, records)))
    parse = datetime.fromisoformat if kind in YEARS else Decimal
    for (text, value, fits), (stored, problem) in zip(sent, found, strict=True):
        assert (text in problem and not fits) if problem else parse(stored) == value, text
    assert 0 < sum(not problem for _, problem in found) < RECORDS


NO_TIMES = (
    *("2026-01-05 25:61:00", "2026-01-05 10:99:00", "2026-01-05T10:00:61Z", "2026-01-05 24:30:00"),
    *("2026-01-05 25", "5 Jan 2026 25:00", "20260105T106100", "20260105100061", "2026-00-00"),
    *("2026", "202601", "46027"),
)
TIMES = (
    *("2026-01-05 23:59:59", "2026-01-05T10:30:45+05:30", "2026-03-29T02:30:00Z", "2026-01-05"),
    *("Mon, 28 Jan 1985 10:59:00 GMT", "28 January 1985", "20260105235959", "20260105T103045"),
    *("2026-10-25 02:30:00", "2026-01-05 24:00:00", "1767607299", "0"),
)


@pytest.mark.parametrize(
    ("kind", "good", "bad"),
    [
        (
            "Decimal(10, 2)",
            ("0", "-0.00", ".5", "5.", "+1", "1e2"),
            ("-", ".", "+", "-.", "1e-999"),
        ),
        ("Float64", ("0", "-0.0", "0e5", "1e-300", "nan"), ("1e-999", "-", f"+{2**53 + 1}")),
        ("Float32", ("0.001",), ("1e-50",)),
        ("DateTime('UTC')", (*TIMES, "2026-03-29 02:30:00"), NO_TIMES),
        ("DateTime('Europe/Berlin')", TIMES, (*NO_TIMES, "2026-03-29 02:30:00")),
        ("DateTime64(3)", (*TIMES, "1767607200.567", "1767607299999"), NO_TIMES),
        ("DateTime64(9, 'America/New_York')", TIMES[:-1], ("8 Mar 2026 02:30", *NO_TIMES)),
    ],
)
def test_texts_that_the_parser_would_make_into_another_value(lab: Lab, kind, good, bad) -> None:
    texts = (*good, *bad)
    data = literal(write("CSVWithNames", [{"value": each} for each in texts]))
    found = zip(texts, read(lab, "CSVWithNames", kind, data), strict=True)
    assert tuple(text for text, (_, problem) in found if problem) == bad


@pytest.mark.parametrize("kind", RANGES)
@pytest.mark.parametrize("file_format", ["Parquet", "Avro"])
def test_numbers_of_a_wider_type(lab: Lab, file_format: str, kind: str) -> None:
    least, most = RANGES[kind]
    for number in (least, most, max(least - 1, -(2**63)), min(most + 1, 2**63 - 1), 2**62):
        data = written_as(lab, file_format, f"SELECT toInt64({number}) AS value").hex()
        [(stored, problem)] = read(lab, file_format, kind, f"unhex('{data}')")
        assert int(stored) == number if least <= number <= most else problem


@pytest.mark.parametrize(
    ("file_format", "kind", "good", "bad"),
    [
        ("JSONEachRow", "UInt8", "[1,255]", "[1,300]"),
        ("JSONEachRow", "Int64", "[-1]", "[null]"),
        ("JSONEachRow", "Nullable(Int8)", "[null,1]", "[1.5]"),
        ("JSONEachRow", "Date", '["2026-01-05"]', '["1901-01-01"]'),
        ("TabSeparatedWithNames", "UInt8", "[1,255]", "[1,-1]"),
        ("Parquet", "UInt8", "[1,255]", "[1,300]"),
        ("Avro", "UInt8", "[1,255]", "[1,300]"),
    ],
)
def test_elements_of_arrays_are_checked(lab: Lab, file_format, kind, good, bad) -> None:
    source = {"kafka": {"brokers": ["a:1"], "topics": ["t"], "format": file_format}}
    columns = [{"name": "value", "type": f"Array({kind})"}]
    spec = {"service": "s", "source": source, "strict": True, "destination": {"columns": columns}}
    layout = Layout(pipe=pipe_from({"metadata": {"name": "p"}, "spec": spec}))
    data = literal(f'{{"value": {good}}}\n{{"value": {bad}}}')
    if file_format != "JSONEachRow":
        rows = f"SELECT arrayJoin([{good}, {bad}])::Array(Int64) AS value"
        data = f"unhex('{written_as(lab, file_format, rows).hex()}')"
    query = (
        f"WITH {layout.aliases} SELECT {layout.fields[0].value}, {PROBLEM} FROM"
        f" format({file_format}, {literal(layout.structure)}, {data}) AS source"
        " FORMAT JSONCompactEachRow"
    )
    stored, rejected = map(json.loads, lab["a"].query(query, **layout.settings).splitlines())
    assert stored == [json.loads(good), ""]
    assert "cannot hold" in rejected[1]
