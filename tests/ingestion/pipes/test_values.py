"""A value arrives as it was sent, or its file or message is reported."""

from __future__ import annotations

import socket
import struct

import pytest

from clickhouse_byoc.contract.pipes.status import IGNORED_NOTE
from clickhouse_byoc.operations.pipes.rejected import retry_messages
from tests.ingestion.pipes import fake_registry
from tests.ingestion.pipes.broker import PLAINTEXT, Broker
from tests.ingestion.pipes.bucket_pipes import HASTY, NO_DEDUPLICATION
from tests.ingestion.pipes.files import KEYS, Folder, written_as
from tests.ingestion.pipes.inferred_tables import create_inferred, rows
from tests.ingestion.pipes.lab import Lab
from tests.ingestion.pipes.topics import Topic

GOOD = "id,zip,day,score\n{},01067,1985-03-01,20\n"
FILES = {
    "a-first.csv": GOOD.format(1),
    "b-early.csv": 'id,zip,day,score\n2,"",1950-06-30,\n',
    "c-saved.csv": "\ufeffScore,ID,zip,day\r\n20,3,1,9999-12-31\r\n\r\n\r\n",
    "d-old-mac.csv": GOOD.format(4).replace("\n", "\r"),
    "z-new-field.csv": "id,zip,day,score,coupon\n5,1,1985-03-01,20,x\n",
}
BAD_FILES = {
    "large.csv": (GOOD.format(2**64 - 1), "cannot hold 18446744073709551615"),
    "no-day.csv": (GOOD.format(6).replace("03-01", "02-30"), "cannot hold 1985-02-30"),
    "renamed.csv": (GOOD.format(7).replace("score", "total"), "another name"),
    "semicolons.csv": (GOOD.format(8).replace(",", ";"), "separator"),
    "title.csv": ("Sales\n" + GOOD.format(9), "first line"),
    "commas.csv": ("id,zip,day,score\n,,,\n", "no value"),
}


def test_later_files_load_whole_or_are_named_with_the_cause(lab: Lab) -> None:
    folder = Folder(lab=lab, name="later")
    folder.put("a-first.csv", FILES["a-first.csv"])
    with lab.lock:
        create_inferred(lab, "later", folder.source(format="CSVWithNames"), settings=HASTY)
        for name, text in ({n: t for n, (t, _) in BAD_FILES.items()} | FILES).items():
            folder.put(name, text)
    lab.until(lambda: lab.pipe("later").has_ended, "the end", 120)
    status = lab.pipe("later").status
    errors = {each.path.removeprefix("later/"): each.error for each in status.bad_files}
    assert errors.keys() == BAD_FILES.keys(), status
    assert {
        name: errors[name] for name, (_, cause) in BAD_FILES.items() if cause not in errors[name]
    } == {}
    assert rows(lab, "later") == [
        "1|01067|1985-03-01|20",
        "2||1950-06-30|\\N",
        "3|1|9999-12-31|20",
        "4|01067|1985-03-01|20",
        "5|1|1985-03-01|20",
    ]


def test_a_file_loads_once_its_column_has_room_and_new_fields_are_named(lab: Lab) -> None:
    """Without deduplication, so that a good file of a failed batch would show twice."""
    folder = Folder(lab=lab, name="wider")
    columns = "(id UInt8, text String DEFAULT 'EUR') ORDER BY tuple()"
    lab["a"].query(f"CREATE TABLE wider {columns} SETTINGS {NO_DEDUPLICATION}")
    for name, text in {
        "1": '{"id": 1, "more": 1}',
        "2": '{"id": 300, "text": "", "more": 1}',
        "3": '{"id": 3, "more": 1}',
    }.items():
        folder.put(f"{name}.json", text)
    lab.create("wider", folder.source(), KEYS, settings=HASTY)
    status = lab.reach("wider", "Failed", files_failed=1)
    assert rows(lab, "wider") == ["1|EUR", "3|EUR"]
    lab["a"].query(
        "ALTER TABLE wider MODIFY COLUMN id UInt16, MODIFY COLUMN text DEFAULT 'USD'", alter_sync=2
    )
    lab.start("wider")
    status = lab.reach("wider", "Completed")
    assert rows(lab, "wider", "text, id") == ["EUR|1", "EUR|3", "|300"]
    assert status.notes[IGNORED_NOTE] == "more"


