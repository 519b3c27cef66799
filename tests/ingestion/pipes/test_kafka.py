"""Pipes from a genuine broker into genuine servers."""

from __future__ import annotations

import pytest

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.local.clickhouse.engine import EngineKind
from clickhouse_byoc.local.pki import Identity
from clickhouse_byoc.operations.pipes.discovery import discover
from clickhouse_byoc.warehouses.backups.completeness import unsaved_objects
from clickhouse_byoc.warehouses.backups.statements import DATABASES
from clickhouse_byoc.warehouses.server import inventory_statements
from clickhouse_byoc.warehouses.server.statements import LOCAL_OBJECTS
from tests.ingestion.pipes import fake_registry
from tests.ingestion.pipes.broker import MUTUAL_TLS, PASSWORD, SASL_TLS, USER, Broker
from tests.ingestion.pipes.lab import COLUMNS, Lab
from tests.ingestion.pipes.topics import Topic

LOGIN = {"username": USER, "password": PASSWORD}
QUEUES = "system.kafka_consumers WHERE endsWith(table, '__queue')"


def new_topic(lab: Lab, broker: Broker, name: str, messages: int = 100) -> Topic:
    topic = Topic(name=name, broker=broker, server=lab["c"])
    topic.send(messages)
    return topic


def secured(topic: Topic, port: int, authentication: str) -> dict:
    return topic.source(
        brokers=[topic.broker.address(port)],
        tls=True,
        caCertificate=topic.broker.authority.certificate_pem,
        authentication=authentication,
    )


def test_each_message_arrives_once_while_replicas_change(lab: Lab, broker: Broker) -> None:
    topic = new_topic(lab, broker, "steady")
    lab["a"].query("CREATE TABLE steady (id UInt64, text String) ORDER BY id")
    lab["a"].query("CREATE TABLE steady_copy (id UInt64) ORDER BY id")
    lab["a"].query("CREATE MATERIALIZED VIEW steady_view TO steady_copy AS SELECT id FROM steady")
    lab.set_pod("b", serving=False)
    lab.create("steady", topic.source(), destination={"managedTable": False})
    with topic.producing():
        lab.reach("steady", "Running")
        assert lab.local_tables("b") == lab.local_tables("c") == []
        lab.set_pod("b")
        assigned = f"SELECT sum(length(assignments.topic)) FROM {QUEUES}"
        lab.until(lambda: lab["b"].query(assigned) == "2", "b has half of the partitions")
        lab.set_pod("a", serving=False)
        lab.until(lambda: not lab.local_tables("a"), "a has stopped reading")
        lab.edit("steady", desired="Stopped")
        lab.reach("steady", "Stopped")
        lab.set_pod("a")
        assert lab.local_tables("a") == lab.local_tables("b") == []
        lab.start("steady")
        lab.reach("steady", "Running")

    assert lab.await_ids("steady", topic.sent) == topic.sent
    assert lab.await_ids("steady_copy", topic.sent) == topic.sent
    assert lab.local_tables("c") == []
    assert lab.reach("steady", "Running", lag_messages=0).figures.rows_per_minute


def test_no_message_is_lost_with_a_killed_replica(lab: Lab, broker: Broker) -> None:
    topic = new_topic(lab, broker, "killed")
    lab.create("killed", topic.source())
    with topic.producing():
        lab.reach("killed", "Running", replicas=2)
        read = f"SELECT sum(num_messages_read) FROM {QUEUES}"
        lab.until(lambda: int(lab["b"].query(read)), "b reads")
        lab.kill("b")
        lab["b"].start()
        assert lab.local_tables("b") == []
        lab.set_pod("b")
    lab.await_ids("killed", topic.sent)


