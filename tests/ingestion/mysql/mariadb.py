"""MariaDB in the place of a replica, because the embedded engine has no MySQL listener."""

from __future__ import annotations

import contextlib
import os
import ssl
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

import pymysql

from clickhouse_byoc.contract.ports import MYSQL_PORT
from clickhouse_byoc.local.debian import libraries_beside
from clickhouse_byoc.local.pki import Authority
from tests.programs import program
from tests.waiting import wait_for

PASSWORD = "open sesame"


@contextlib.contextmanager
def running_mariadb(
    folder: Path, address: str, name: str, users: Sequence[str], tls: Authority | None = None
) -> Iterator[None]:
    """`SELECT @@report_host` returns its name."""
    server = Path(program("mariadb"))
    usr, env = server.parent.parent, os.environ | libraries_beside(str(server))
    (folder / "data" / "mysql").mkdir(parents=True)
    words = [
        *(server, "--no-defaults", f"--basedir={usr}", f"--datadir={folder}/data"),
        *(["--user=root"] if os.geteuid() == 0 else []),
        *("--skip-innodb", "--default-storage-engine=Aria", "--max-allowed-packet=64M"),
    ]
    [tables] = usr.glob("share/m*/m*_system_tables.sql")  # mysql or mariadb, by version
    bootstrap = f"USE mysql;\n{tables.read_text()}"
    subprocess.run([*words, "--bootstrap"], input=bootstrap.encode(), env=env, check=True)
    grants = [f"GRANT ALL ON *.* TO `{user}` IDENTIFIED BY '{PASSWORD}';" for user in users]
    (folder / "init.sql").write_text("\n".join(["CREATE DATABASE shop;", *grants]))
    words += [f"--bind-address={address}", f"--port={MYSQL_PORT}", "--socket=own.sock"]
    words += [f"--init-file={folder}/init.sql", f"--report-host={name}", "--skip-name-resolve"]
    if tls is not None:
        (folder / "tls.pem").write_text("".join(tls.issue_server(name, [name])))
        words += [f"--ssl-cert={folder}/tls.pem", f"--ssl-key={folder}/tls.pem"]

    def accepts_logins() -> bool:
        assert process.poll() is None, (folder / "log").read_text()
        with contextlib.suppress(pymysql.OperationalError):
            connect_directly(address, users[0]).close()
            return True
        return False

    with (folder / "log").open("wb") as log:
        process = subprocess.Popen(words, env=env, stdout=log, stderr=log)
    try:
        wait_for(accepts_logins, within_s=30, what=f"MariaDB {name} accepts logins")
        yield
    finally:
        process.kill()
        process.wait()


def connect_directly(
    address: str, user: str, tls: ssl.SSLContext | None = None
) -> pymysql.Connection:
    return pymysql.connect(
        host=address, port=MYSQL_PORT, user=user, password=PASSWORD, ssl=tls, ssl_disabled=not tls
    )
