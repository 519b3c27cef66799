import pytest

from clickhouse_byoc.sql.recognition import needs_translator
from tests.sql.inserts import COPIES, OWN_ROWS


@pytest.mark.parametrize("text", [*COPIES, *OWN_ROWS])
def test_an_insert_needs_the_translator_only_if_it_may_read_a_table(text):
    assert needs_translator(text.encode()) == (text in COPIES)
