"""`byoc sql primary "SELECT 1"` against a Python script that knows the address already."""

from __future__ import annotations

import argparse
import json
import os
import sys
from urllib.parse import urlsplit

from benchmarks.measure import command, in_turn
from benchmarks.stack_env import ROOT, local_env
from clickhouse_byoc.cli.connection import connect
from clickhouse_byoc.cli.sql.password import password
from clickhouse_byoc.contract.serving_state import serving_state
from clickhouse_byoc.operations import cluster as kinds
from clickhouse_byoc.operations.sql.target import find_target

GOAL_S = 0.5
SERVICE, NAMESPACE = "primary", "clickhouse"
BARE = """
import http.client, json, os
to = json.loads(os.environ["TO"])
connection = http.client.HTTPConnection(to["host"], to["port"])
headers = {"X-ClickHouse-User": to["user"], "X-ClickHouse-Key": to["key"]}
connection.request("POST", "/", "SELECT 1", headers)
assert connection.getresponse().read() == b"1\\n"
"""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=15)
    runs = parser.parse_args().runs
    env = local_env()
    byoc = [str(ROOT / ".venv/bin/byoc"), "sql", SERVICE, "SELECT 1", "--stack", "local"]
    subject = command(byoc, folder=ROOT, env=env)
    bare = command([sys.executable, "-c", BARE], folder=ROOT, env=env | {"TO": target(env)})
    timings = in_turn({"byoc sql": subject, "a script with the address": bare}, runs=runs)
    print(*timings, f"goal: at most {GOAL_S} s", sep="\n")


def target(env: dict[str, str]) -> str:
    """Returns, as JSON, the address and credentials that the command itself would use."""
    os.environ.update(env)
    cluster = connect("local")
    view = serving_state(cluster.get(kinds.SERVICE, SERVICE, NAMESPACE))
    found = find_target(
        cluster, view, "default", lambda: password(cluster, view, "default"), stay=False
    )
    url = urlsplit(found.base)
    to = {"host": url.hostname, "port": url.port, "user": found.user, "key": found.password}
    return json.dumps(to)


if __name__ == "__main__":
    main()
