"""Scripts are cut by the lexical rules of ClickHouse's server, and nothing of them is lost."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from clickhouse_byoc.sql.lexer import tokens
from clickhouse_byoc.sql.script import Rows, split, statements

PIECES = (
    *("'", '"', "`", "\\", "$", "$a$", "$$", "--", "//", "/*", "*/", "# ", "#!", "#", "-", "/"),
    *(
        "\u2018",
        "\u2019",
        "\u201c",
        "\u201d",
        "\ufeff",
        "\u00a0",
        ";",
        "\n",
        "\r\n",
        "\n\n",
        " ",
        "\t",
        "(",
        ")",
        "[",
    ),
    *("INSERT", "INTO", "t", "VALUES", "FORMAT", "CSV", "SELECT", "input", "WITH", "x", "1", ","),
)
SCRIPTS = st.lists(st.sampled_from(PIECES)).map(lambda pieces: "".join(pieces).encode())
INSERTS = SCRIPTS.map(lambda rest: b"SELECT 1; INSERT INTO t " + rest)


@given(SCRIPTS | INSERTS | st.binary())
def test_what_was_split_joins_to_the_script(script: bytes) -> None:
    assert b"".join(token.text for token in tokens(script)) == script
    found = list(split(script))
    assert b"".join(each.source for each in found) == script
    for each in found:
        assert each.text in each.source
        assert each.line <= script.count(b"\n") + 1


TEXT = st.text(st.sampled_from("ab;'\"`\\$-/*#\n (),é"))
BLANKS = st.sampled_from(
    (" ", "\n", " -- ;'\n", " /* ; /* ' */ ; */ ", " # ;\n", "// `;\n", "\ufeff")
)
WHOLE = st.one_of(
    TEXT.map(lambda text: "'" + text.replace("\\", "\\\\").replace("'", "''") + "'"),
    TEXT.map(lambda text: "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'"),
    TEXT.map(lambda text: "`" + text.replace("\\", "\\\\").replace("`", "\\`") + "`"),
    TEXT.map(lambda text: '"' + text.replace("\\", "\\\\").replace('"', '""') + '"'),
    TEXT.map(lambda text: f"$tag${text}$tag$"),
    TEXT.map(lambda text: f"\u2018{text}\u2019"),
    st.sampled_from(
        ("1", "x", "a$b$", "(", ")", "- 1", "/ 2", "->", "format", "values", "#x", "*")
    ),
)
STATEMENT = st.lists(st.tuples(BLANKS, WHOLE), max_size=6).map(
    lambda parts: "SELECT" + "".join(blank + whole for blank, whole in parts)
)


@given(st.lists(STATEMENT, min_size=1))
def test_only_a_semicolon_outside_quotes_and_comments_ends_a_statement(whole: list[str]) -> None:
    script = " ;\n".join(whole).encode()
    assert [each.text for each in statements(script)] == [each.strip().encode() for each in whole]


@given(st.lists(st.text(st.sampled_from("ab;,'\t")).filter(str.strip), min_size=1))
def test_rows_end_at_an_empty_line_or_with_the_script(rows: list[str]) -> None:
    data = "".join(f"{row}\n" for row in rows).encode()
    insert = b"INSERT INTO t FORMAT TSV\n" + data
    alone = statements(b"SELECT 1;" + insert)
    followed = statements(b"SELECT 1;" + insert + b"\nSELECT 2")
    assert [each.text for each in alone] == [b"SELECT 1", insert]
    assert [each.text for each in followed] == [b"SELECT 1", insert, b"SELECT 2"]


CASES = {
    "SELECT 1": ["SELECT 1"],
    "SELECT 1;": ["SELECT 1"],
    "SELECT ';' ; SELECT 2 -- ; no\n;": ["SELECT ';'", "SELECT 2 -- ; no"],
    "SELECT 'it''s; \\'; x'; SELECT 2": ["SELECT 'it''s; \\'; x'", "SELECT 2"],
    'SELECT `a;b`, "c;d" /* ; */; ': ['SELECT `a;b`, "c;d" /* ; */'],
    "# a comment; only\n; -- another": [],
    "": [],
    "SELECT 1; /* not closed; DROP TABLE t": ["SELECT 1", "/* not closed; DROP TABLE t"],
    "SELECT a$$;$$": ["SELECT a$$", "$$"],
    "INSERT INTO t FORMAT CSV 1;2\n3;4": ["INSERT INTO t FORMAT CSV 1;2\n3;4"],
    "INSERT INTO t FORMAT CSV\r\n1;2\r\n\r\nSELECT 1": [
        "INSERT INTO t FORMAT CSV\r\n1;2\r\n",
        "SELECT 1",
    ],
    "INSERT INTO t FORMAT Values (1), (';'); SELECT 1": [
        "INSERT INTO t FORMAT Values (1), (';')",
        "SELECT 1",
    ],
    "INSERT INTO t VALUES (1); SELECT 1": ["INSERT INTO t VALUES (1)", "SELECT 1"],
    "INSERT INTO db.format (a, values) VALUES (1); SELECT 1": [
        "INSERT INTO db.format (a, values) VALUES (1)",
        "SELECT 1",
    ],
    "INSERT INTO t (a; INSERT INTO t FORMAT CSV 1": [
        "INSERT INTO t (a",
        "INSERT INTO t FORMAT CSV 1",
    ],
}


@pytest.mark.parametrize(("script", "expected"), CASES.items(), ids=CASES.keys())
def test_a_script_is_cut_into_statements(script: str, expected: list[str]) -> None:
    assert [each.text.decode() for each in statements(script.encode())] == expected


ROWS = {
    "SELECT 1 FORMAT CSV": Rows.NONE,
    "INSERT INTO t FORMAT CSV": Rows.MISSING,
    "INSERT INTO t FORMAT CSV ;\n": Rows.MISSING,
    "INSERT INTO t FORMAT CSV;": Rows.MISSING,
    "INSERT INTO t SETTINGS x = 'a' FORMAT CSV\n": Rows.MISSING,
    "INSERT INTO t VALUES": Rows.MISSING,
    "INSERT INTO FUNCTION s3('x') PARTITION BY a VALUES": Rows.MISSING,
    "insert into values format csv 1": Rows.IN_TEXT,
    "INSERT INTO t SELECT * FROM input('a Int8') FORMAT CSV": Rows.MISSING,
    "INSERT INTO t FROM input('a Int8') SELECT * FORMAT CSV": Rows.MISSING,
    "INSERT INTO t SELECT format FROM x WHERE format = 1": Rows.NONE,
    "INSERT INTO t SELECT 1 AS format, values FORMAT Null": Rows.NONE,
    "INSERT INTO t (SELECT 1)": Rows.NONE,
    "WITH 1 AS x INSERT INTO t SELECT x": Rows.NONE,
    "WITH 1 AS x INSERT INTO t VALUES (1)": Rows.IN_TEXT,
    "INSERT INTO t FROM INFILE 'x.csv' FORMAT CSV": Rows.NONE,
    "EXPLAIN SYNTAX INSERT INTO t VALUES": Rows.NONE,
}


@pytest.mark.parametrize(("statement", "expected"), ROWS.items(), ids=ROWS.keys())
def test_an_insert_says_whether_it_has_its_rows(statement: str, expected: Rows) -> None:
    [found] = statements(statement.encode())
    assert found.rows is expected


def test_lines_are_counted_to_the_first_word() -> None:
    script = b"SELECT 1;\n-- about\n\nSELECT\n2; SELECT 3;\n\n"
    assert [each.line for each in statements(script)] == [1, 4, 5]
