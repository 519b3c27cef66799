"""Which inserts ask for deduplication. The proxy's pattern and the parser agree."""

import re

import pytest

from clickhouse_byoc.sql.deduplication import ASKING_INSERT, DEDUPLICATING, TOKEN, missing_settings

ALL = set(DEDUPLICATING)
INSERTS = {
    f"INSERT INTO t SETTINGS {TOKEN} = 'a' VALUES (1)": ALL,
    f"insert into d.t (a, b) settings async_insert=0,{TOKEN}='''' format CSV\n1,2": ALL
    - {"async_insert"},
    "INSERT INTO t SETTINGS insert_deduplicate = 1 VALUES (1)": ALL - {"insert_deduplicate"},
    "INSERT INTO t SETTINGS insert_deduplicate = 0 VALUES (1)": set(),
    "INSERT INTO t SETTINGS async_insert_deduplicate = 1 VALUES (1)": set(),
    f"INSERT INTO t SETTINGS {TOKEN} = '' VALUES (1)": set(),
    f"INSERT INTO t SETTINGS log_comment = '{TOKEN} = 1' VALUES (1)": set(),
    f"INSERT INTO t ({TOKEN}) -- {TOKEN} = 'a'\nVALUES (1)": set(),
    f"INSERT INTO t FORMAT LineAsString\nINSERT INTO t SETTINGS {TOKEN} = 'a'": set(),
    f"SELECT 1 SETTINGS {TOKEN} = 'a'": set(),
}


@pytest.mark.parametrize(("text", "missing"), INSERTS.items())
def test_only_a_setting_before_the_rows_counts(text, missing):
    assert set(missing_settings(text.encode(), {})) == missing
    assert bool(re.match(ASKING_INSERT, text, re.IGNORECASE)) == bool(missing)


def test_a_token_may_end_the_query_of_an_insert():
    text = f"INSERT INTO t SELECT * FROM s SETTINGS {TOKEN} = 'a'"
    assert missing_settings(text.encode(), {}) == DEDUPLICATING


def test_what_the_client_has_set_stays():
    given = {TOKEN: "a", "insert_deduplicate": "0", "async_insert": "1"}
    assert missing_settings(b"INSERT INTO t VALUES", given) == {"async_insert_deduplicate": "1"}
