import pytest

from clickhouse_byoc.common.lines import split_lines, stream_lines

LINES = ["a\x85b", "", "c\u2028d\x0b\x1ce"]


@pytest.mark.parametrize("end", ["", "\n"])
def test_only_a_line_feed_ends_a_line_wherever_a_chunk_ends(end: str) -> None:
    text = "\n".join(LINES) + end
    assert split_lines(text) == LINES
    for cut in range(len(text)):
        assert list(stream_lines([text[:cut], text[cut:]])) == LINES


def test_an_empty_answer_has_no_lines() -> None:
    assert split_lines("") == []
