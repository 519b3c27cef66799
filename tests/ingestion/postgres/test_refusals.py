"""What is refused before a pipe exists, on a genuine PostgreSQL."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

import pytest

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.local.pki import Authority
from clickhouse_byoc.operations.pipes.postgres import check_database
from tests.ingestion.pipes.lab import Lab
from tests.ingestion.postgres.database import CREDENTIALS, SESAME, Postgres, running_postgres

FULL = "ALTER TABLE t REPLICA IDENTITY FULL;"
GOOD = f"CREATE TABLE t (id int PRIMARY KEY, note text); {FULL}"
PUBLICATION = {"settings": {"publicationName": "p"}}


@pytest.fixture(scope="module")
def own_server(network, tmp_path_factory) -> Iterator[Postgres]:
    with running_postgres(f"{network}.202", tmp_path_factory.mktemp("refusing")) as made:
        yield made


@pytest.fixture
def postgres(own_server: Postgres) -> Postgres:
    own_server.run("DROP PUBLICATION IF EXISTS p; DROP TABLE IF EXISTS t CASCADE")
    return own_server


def check(lab: Lab, source: Any, credentials: Mapping[str, str] = CREDENTIALS) -> list[str]:
    with lab.replica(credentials) as replica:
        spec = {"service": "main", "source": source}
        return check_database(replica, pipe_from({"metadata": {"name": "new"}, "spec": spec}))


def refusal(lab: Lab, source: Any, credentials: Mapping[str, str] = CREDENTIALS) -> str:
    with pytest.raises(InvalidRequestError) as caught:
        check(lab, source, credentials)
    assert SESAME not in str(caught.value)
    assert "_byoc_pipe_new" not in lab["a"].query("SELECT name FROM system.named_collections")
    return caught.value.problem


CASES: dict[str, tuple[str, dict[str, Any], dict[str, Any], str]] = {
    "no table": ("", {}, {}, '"public"."t" does not exist'),
    "no key": (f"CREATE TABLE t (id int); {FULL}", {}, {}, "needs a primary key"),
    "deferrable": (GOOD.replace("KEY", "KEY DEFERRABLE"), {}, {}, "needs a primary key"),
    "unlogged": (GOOD.replace("CREATE", "CREATE UNLOGGED"), {}, {}, "cannot be replicated: it"),
    "children": (f"{GOOD} CREATE TABLE u () INHERITS (t)", {}, {}, "has child tables"),
    "type": (GOOD.replace("text", "point"), {}, {}, "note .* has the type point"),
    "matrix": (GOOD.replace("text", "int[][]"), {}, {}, "note .* has the type integer"),
    "generated": (
        GOOD.replace("text", "int GENERATED ALWAYS AS (1) STORED"),
        {},
        {},
        "refuses updates of .* note",
    ),
    "reserved": (GOOD.replace("note", "_peerdb_version"), {}, {}, "has a reserved name"),
    "misspelt": (GOOD, {"excludedColumns": ["nose"]}, {}, "has no column nose"),
    "excluded key": (GOOD, {"excludedColumns": ["id"]}, {}, "id .* is part of the key"),
    "nullable key": (GOOD, {"sortingKeys": ["note"]}, {}, "note .* can hold NULL"),
    "row filter": (
        f"{GOOD} CREATE PUBLICATION p FOR TABLE t WHERE (id > 1)",
        {},
        PUBLICATION,
        "Publication p lacks",
    ),
    "no deletes": (
        f"{GOOD} CREATE PUBLICATION p FOR TABLE t WITH (publish = 'insert')",
        {},
        PUBLICATION,
        "leaves out changes",
    ),
}


@pytest.mark.parametrize(("schema", "table", "more", "expected"), CASES.values(), ids=CASES)
def test_a_table_that_would_differ_is_refused(lab, postgres, schema, table, more, expected):
    postgres.run(f"SET ROLE loader; {schema}")
    source = postgres.source({"sourceTable": "t", "targetTable": "t"} | table, **more)
    assert re.search(expected, refusal(lab, source))


def test_the_statements_in_a_refusal_make_the_source_acceptable(lab, postgres):
    postgres.run("""
        CREATE ROLE "New" LOGIN PASSWORD 'sesame-4711';
        CREATE TABLE t (id int PRIMARY KEY) PARTITION BY HASH (id);
        CREATE TABLE t0 PARTITION OF t FOR VALUES WITH (MODULUS 1, REMAINDER 0);
        ALTER TABLE t ENABLE ROW LEVEL SECURITY;
    """)
    login = {"username": "New", "password": SESAME}
    assert "cannot create a publication" in refusal(lab, postgres.source("t"), login)
    source = postgres.source("t", **PUBLICATION)
    fixes = re.findall(r"Run: (.*?;)(?: \(on RDS.*)?$", refusal(lab, source, login), re.MULTILINE)
    assert len(fixes) == 5
    postgres.run("".join(fixes))
    assert "ReplicatedReplacingMergeTree" in check(lab, source, login)[0]


def test_settings_of_the_server_are_checked(lab, postgres):
    settings = {
        "wal_level": "replica",
        "max_slot_wal_keep_size": "64",
        "max_replication_slots": "0",
    }
    postgres.run("".join(f"ALTER SYSTEM SET {n} = {value};" for n, value in settings.items()))
    try:
        postgres.stop()
        postgres.start()
        problem = refusal(lab, postgres.source("t"))
    finally:
        postgres.run("ALTER SYSTEM RESET ALL")
        postgres.stop()
        postgres.start()
    assert [name for name in settings if name not in problem] == []


def test_a_table_of_somebody_else_is_not_filled(lab, postgres):
    postgres.run(f"SET ROLE loader; {GOOD}")
    lab["a"].query("CREATE TABLE t (id Int32) ORDER BY id")
    try:
        assert "this pipe has not created it" in refusal(lab, postgres.source("t"))
    finally:
        lab["a"].query("DROP TABLE t SYNC")


def test_the_password_and_the_certificate_are_checked(lab, postgres):
    postgres.run(f"SET ROLE loader; {GOOD}")
    wrong = CREDENTIALS | {"password": f"{SESAME}-wrong"}
    assert "password authentication failed" in refusal(lab, postgres.source("t"), wrong)
    stranger = postgres.source("t", caCertificate=Authority.create().certificate_pem)
    assert "SSL error" in refusal(lab, stranger)
    stranger["postgres"]["skipCertVerification"] = True
    assert check(lab, stranger)
