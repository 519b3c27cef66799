"""Read times and values from a CSV, as written by Prometheus, a spreadsheet or a script."""

from __future__ import annotations

import csv
import re
from array import array
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from itertools import islice

import numpy as np

from clickhouse_byoc.common.file_limits import MAX_ROWS
from clickhouse_byoc.common.text_files import FileError
from clickhouse_byoc.simulate.load import START, Floats
from clickhouse_byoc.simulate.times import TimeColumn

COLUMNS = ("cpu_cores", "memory_gib")
TIMES = ("time", "timestamp", "datetime", "date_time", "time_utc", "date")
SEPARATORS = ",;\t"
MAX_HEADER_LINE = 20
"""Number of lines; exports may have a title above the header."""
MAX_VALUE = 1_000_000
MAX_QUOTED_CHARS = 40
"""Maximum length of a cell in a message."""
PROGRESS_INTERVAL_ROWS = 16_384

UNKNOWN = ("", "nan", "null", "none", "n/a", "na", "-")
NUMBER = re.compile(r"[-+]?(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)?", re.ASCII)
PLAIN = re.compile(r"\d{1,6}(\.\d+)?", re.ASCII)
THOUSANDS = re.compile(r"\d{1,3}(,\d{3})+\.\d+|\d{1,3}(,\d{3}){2,}", re.ASCII)
DECIMAL_COMMA = re.compile(r"\d+,(\d{1,2}|\d{4,})|0,\d+", re.ASCII)
TWO_MEANINGS = re.compile(r"[1-9]\d{0,2},\d{3}", re.ASCII)


@dataclass(frozen=True, kw_only=True)
class Samples:
    """Samples with one value per row; NaN if it is missing."""

    at_s: Floats
    cpu_cores: Floats
    memory_gib: Floats


def samples_in(
    text: str,
    report: Callable[[float], None] = lambda share: None,
    *,
    day_first: bool | None = None,
) -> Samples:
    """`report` receives the completed share."""
    text = text.replace("\r\n", "\n").replace("\r", "\n")
    count = text.count("\n") + 1
    if count > MAX_ROWS:
        raise FileError(f"the file has more than {MAX_ROWS:,} lines, the limit for recorded load")
    rows = rows_in(text)
    columns = Columns(next(rows, (0, []))[1])
    found, times = array("d"), TimeColumn(day_first=day_first)
    for number, (line, cells) in enumerate(rows):
        try:
            found.extend(columns.sample(cells, times))
        except ValueError as error:
            raise FileError(f"line {line}: {error}") from error
        if number % PROGRESS_INTERVAL_ROWS == 0:
            report(line / count)
    cpu_cores, memory_gib = np.array(found).reshape(-1, 2).T
    return Samples(at_s=times.seconds(), cpu_cores=cpu_cores, memory_gib=memory_gib)


def rows_in(text: str) -> Iterator[tuple[int, list[str]]]:
    """The header and all non-empty rows below it, with their line numbers."""
    begin, header = header_of(text)
    above = text.count("\n", 0, begin)
    separator = max(SEPARATORS, key=header.count)
    rows = csv.reader(lines_from(text, begin), delimiter=separator, skipinitialspace=True)
    while True:
        line = above + rows.line_num + 1
        try:
            cells = next(rows)
        except StopIteration:
            return
        except csv.Error as error:
            raise FileError(f"line {line}: a quotation mark is not closed") from error
        if len(cells) >= len(COLUMNS) or "".join(cells).strip():
            yield line, cells


def header_of(text: str) -> tuple[int, str]:
    """The first line that names the columns, and its offset."""
    begin = top = len(text) - len(text.lstrip())
    for line in islice(lines_from(text, top), MAX_HEADER_LINE):
        if all(name in normalize_heading(line) for name in COLUMNS):
            return begin, line
        begin += len(line)
    first = normalize_heading(next(lines_from(text, top), ""))
    raise missing_column_error(next(name for name in COLUMNS if name not in first))


def normalize_heading(text: str) -> str:
    """Makes `memory_gib` of `Memory (GiB)`."""
    return re.sub(r"[\W_]+", "_", text.casefold()).strip("_")


def missing_column_error(name: str) -> FileError:
    return FileError(f"there is no column {name!r}; it needs {', '.join(COLUMNS)}")


def lines_from(text: str, begin: int) -> Iterator[str]:
    """Yields one line at a time, because a list of all lines would double the memory use."""
    while begin < len(text):
        end = text.find("\n", begin) + 1 or len(text)
        yield text[begin:end]
        begin = end


class Columns:
    """Positions of the columns."""

    def __init__(self, header: Sequence[str]) -> None:
        names = [normalize_heading(cell) for cell in header]
        time = next((name for name in TIMES if name in names), "")
        for name in (time, *COLUMNS):
            if name and names.count(name) > 1:
                raise FileError(f"there is more than one column {name!r}")
            if name not in names and name != time:
                raise missing_column_error(name)
        self.count = len(names)
        self.time = names.index(time) if time else self.count
        self.cpu, self.memory = (names.index(name) for name in COLUMNS)

    def sample(self, cells: list[str], times: TimeColumn) -> tuple[float, float]:
        """Returns the values of a row, and adds its time to `times`."""
        if len(cells) > self.count and "".join(cells[self.count :]).strip():
            raise ValueError(
                f"there are {len(cells)} cells in {self.count} columns; put a number with a comma"
                " in quotes"
            )
        cells += [""] * (self.count + 1 - len(cells))
        if not times.add(time := cells[self.time].strip()):
            raise ValueError(f"{quote_cell(time)} is not a time such as {START.isoformat()}")
        return parse_number(cells[self.cpu].strip()), parse_number(cells[self.memory].strip())


def parse_number(cell: str) -> float:
    if PLAIN.fullmatch(cell):
        return float(cell)
    if cell.casefold() in UNKNOWN:
        return float("nan")
    if TWO_MEANINGS.fullmatch(cell):
        plain, decimal = cell.replace(",", ""), cell.replace(",", ".")
        raise ValueError(f"{cell!r} can mean {plain} or {decimal}; write one of these")
    number = cell
    if THOUSANDS.fullmatch(cell):
        number = cell.replace(",", "")
    elif DECIMAL_COMMA.fullmatch(cell):
        number = cell.replace(",", ".")
    if not NUMBER.fullmatch(number) or not 0 <= float(number) <= MAX_VALUE:
        raise ValueError(f"{quote_cell(cell)} is not a number from 0 to {MAX_VALUE:,}")
    return float(number)


def quote_cell(cell: str) -> str:
    return repr(cell if len(cell) <= MAX_QUOTED_CHARS else f"{cell[:MAX_QUOTED_CHARS]}...")
