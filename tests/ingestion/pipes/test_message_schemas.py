"""A strict pipe stops at an Avro message whose values the server converts wrongly."""

from __future__ import annotations

from base64 import b64encode

import pytest

from clickhouse_byoc.operations.pipes.rejected import retry_messages
from tests.ingestion.pipes import fake_registry
from tests.ingestion.pipes.broker import Broker
from tests.ingestion.pipes.inferred_tables import rows
from tests.ingestion.pipes.lab import COLUMNS, Lab
from tests.ingestion.pipes.topics import Topic

LARGE = str(2**53 + 1)
TIME = "2026-01-05 10:00:00.123"
CASES = {
    "fraction": ("Int64", f"toInt64({LARGE})", LARGE, "19.99"),
    "cents": ("Decimal(9, 2)", "toDecimal32('19.99', 2)", "19.99", "toInt64(20)"),
    "micros": ("DateTime64(3)", f"toDateTime64('{TIME}', 3)", TIME, f"toDateTime64('{TIME}', 6)"),
}


@pytest.mark.parametrize("name", CASES)
def test_one_message_of_another_type_stops_the_pipe(lab: Lab, broker: Broker, name: str) -> None:
    kind, good, stored, bad = CASES[name]
    topic = Topic(name=name, broker=broker, server=lab["c"])
    message = "SELECT formatRow('Avro', toInt64(number) AS id, {} AS value) FROM numbers({})"
    topic.send_rows(message.format(good, 20))
    topic.send_rows("VALUES ('junk'), ('Obj avro.schema junk')")
    columns = [COLUMNS[0], {"name": "value", "type": kind}]
    lab.create(name, topic.source(format="Avro"), destination={"columns": columns})
    lab.reach(name, "Running")
    lab.await_ids(name, 20)
    assert lab["a"].query(f"SELECT DISTINCT value FROM {name}") == stored

    topic.send_rows(message.format(bad, 1))
    status = lab.reach(name, "Failed")
    assert status.reason == "SchemaMismatch"
    assert "column value" in status.message
    assert "may already be in the table" in status.message
    if name == "micros":  # the value itself shows a finer unit
        lab["a"].query("SYSTEM SYNC REPLICA micros_clickpipes_error")
        with lab.replica({}) as replica:
            assert retry_messages(replica, lab.pipe(name)).loaded == 0
        assert lab.counts(name) == (20, 20)


def test_a_fraction_for_an_integer_never_reaches_the_table(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="whole", broker=broker, server=lab["c"])
    message = "SELECT formatRow('Avro', toInt64({}) AS id, tuple({})::Tuple(n {}) AS value)"
    topic.send_rows(message.format(LARGE, 20, "Int64"))
    topic.send_rows(message.format(2, 19.99, "Float64"))
    columns = [COLUMNS[0], {"name": "value", "type": "Tuple(n Int64)"}]
    lab.create("whole", topic.source(format="Avro"), destination={"columns": columns})
    lab.reach("whole", "Running", bad_records=1)
    lab.await_ids("whole", 1)
    assert rows(lab, "whole") == [f"{LARGE}|(20)"]

    lab["a"].query("ALTER TABLE whole MODIFY COLUMN value Tuple(n Float64)", alter_sync=2)
    with lab.replica({}) as replica:
        assert retry_messages(replica, lab.pipe("whole")).loaded == 1
    assert rows(lab, "whole") == ["2|(19.99)", f"{LARGE}|(20)"]


def test_a_schema_of_the_registry_is_checked_or_reported(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="priced", broker=broker, server=lab["c"])
    topic.send_rows(f"SELECT {fake_registry.MESSAGE} FROM numbers(5)")
    price = "SELECT concat(unhex('0000000004'), formatRow('RowBinary', {}), char(2), 'x')"
    with fake_registry.fake_registry() as url:
        registry = {"url": url, "authentication": "PLAIN"}
        source = topic.source(format="AvroConfluent", schemaRegistry=registry)
        columns = [{"name": "id", "type": "Decimal(9, 0)"}, COLUMNS[1]]
        lab.create("priced", source, fake_registry.LOGIN, destination={"columns": columns})
        lab.reach("priced", "Running")
        with lab.lock:  # the servers get the schema, but the controller does not
            topic.send_rows(price.format(19.99))
            lab.await_ids("priced", 6)
            fake_registry.Handler.outage.set()
        assert lab.reach("priced", "Degraded").reason == "SchemaNotChecked"
        fake_registry.Handler.outage.clear()
        assert "double changes its values in column id" in lab.reach("priced", "Failed").message

        lab.until(lambda: not lab.local_tables("a") + lab.local_tables("b"), "nothing reads")
        topic.send_rows(price.format(29.99))
        lab.start("priced")
        assert lab.reach("priced", "Failed").reason == "SchemaMismatch"
        lab["a"].query("ALTER TABLE priced MODIFY COLUMN id Float64", alter_sync=2)
        lab.start("priced")
        lab.reach("priced", "Running")
        lab.await_ids("priced", 7)
    assert lab["a"].query("SELECT max(id) FROM priced") == "29.99"
    login = b64encode(":".join(fake_registry.LOGIN.values()).encode()).decode()
    assert login not in lab.everything_readable()


def test_skipped_messages_are_not_checked_and_a_lost_record_is_reported(
    lab: Lab, broker: Broker
) -> None:
    topic = Topic(name="skipping", broker=broker, server=lab["c"])
    topic.send_rows("SELECT formatRow('Avro', 19.99 AS id, 'x' AS text)")
    lab.create("skipping", topic.source(format="Avro", offset="from_latest"))
    lab.reach("skipping", "Running")
    topic.send_rows("SELECT formatRow('Avro', toInt64(1) AS id, 'x' AS text, 'y' AS added)")
    lab.until(lambda: "added" in lab.pipe("skipping").status.notes.values(), "a checked schema")
    assert lab.pipe("skipping").status.phase == "Running"

    lab["a"].query("DROP TABLE skipping_clickpipes_schemas")
    assert lab.reach("skipping", "Degraded").reason == "SchemaNotChecked"
