"""A pipe that cannot work is refused before it is stored."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from tests.ingestion.pipes import fake_registry
from tests.ingestion.pipes.broker import PASSWORD, SASL_TLS, USER, Broker
from tests.ingestion.pipes.files import Folder
from tests.ingestion.pipes.lab import Document, Lab
from tests.ingestion.pipes.refusals import refusal
from tests.ingestion.pipes.topics import Topic

LISTING = (
    b"<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>a.json</Key><Size>9</Size>"
    b"<LastModified>2026-01-05T10:00:00Z</LastModified><ETag>a</ETag></Contents></ListBucketResult>"
)
DENIED = b"<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>"


@pytest.mark.parametrize(
    ("destination", "words"),
    [
        ({"database": "defualt"}, "no database defualt"),
        ({"database": "system"}, "no database system"),
        ({"managedTable": False}, "default.tried does not exist"),
        ({"table": "tried_narrow"}, "has no column text"),
        ({"table": "tried_view"}, "is a view"),
        ({"columns": [{"name": "a", "type": "Texd"}]}, "Texd"),
        ({"tableDefinition": {"sortingKey": ["idd"]}}, "idd"),
        ({"tableDefinition": {"partitionBy": "toYYYYMM(text)"}}, "toYYYYMM"),
    ],
)
def test_a_destination_that_takes_no_rows(lab: Lab, destination: Document, words: str) -> None:
    lab["b"].query(
        "CREATE TABLE IF NOT EXISTS tried_narrow (id UInt64, text ALIAS 'a') ORDER BY id"
    )
    lab["b"].query("CREATE VIEW IF NOT EXISTS tried_view AS SELECT 1 AS id, 'a' AS text")
    source = Folder(lab=lab, name="tried").source(isContinuous=True)
    assert words in refusal(lab, source, destination=destination)


def test_a_view_must_not_feed_a_table_that_would_keep_rows_twice(lab: Lab) -> None:
    source = Folder(lab=lab, name="tried").source(isContinuous=True)
    lab["b"].query("CREATE TABLE tried_fed (id UInt64, text String) ORDER BY id")
    assert refusal(lab, source, destination={"table": "tried_fed"}) == ""
    lab["b"].query("CREATE MATERIALIZED VIEW tried_copy ENGINE = Memory AS SELECT * FROM tried_fed")
    assert "Memory does not deduplicate" in refusal(lab, source, destination={"table": "tried_fed"})


def test_keys_and_options_are_tried(lab: Lab) -> None:
    source = Folder(lab=lab, name="tried").source(isContinuous=True)
    table = {"sortingKey": ["id", "lower(text)"], "partitionBy": "id % 2"}
    table["ttl"] = "toDate(id) + INTERVAL 1 DAY DELETE WHERE text = ''"
    assert refusal(lab, source, destination={"tableDefinition": table}) == ""
    assert "input_format_no" in refusal(lab, source, formatOptions={"input_format_no": "1"})


def test_a_bucket_must_exist_and_a_single_load_needs_a_file(lab: Lab) -> None:
    folder = Folder(lab=lab, name="awaited")
    assert "No file matches" in refusal(lab, folder.source())
    assert refusal(lab, folder.source(), desired="Stopped") == ""
    assert refusal(lab, folder.source(isContinuous=True)) == ""
    url = folder.source()["bucket"]["url"].replace(lab.warehouse.deployment.data_bucket, "absent")
    assert "does not exist" in refusal(lab, folder.source(url=url, isContinuous=True))
    folder.put("1.json.gz", "neither gzip nor JSON")
    assert refusal(lab, folder.source()) == ""


@contextlib.contextmanager
def guarded_bucket(*, may_list: bool) -> Iterator[str]:
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            is_allowed = may_list and "list-type" in self.path
            body = LISTING if is_allowed else DENIED
            self.send_response(200 if is_allowed else 403)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}/guarded/*"
        finally:
            server.shutdown()


@pytest.mark.parametrize("may_list", [False, True])
def test_the_key_must_list_and_read(lab: Lab, may_list: bool) -> None:
    with guarded_bucket(may_list=may_list) as url:
        assert "Access Denied" in refusal(lab, Folder(lab=lab, name="guarded").source(url=url))


def test_brokers_must_accept_the_login_and_have_each_topic(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="tried", broker=broker, server=lab["c"])
    topic.send_rows("VALUES ('no JSON')")
    source = topic.source(
        brokers=[broker.address(SASL_TLS)],
        tls=True,
        authentication="PLAIN",
        caCertificate=broker.authority.certificate_pem,
    )
    assert refusal(lab, source, {"username": USER, "password": PASSWORD}) == ""
    wrong = {"username": USER, "password": "not-the-sesame"}
    assert "authentication" in refusal(lab, source, wrong).lower()
    assert "Unknown topic" in refusal(lab, topic.source(topics=["tried", "tired"]), {})
    assert "19099" in refusal(lab, topic.source(brokers=[broker.address(19099)]), {})


def test_a_schema_registry_must_accept_the_login(lab: Lab, broker: Broker) -> None:
    topic = Topic(name="tried_framed", broker=broker, server=lab["c"])
    topic.send_rows(f"SELECT {fake_registry.MESSAGE} FROM numbers(2)")
    with fake_registry.fake_registry() as url:
        registry = {"url": url, "authentication": "PLAIN"}
        source = topic.source(format="AvroConfluent", schemaRegistry=registry)
        assert "401" in refusal(lab, source, fake_registry.LOGIN | {"registry_password": "wrong"})
        assert refusal(lab, source, fake_registry.LOGIN) == ""
