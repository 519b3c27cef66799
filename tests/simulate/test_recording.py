"""Recorded load as people and programs save it: the times count, whatever the file looks like."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from pathlib import Path

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from clickhouse_byoc.cli.simulate.recording import Recording, read_recording, recording_from_minutes
from clickhouse_byoc.common.text_files import FileError
from clickhouse_byoc.simulate.samples import samples_in

ROWS = "time,cpu_cores,memory_gib\n2026-01-05T10:00:00Z,1.5,4\n2026-01-05T10:01:00Z,2.5,5\n"
CPU, MEMORY = [1.5, 2.5], [4.0, 5.0]


def saved(folder: Path, content: str | bytes) -> Recording:
    file = folder / "load.csv"
    file.write_bytes(content if isinstance(content, bytes) else content.encode())
    return read_recording(file)


SAME = {
    "as it is": ROWS,
    "without times": "minute,cpu_cores,memory_gib\n0,1.5,4\n1,2.5,5\n",
    "a byte order mark": ROWS.encode("utf-8-sig"),
    "UTF-16": ROWS.encode("utf-16"),
    "lines of Windows": ROWS.replace("\n", "\r\n"),
    "semicolons": ROWS.replace(",", ";"),
    "semicolons and decimal commas": ROWS.replace(",", ";").replace(".5", ",5"),
    "tabs": ROWS.replace(",", "\t"),
    "spaces after commas": ROWS.replace(",", ", "),
    "capitals in the header": ROWS.replace("cpu_cores", "CPU_Cores").replace("time", "Time"),
    "another name for the time": ROWS.replace("time", "Timestamp"),
    "Unix seconds": "time,cpu_cores,memory_gib\n1767607200,1.5,4\n1767607260,2.5,5\n",
    "Unix milliseconds": "time,cpu_cores,memory_gib\n1767607200000,1.5,4\n1767607260000,2.5,5\n",
    "the newest row first": "\n".join([ROWS.split("\n")[0], *reversed(ROWS.split("\n")[1:3])]),
    "empty lines": ROWS.replace("\n", "\n\n"),
    "lines of an old Mac": ROWS.replace("\n", "\r"),
    "empty lines above": "\n" * 99 + ROWS,
    "headings in words": ROWS.replace("cpu_cores,memory_gib", "Cpu Cores,Memory (GiB)"),
    "a title above": "Load of March;;\nin cores and GiB\n" + ROWS,
}


@pytest.mark.parametrize("content", SAME.values(), ids=SAME.keys())
def test_the_same_rows_are_the_same_load(tmp_path: Path, content: str | bytes) -> None:
    found = saved(tmp_path, content)
    assert found.load.cpu_cores[:, 0].tolist() == CPU
    assert found.load.memory_gib[:, 0].tolist() == MEMORY
    assert found.remarks == ()


SAVED_TIMES = (
    *("%d/%m/%Y %H:%M:%S", "%-m/%-d/%Y %-H:%M", "%d.%m.%Y %H:%M:%S", "%Y/%m/%d %H:%M:%S"),
    *("%d %b %Y %H:%M:%S", "%d-%b-%y %H:%M", "%B %-d, %Y, %-I:%M %p", "%-m/%-d/%y %-I:%M:%S %p"),
    *("%d-%m-%Y %H:%M", "%Y-%m-%d %-H:%M:%S UTC", "%d. %m. %Y %H:%M", "serial", "serial,"),
)


def recorded_from(start: datetime, form: str, hours: int) -> str:
    def write(at: datetime) -> str:
        days = (at - datetime(1899, 12, 30, tzinfo=UTC)) / timedelta(days=1)
        return f"{days:.6f}".replace(".", form[6:] or ".") if "serial" in form else f"{at:{form}}"

    rows = (f'"{write(start + timedelta(minutes=n))}",{n},1' for n in range(hours * 60))
    return "\n".join(["time,cpu_cores,memory_gib", *rows])


@pytest.mark.parametrize("form", SAVED_TIMES)
@pytest.mark.parametrize(("day", "hours"), [(13, 13), (3, 1), (5, 25)])
def test_dates_are_read_as_spreadsheets_save_them(tmp_path, form, day, hours) -> None:
    start = datetime(2026, 3, day, tzinfo=UTC)
    found = saved(tmp_path, recorded_from(start, form, hours))
    assert (found.load.start, found.remarks) == (start, ())
    assert found.load.cpu_cores[:, 0].tolist() == list(range(hours * 60))


def test_it_asks_whether_day_or_month_is_first_where_the_rows_do_not_show_it(tmp_path) -> None:
    text = recorded_from(datetime(2026, 3, 5, tzinfo=UTC), "%d/%m/%Y %H:%M", 5)
    with pytest.raises(FileError, match=r"'05/03/2026 00:00', either the day or .* --day-first"):
        saved(tmp_path, text)
    starts = [read_recording(tmp_path / "load.csv", day_first=each) for each in (True, False)]
    assert [f"{each.load.start:%d %b}" for each in starts] == ["05 Mar", "03 May"]


def test_seconds_of_a_day_are_not_taken_for_serial_dates(tmp_path: Path) -> None:
    assert saved(tmp_path, "time,cpu_cores,memory_gib\n46020,1,1\n46080,2,1\n").load.minutes == 2


def test_a_row_every_few_seconds_or_minutes_is_made_into_one_a_minute(tmp_path: Path) -> None:
    quarters = [f"2026-01-05T10:0{n // 4}:{n % 4 * 15:02}Z,{n},{n}" for n in range(8)]
    found = saved(tmp_path, "\n".join(["time,cpu_cores,memory_gib", *quarters]))
    assert found.load.cpu_cores[:, 0].tolist() == [1.5, 5.5]
    assert found.load.memory_gib[:, 0].tolist() == [3, 7]
    fives = [f"2026-01-05T10:{n * 5:02}:00Z,{n},{n}" for n in range(3)]
    found = saved(tmp_path, "\n".join(["time,cpu_cores,memory_gib", *fives]))
    assert found.load.cpu_cores[:, 0].tolist() == [0] * 5 + [1] * 5 + [2] * 5
    assert found.remarks == ("rows are 0:05:00 apart; converted to one per minute",)


def test_a_gap_stays_and_is_reported(tmp_path: Path) -> None:
    rows = [f"2026-01-05T10:{n:02}:00Z,{n},1" for n in (0, 1, 2, 33, 34)]
    found = saved(tmp_path, "\n".join(["time,cpu_cores,memory_gib", *rows]))
    assert found.load.minutes == 35
    assert found.load.cpu_cores[[2, 32, 33], 0].tolist() == [2, 2, 33]
    assert found.remarks == (
        "no values for 31 minutes after 2026-01-05 10:02 UTC; the last known values are used",
    )
    empty = saved(tmp_path, "cpu_cores,memory_gib\n1,2\nNaN,NaN\n,\n4,5\n")
    assert empty.load.cpu_cores[:, 0].tolist() == [1, 1, 1, 4]
    assert "no values for 3 minutes" in empty.remarks[0]


def test_a_gap_at_an_end_is_left_out_and_reported(tmp_path: Path) -> None:
    found = saved(tmp_path, "cpu_cores,memory_gib\nn/a,1\n-,1\n3,4\n,\n")
    assert found.load.cpu_cores[:, 0].tolist() == [3]
    assert found.remarks == (
        "no values in the first 2 minutes; left out",
        "no values in the last 1 minute; left out",
    )


REFUSED = {
    "a total": (ROWS + "Total,4,9\n", "line 4: 'Total' is not a time"),
    "both orders": (ROWS + "13/1/2026,1,1\n1/14/2026,1,1\n", "line 5: '1/14/2026' is not a time"),
    "no such hour": (ROWS + "13/1/2026 13:00 PM,1,1\n", "line 4: .* is not a time"),
    "a word": ("cpu_cores,memory_gib\n1,2\nx,3\n", "line 3: 'x' is not a number from 0 to 1"),
    "a decimal comma without quotes": (ROWS + "2026-01-06,1,5,4\n", "line 4: there are 4"),
    "an open quotation mark": (ROWS + '"2026' + "x" * 200_000, "line 4: a quotation mark is not"),
    "a column twice": ("cpu_cores,memory_gib,CPU_Cores\n1,2,3\n", "more than one column 'cpu_cor"),
    "UTF-16 without its mark": (ROWS.encode("utf-16-le"), "line 1 has a zero byte; save"),
    "too many rows": ("cpu_cores,memory_gib\n" + "1,2\n" * 1_000_001, "more than 1,000,000 lines"),
    "less than nothing": ("cpu_cores,memory_gib\n-1,2\n", "line 2: '-1' is not a number"),
    "two meanings": (
        'cpu_cores,memory_gib\n"1,000",2\n', r"'1,000' can mean 1000 or 1\.000; write one of these"
    ),
    "other columns": ("cpu,memory\n1,2\n", "no column 'cpu_cores'; it needs cpu_cores, memory_gib"),
    "a longer name": ("my_cpu_cores,memory_gib\n1,2\n", "no column 'cpu_cores'; it needs"),
    "no rows": ("cpu_cores,memory_gib\n", "no row has both CPU and memory values"),
    "fifty years": (ROWS + "1970-01-01,1,1\n", "the limit is 366"),
    "the code page of Windows": (ROWS.encode() + b"\xeb,1,1\n", "line 4 is not UTF-8"),
}  # fmt: skip


@pytest.mark.parametrize(("content", "says"), REFUSED.values(), ids=REFUSED.keys())
def test_what_has_no_single_meaning_is_refused(
    tmp_path: Path, content: str | bytes, says: str
) -> None:
    with pytest.raises(FileError, match=says):
        saved(tmp_path, content)


def test_thousands_are_accepted_where_they_mean_one_number(tmp_path: Path) -> None:
    found = saved(tmp_path, 'cpu_cores,memory_gib\n"1,000.5",2\n')
    assert found.load.cpu_cores[0, 0] == 1000.5


CELLS = st.sampled_from(
    ("", "1", "1.5", "NaN", "2026-01-05", "10:00", "x", '"', "1,000.5", "1e308", "-0", "1767607200")
)


@given(st.lists(st.lists(CELLS, max_size=4), max_size=6), st.sampled_from(",;\t"))
def test_any_rows_are_read_or_refused(rows: list[list[str]], separator: str) -> None:
    header = separator.join(["time", "cpu_cores", "memory_gib"])
    text = "\n".join([header, *(separator.join(row) for row in rows)])
    try:
        found = recording_from_minutes(samples_in(text))
    except FileError:
        return
    assert np.isfinite(found.load.cpu_cores).all()
    assert found.load.minutes == len(found.load.memory_gib)


@pytest.mark.parametrize("row", ["{}x,1,1", "1,{}x,1", "1{}x,1,1"])
@pytest.mark.parametrize("filler", ["1", " "])
def test_a_very_long_cell_is_refused(row: str, filler: str) -> None:
    """Patterns that take quadratic time would need minutes."""
    with pytest.raises(FileError):
        samples_in(f"{ROWS}{row.format(filler * 130_000)}\n")
