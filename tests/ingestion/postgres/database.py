"""A genuine PostgreSQL server with TLS."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from clickhouse_byoc.local.pki import Authority
from clickhouse_byoc.warehouses.pipes.postgres.catalog import pg_literal
from tests.programs import program
from tests.waiting import wait_for

PORT, DATABASE = 15432, "postgres"
SESAME = "sesame-4711"
PASSWORD = f" {SESAME} ${{HOME}} $$ \\$ \\ ' \" # ; é😀"
"""With all that SQL, a properties file or Quarkus could take for syntax."""
CREDENTIALS = {"username": "loader", "password": PASSWORD}
SETTINGS = """
listen_addresses = '{host}'
port = {port}
unix_socket_directories = ''
wal_level = logical
fsync = off
shared_buffers = 32MB
timezone = 'Asia/Kolkata'
ssl = on
"""
RULES = "host all postgres 127.0.0.0/8 trust\nhostssl all all 127.0.0.0/8 scram-sha-256\n"


@dataclass(kw_only=True)
class Postgres:
    host: str
    folder: Path
    authority: Authority
    running: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        with (self.folder / "log").open("ab") as log:
            words = [*unprivileged(), program("postgres"), "-D", str(self.folder / "data")]
            self.running = subprocess.Popen(words, stdout=log, stderr=log)

        def answers() -> bool:
            assert self.running
            assert self.running.poll() is None, (self.folder / "log").read_text()
            return subprocess.run(self.client(), input=b"", capture_output=True).returncode == 0

        wait_for(answers, within_s=60, what="PostgreSQL answers")

    def stop(self, mode: signal.Signals = signal.SIGINT) -> None:
        """SIGINT is a fast shutdown, and SIGQUIT like a crash."""
        assert self.running
        os.kill(int((self.folder / "data" / "postmaster.pid").read_text().split()[0]), mode)
        self.running.wait(60)

    def client(self) -> list[str]:
        address = f"postgresql://postgres@{self.host}:{PORT}/{DATABASE}?client_encoding=UTF8"
        return [program("psql"), address, "-XAtq", "-F\t", "-Pnull=\\N", "-vON_ERROR_STOP=1"]

    def run(self, statements: str) -> str:
        done = subprocess.run(
            self.client(), input=statements, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()

    def slots(self) -> list[str]:
        return self.run("SELECT slot_name FROM pg_replication_slots").split()

    def source(self, *tables: str | dict[str, Any], **more: Any) -> dict[str, Any]:
        """`spec.source` of a pipe."""
        mappings = [
            {"sourceTable": each, "targetTable": each} if isinstance(each, str) else each
            for each in tables
        ]
        place = {"host": self.host, "port": PORT, "database": DATABASE}
        trust = {"caCertificate": self.authority.certificate_pem}
        return {"postgres": place | trust | {"tableMappings": mappings} | more}


def unprivileged() -> list[str]:
    """PostgreSQL refuses to run as root."""
    if os.geteuid():
        return []
    return [program("bwrap"), "--dev-bind", "/", "/", "--unshare-user", "--uid", "1000"]


@contextlib.contextmanager
def running_postgres(host: str, folder: Path) -> Iterator[Postgres]:
    """Its user `loader` may replicate and create publications, and is no superuser."""
    data, authority = folder / "data", Authority.create()
    options = ["-D", str(data), "-Upostgres", "-EUTF8", "--locale=C", "--no-sync"]
    subprocess.run([*unprivileged(), program("initdb"), *options], check=True, capture_output=True)
    with (data / "postgresql.conf").open("a") as file:
        file.write(SETTINGS.format(host=host, port=PORT))
    (data / "pg_hba.conf").write_text(RULES)
    pair = authority.issue_server("postgres", [host])
    for name, text in zip(("server.crt", "server.key"), pair, strict=True):
        (data / name).write_text(text)
        (data / name).chmod(0o600)
    made = Postgres(host=host, folder=folder, authority=authority)
    made.start()
    try:
        made.run(
            f"CREATE ROLE loader LOGIN REPLICATION PASSWORD {pg_literal(PASSWORD)};"
            f"GRANT CREATE ON DATABASE {DATABASE} TO loader; GRANT ALL ON SCHEMA public TO loader"
        )
        yield made
    finally:
        if made.running and made.running.poll() is None:
            made.stop(signal.SIGQUIT)
