"""What the router for MySQL clients costs, against a direct connection to the same MariaDB, with
TLS in both cases."""

from __future__ import annotations

import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path

import pymysql

from benchmarks.measure import in_turn
from tests.ingestion.mysql.mariadb import PASSWORD, connect_directly, running_mariadb
from tests.ingress.mysql_client import ANY_NAME, ask, log_in
from tests.ingress.proxy import AUTHORITY, DOMAIN, running_proxy, service

SERVER, USER = "127.250.0.5", "mysql4main"
RUNS = 7
Connect = Callable[[], pymysql.Connection]


def logins(connect: Connect, times: int) -> None:
    for _ in range(times):
        connect().close()


def queries(statement: str, connect: Connect, times: int) -> None:
    with connect() as client:
        for _ in range(times):
            ask(client, statement)


WORK = {
    "a login": (logins, 50),
    "a small query": (partial(queries, "SELECT 1"), 2000),
    "a result of 8 MiB": (partial(queries, f"SELECT repeat('x', {8 << 20})"), 4),
}


def main() -> None:
    with (
        tempfile.TemporaryDirectory() as folder,
        running_mariadb(Path(folder, "server"), SERVER, "main", [USER], tls=AUTHORITY),
        running_proxy(Path(folder), mysql=True) as proxy,
    ):
        proxy.renew(f"*.{DOMAIN}")
        proxy.give(service("main", mysql=True), addresses={"lake-main": SERVER})
        ways: dict[str, Connect] = {
            "direct": partial(connect_directly, SERVER, USER, ANY_NAME),
            "routed": partial(log_in, proxy, None, USER, PASSWORD),
        }
        for what, (work, times) in WORK.items():
            runs = {way: partial(work, connect, times) for way, connect in ways.items()}
            direct, routed = in_turn(runs, runs=RUNS)
            direct_us, routed_us = (each.median_s / times * 1e6 for each in (direct, routed))
            print(f"{what}, {times} times:\n{direct}\n{routed}")
            print(f"{routed_us:.0f} us and {direct_us:.0f} us each: {routed_us / direct_us:.2f}")


if __name__ == "__main__":
    main()