def test_bad_messages_go_to_the_error_table(lab: Lab, broker: Broker) -> None:
    topic = new_topic(lab, broker, "mixed")
    topic.send_rows("""VALUES ('no JSON'), ('{"id": "seven"}')""")
    columns = [COLUMNS[0], {"name": "body", "type": "String"}, {"name": "at", "type": "UInt64"}]
    mappings = [("text", "body"), ("_offset", "at")]
    lab.create(
        "mixed",
        topic.source(),
        destination={"columns": columns, "tableDefinition": {"sortingKey": ["id"]}},
        fieldMappings=[{"sourceField": a, "destinationField": b} for a, b in mappings],
    )
    lab.reach("mixed", "Running", bad_records=2)

    assert lab.await_ids("mixed", 100) == 100
    assert lab["a"].query("SELECT min(body), max(at) > 0 FROM mixed") == "message 0\t1"
    lab["a"].query("SYSTEM SYNC REPLICA mixed_clickpipes_error")
    bad = lab["a"].query("SELECT topic, message FROM mixed_clickpipes_error ORDER BY message")
    assert bad.splitlines() == ["mixed\tno JSON", 'mixed\t{"id":"seven","text":""}']


def test_a_failing_view_stops_the_pipe(lab: Lab, broker: Broker) -> None:
    topic = new_topic(lab, broker, "viewed")
    lab.create("viewed", topic.source())
    lab.reach("viewed", "Running")
    lab.await_ids("viewed", 100)
    lab["a"].query(
        "CREATE MATERIALIZED VIEW broken ORDER BY n AS SELECT throwIf(id >= 100) AS n FROM viewed"
    )
    with topic.producing():
        status = lab.reach("viewed", "Failed")
    assert (status.reason, "default.broken" in status.message) == ("ViewFailed", True)
    lab.until(lambda: not lab.local_tables("a") + lab.local_tables("b"), "nothing reads")

    lab["a"].query("DROP TABLE broken")
    lab.start("viewed")
    lab.await_ids("viewed", topic.sent)
    copies = "SELECT max(copies) FROM (SELECT count() AS copies FROM viewed GROUP BY id)"
    assert int(lab["a"].query(copies)) <= 10


def test_no_message_is_lost_while_the_table_is_missing(lab: Lab, broker: Broker) -> None:
    topic = new_topic(lab, broker, "moved")
    lab.create("moved", topic.source())
    lab.reach("moved", "Running")
    lab.await_ids("moved", 100)
    lab["a"].query("RENAME TABLE moved TO moved_away")
    topic.send(100)
    assert lab.reach("moved", "Failed").reason == "NoTable"
    lab["a"].query("RENAME TABLE moved_away TO moved")
    lab.start("moved")
    lab.await_ids("moved", 200)


def test_backups_and_removals_see_nothing_that_could_read(lab: Lab, broker: Broker) -> None:
    """So no restore and no drill can take a message, not even after its activation."""
    lab.create("unseen", new_topic(lab, broker, "unseen").source())
    lab.reach("unseen", "Running", replicas=2)
    surveys = (DATABASES, unsaved_objects(["default"]), LOCAL_OBJECTS)
    for query in (*surveys, inventory_statements.DATABASES, inventory_statements.TABLES):
        assert "_byoc_pipe" not in lab["a"].query(query)
    saved = "SELECT engine FROM system.tables WHERE database = 'default' AND name LIKE 'unseen%'"
    assert set(lab["a"].query(saved).split()) == {"ReplicatedMergeTree"}

    lab.delete("unseen")
    assert lab.local_tables("a") == lab.local_tables("b") == []
    assert "_byoc_pipe" not in lab["a"].query("SELECT name FROM system.named_collections")
    assert lab["a"].query("EXISTS unseen") == "1"


def test_logins_work_and_stay_secret(lab: Lab, broker: Broker) -> None:
    topic = new_topic(lab, broker, "secured")
    certificate, key = broker.authority.issue_client(Identity(file="", user=USER))
    pair = {"certificate": certificate, "private_key": key}
    lab.create("plain", secured(topic, SASL_TLS, "PLAIN"), LOGIN)
    lab.create("mutual", secured(topic, MUTUAL_TLS, "MUTUAL_TLS"), pair)
    wrong = LOGIN | {"password": "not-the-sesame"}
    embedded = lab.warehouse.engine.kind is EngineKind.EMBEDDED  # it is built without SCRAM
    lab.create("wrong", secured(topic, SASL_TLS, "PLAIN" if embedded else "SCRAM-SHA-512"), wrong)

    assert "authentication" in lab.reach("wrong", "Degraded").message.lower()
    lab.put_secret("pipe-wrong", LOGIN)
    for name in ("plain", "mutual", "wrong"):
        lab.reach(name, "Running")
        lab.await_ids(name, 100)
    readable = lab.everything_readable()
    assert "CREATE NAMED COLLECTION" in readable
    assert [each for each in ("sesame", key.splitlines()[1]) if each in readable] == []


