"""The status of a Kafka pipe names the fields that no column takes."""

from __future__ import annotations

import pytest

from clickhouse_byoc.contract.pipes.status import IGNORED_NOTE
from tests.ingestion.pipes import fake_registry
from tests.ingestion.pipes.broker import Broker
from tests.ingestion.pipes.commands import byoc
from tests.ingestion.pipes.lab import COLUMNS, Lab
from tests.ingestion.pipes.topics import Topic


def await_fields(lab: Lab, name: str, fields: str) -> None:
    lab.until(lambda: lab.pipe(name).status.notes.get(IGNORED_NOTE, "") == fields, fields, 60)


def test_a_field_of_one_message_among_many_is_named(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="growing", broker=broker, server=lab["c"])
    topic.send(10_000)
    rare = '{"id": 1000000, "coupon": 1, "items": [{"n": 1}, {"n": 2, "gift": true}]}'
    topic.send_rows(
        f"VALUES ('junk'), ('{{'), ('{rare}'), ('{{\"id\": 1000001, \"items\": [{{\"n\": 300}}]}}')"
    )
    topic.send(10_000)
    columns = [*COLUMNS, {"name": "items", "type": "Array(Tuple(n UInt8))"}]
    lab.create("growing", topic.source(), destination={"columns": columns})
    await_fields(lab, "growing", "coupon, items.gift")
    topic.send_rows("""VALUES ('{"id": 1000002}\\n{"id": 1000003, "late": 1}')""")
    await_fields(lab, "growing", "coupon, items.gift, late")
    assert lab.await_ids("growing", 20_003) == 20_003
    lab.reach("growing", "Running", bad_records=3)
    assert "coupon, items.gift, late" in byoc(lab, "pipe", "show", "growing").ok().out

    changes = "ADD COLUMN coupon UInt8, MODIFY COLUMN items Array(Tuple(n UInt8, gift Bool))"
    lab["a"].query(f"ALTER TABLE growing {changes}", alter_sync=2)
    lab.edit("growing", destination={"columns": [*columns, {"name": "coupon", "type": "UInt8"}]})
    await_fields(lab, "growing", "late")


@pytest.mark.parametrize("name", ["strict", "lenient"])
def test_the_fields_of_a_new_avro_schema_are_named(lab: Lab, broker: Broker, name: str) -> None:
    topic = Topic(name=name, broker=broker, server=lab["c"])
    topic.send_rows(f"SELECT {fake_registry.MESSAGE} FROM numbers(1)")
    with fake_registry.fake_registry() as url:
        source = topic.source(
            format="AvroConfluent", schemaRegistry={"url": url, "authentication": "PLAIN"}
        )
        lab.create(name, source, fake_registry.LOGIN, strict=name == "strict")
        lab.reach(name, "Running")
        known, unknown = fake_registry.later_message(2), fake_registry.later_message(9)
        messages = f"SELECT arrayJoin([{unknown}, 'junk', {known}]) FROM numbers(1, 1)"
        topic.send_rows(messages)
        await_fields(lab, name, "discount")
        assert lab.await_ids(name, 2) == 2
    readable = lab.everything_readable()
    assert [each for each in ("registry/sesame", "registry%2Fsesame") if each in readable] == []
