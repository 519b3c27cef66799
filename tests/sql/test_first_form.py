import pytest

from clickhouse_byoc.sql.refusals import Form
from clickhouse_byoc.sql.steps import Reply, first_form, run_steps
from clickhouse_byoc.sql.typed_text import result_record

TABLE = b"CREATE TABLE t (n UInt8) ENGINE = MergeTree ORDER BY n"


def test_no_attempt_fails_in_a_shared_database():
    assert b"ReplicatedMergeTree" in first_form(TABLE, lambda _: Reply()).text


@pytest.mark.parametrize("reply", [Reply(text='{"name": "local"}'), Reply("164", "read-only")])
def test_a_statement_goes_as_typed_if_a_database_may_be_local(reply):
    assert first_form(TABLE, lambda _: reply) == Form(TABLE)


@pytest.mark.parametrize(
    "text", [b"SELECT 1", b"DROP TABLE t", b"DROP DATABASE d ON CLUSTER 'all_groups.default'"]
)
def test_nothing_is_asked_for_a_statement_that_needs_no_translation(text):
    assert first_form(text, pytest.fail) == Form(text)


@pytest.mark.parametrize(
    ("engine", "way_out"),
    [
        (b"Join(ANY, LEFT, n)", "dictionary"),
        (b"Set", "after IN"),
        (b"MergeTree(d, (n, d), 8192)", "PARTITION BY toYYYYMM"),
    ],
)
def test_a_refusal_names_what_to_write_instead(engine, way_out):
    steps = first_form(b"CREATE TABLE t (d Date, n UInt8) ENGINE = " + engine, lambda _: Reply())
    sent = []
    assert way_out in run_steps(steps, lambda form: sent.append(form.text) or Reply()).text
    assert sent == [result_record("").text]