def test_discovery_moves_no_group_and_leaves_nothing(lab: Lab, broker: Broker) -> None:
    topic = new_topic(lab, broker, "sampled")
    source = secured(topic, SASL_TLS, "PLAIN")
    source["kafka"] |= {"consumerGroup": "mine"}
    spec = {"service": "main", "source": source}
    draft = pipe_from({"metadata": {"name": "draft", "uid": "1"}, "spec": spec})
    with lab.replica(LOGIN) as replica:
        found = discover(replica, draft)
    assert [(each.name, each.type) for each in found.columns] == [
        ("id", "Nullable(Int64)"),
        ("text", "Nullable(String)"),
    ]
    assert len(found.rows) == 10
    assert lab.local_tables("a") == []
    assert "_byoc_pipe" not in lab["a"].query("SELECT name FROM system.named_collections")

    lab.create("sampled", source, LOGIN)
    lab.reach("sampled", "Running")
    lab.await_ids("sampled", 100)


def test_avro_messages(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="avro", broker=broker, server=lab["c"])
    topic.send_rows("SELECT formatRow('Avro', toInt64(number) AS id, 'x' AS text) FROM numbers(20)")
    lab.create("avro", topic.source(format="Avro"))
    lab.reach("avro", "Running")
    lab.await_ids("avro", 20)


def test_avro_messages_with_a_registry(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="framed", broker=broker, server=lab["c"])
    topic.send_rows(f"SELECT {fake_registry.MESSAGE} FROM numbers(20)")
    with fake_registry.fake_registry() as url:
        registry = {"url": url, "authentication": "PLAIN"}
        spec = {"service": "main", "source": topic.source(format="AvroConfluent")}
        spec["source"]["kafka"]["schemaRegistry"] = registry
        with lab.replica(fake_registry.LOGIN) as replica:
            found = discover(replica, pipe_from({"metadata": {"name": "draft"}, "spec": spec}))
        assert [each.name for each in found.columns] == ["id", "text"]
        lab.create("framed", spec["source"], fake_registry.LOGIN)
        lab.reach("framed", "Running")
        lab.await_ids("framed", 20)
    assert "sesame" not in lab.everything_readable()


@pytest.mark.parametrize(
    ("change", "reason", "words"),
    [
        ({"source": {"kafka": {"brokers": ["127.0.0.1:81"]}}}, "DestinationRefused", "byoc:dest"),
        ({"destination": {"database": "absent"}}, "DefinitionRefused", "absent"),
        ({"destination": {"managedTable": False}}, "NoTable", "does not exist"),
        (
            {"destination": {"columns": [{"name": "a", "type": "Texd"}]}},
            "DefinitionRefused",
            "Texd",
        ),
    ],
)
def test_a_pipe_that_cannot_work_says_why(
    lab: Lab, broker: Broker, change: dict, reason: str, words: str
) -> None:
    with lab.lock:
        lab.create("refused", {"kafka": {"brokers": [broker.address()], "topics": ["none"]}})
        lab.edit("refused", **change)
    status = lab.reach("refused", "Failed")
    assert (status.reason, words in status.message) == (reason, True), status.message


def test_messages_wait_while_a_column_has_another_name(lab: Lab, broker: Broker) -> None:
    topic = new_topic(lab, broker, "renamed")
    lab.create("renamed", topic.source())
    lab.reach("renamed", "Running")
    lab.await_ids("renamed", 100)  # the lab has no ingress, which would refuse the rename
    with lab.lock:  # the messages are read before the controller looks
        lab["a"].query("ALTER TABLE renamed RENAME COLUMN text TO body")
        topic.send(100)
        errors = "SELECT exceptions.text FROM system.kafka_consumers"
        lab.until(lambda: any("lacks a column" in lab[r].query(errors) for r in "ab"), "an error")
    assert lab.reach("renamed", "Failed").reason == "NoColumn"
    lab["a"].query("ALTER TABLE renamed RENAME COLUMN body TO text")
    lab.start("renamed")
    assert lab.await_ids("renamed", topic.sent) >= topic.sent
    assert lab["a"].query("SELECT countIf(text = '') FROM renamed") == "0"
