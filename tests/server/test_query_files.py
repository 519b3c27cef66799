import csv
import io

from hypothesis import example, given
from hypothesis import strategies as st

from clickhouse_byoc.server.api.query_files import for_spreadsheets

VALUES = st.one_of(st.text('"=+-@ \n\t\r,a', max_size=5), st.integers(-9, 9))


def protected(value: str | int) -> str | int:
    is_formula = isinstance(value, str) and value.lstrip(" \n").startswith(tuple("=+-@\t\r"))
    return f"'{value}" if is_formula else value


@given(st.lists(st.lists(VALUES, min_size=1, max_size=3), max_size=4), st.integers(1, 9))
@example([["a"], [-1], ['"=', "", "=1"]], 1)
def test_only_text_that_looks_like_a_formula_changes_wherever_the_chunks_end(
    rows: list[list[str | int]], size: int
) -> None:
    content = written(rows)
    chunks = [content[start : start + size] for start in range(0, len(content), size)]
    expected = written([[protected(each) for each in row] for row in rows])
    pieces = list(for_spreadsheets(chunks))
    assert b"".join(pieces) == b"\xef\xbb\xbf" + expected
    assert all(pieces), "An empty chunk ends the response."


def written(rows: list[list[str | int]]) -> bytes:
    """As ClickHouse does."""
    text = io.StringIO()
    csv.writer(text, quoting=csv.QUOTE_NONNUMERIC, lineterminator="\n").writerows(rows)
    return text.getvalue().encode()