@pytest.mark.parametrize("file_format", ["CSVWithNames", "CSV", "JSONEachRow", "Parquet"])
def test_fields_in_paths_arrive(lab: Lab, file_format: str) -> None:
    name = f"hive{file_format.lower()}"
    folder = Folder(lab=lab, name=f"kind={name}")  # the first folder of a key counts too
    for number, path in enumerate(("dt=2026-01-05/country=DE", "dt=2026-01-06/country=F%2FR")):
        row = f"SELECT toInt64({number}) AS id, 'x' AS page"
        folder.put(f"{path}/part", written_as(lab, file_format, row))
    source = folder.source(format=file_format)
    source["bucket"]["url"] += "*"
    create_inferred(lab, name, source, settings=HASTY)
    lab.reach(name, "Completed")
    lab["a"].query(f"SYSTEM SYNC REPLICA {name}")
    found = lab["a"].query(f"SELECT dt, country, kind FROM {name} ORDER BY dt")
    assert found.split() == ["2026-01-05", "DE", name, "2026-01-06", "F/R", name]


def test_rejected_messages_are_loaded_once_after_the_repair(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="repaired", broker=broker, server=lab["c"])
    messages = ('{"id": 1, "at": 1767607200123}', '{"id": 300}', '{"id": 2, "at": null}', "junk")
    topic.send_rows("VALUES " + ", ".join(f"('{each}')" for each in messages))
    columns = [{"name": "id", "type": "UInt8"}, {"name": "at", "type": "DateTime64(3)"}]
    lab.create("repaired", topic.source(), destination={"columns": columns})
    lab.reach("repaired", "Running", bad_records=3)
    assert rows(lab, "repaired") == ["1|2026-01-05 10:00:00.123"]
    wider = "MODIFY COLUMN id UInt16, MODIFY COLUMN at DEFAULT '2026-01-01'"
    lab["a"].query(f"ALTER TABLE repaired {wider}", alter_sync=2)
    for loaded in (2, 0):
        with lab.replica({}) as replica:
            done = retry_messages(replica, lab.pipe("repaired"))
        assert (done.loaded, done.rejected) == (loaded, 1), done
    assert rows(lab, "repaired", "id, toDate(at)") == [
        "1|2026-01-05",
        "2|2026-01-01",
        "300|2026-01-01",
    ]


def test_messages_wait_for_the_registry_and_all_versions_load(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="versions", broker=broker, server=lab["c"])
    topic.send_rows(f"SELECT {fake_registry.MESSAGE} FROM numbers(1)")
    topic.send_rows(f"SELECT {fake_registry.later_message(2)} FROM numbers(1, 1)")
    with fake_registry.fake_registry() as url:
        source = topic.source(
            format="AvroConfluent", schemaRegistry={"url": url, "authentication": "PLAIN"}
        )
        create_inferred(lab, "versions", source, fake_registry.LOGIN)
        lab.reach("versions", "Running")
        lab.await_ids("versions", 2)
        fake_registry.Handler.outage.set()
        topic.send_rows(f"SELECT {fake_registry.later_message(3)} FROM numbers(2, 1)")
        assert "schema registry" in lab.reach("versions", "Degraded").message
        fake_registry.Handler.outage.clear()
        topic.send_rows(f"SELECT {fake_registry.later_message(9)} FROM numbers(3, 1)")
        lab.await_ids("versions", 3)
        lab.reach("versions", "Running", bad_records=1)
    assert rows(lab, "versions", "id, discount") == ["0|\\N", "1|15", "2|15"]


def test_the_latest_offset_is_settled_once(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="latest", broker=broker, server=lab["c"])
    topic.send(200)
    lab.create("latest", topic.source(offset="from_latest"))
    lab.reach("latest", "Running")
    lab.edit("latest", desired="Stopped")
    lab.reach("latest", "Stopped")
    topic.send(200)
    lab.start("latest")
    assert lab.await_ids("latest", 200) == 200
    assert lab["a"].query("SELECT min(id) FROM latest") == "200"


def delete_records(broker: Broker, topic: str) -> None:
    """DeleteRecords, version 0, up to the end of each partition."""
    name = struct.pack(">h", len(topic)) + topic.encode()
    partitions = struct.pack(">i", 4) + b"".join(struct.pack(">iq", n, -1) for n in range(4))
    request = struct.pack(">hhihi", 21, 0, 1, 0, 1) + name + partitions + struct.pack(">i", 10_000)
    with socket.create_connection((broker.host, PLAINTEXT), 30) as connection:
        connection.sendall(struct.pack(">i", len(request)) + request)
        assert connection.recv(1024)


def test_messages_that_expired_before_they_were_loaded_are_reported(
    lab: Lab, broker: Broker
) -> None:
    topic = Topic(name="expired", broker=broker, server=lab["c"])
    for _ in range(8):
        topic.send(100)
    lab.create("expired", topic.source())
    lab.reach("expired", "Running")
    lab.await_ids("expired", 800)
    lab.edit("expired", desired="Stopped")
    lab.reach("expired", "Stopped")
    for _ in range(8):
        topic.send(100)
    delete_records(broker, "expired")
    lab.start("expired")
    lab.until(lambda: lab.pipe("expired").status.reason == "MessagesMissed", "the report", 60)
    lab.start("expired")
    lab.reach("expired", "Running")
