"""Code snippets that connect to a service. Passwords are read from the environment."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

Endpoint = Mapping[str, Any]


def examples(endpoints: Sequence[Endpoint]) -> list[tuple[str, str]]:
    """A name and the code, for the protocols that the service offers."""
    by_protocol = {each["protocol"]: each for each in endpoints}
    found: list[tuple[str, str]] = []
    if native := by_protocol.get("nativesecure"):
        found.append(("clickhouse-client", client(native)))
    if https := by_protocol.get("https"):
        found += [("curl", curl(https)), ("Python", python(https)), ("Go", go(https)),
                  ("Java", java(https)), ("Node.js", node(https))]  # fmt: skip
    if mysql := by_protocol.get("mysql"):
        found.append(("mysql", mysql_client(mysql)))
    return found


def client(at: Endpoint) -> str:
    return (
        f"clickhouse-client --host {at['host']} --port {at['port']} --secure"
        f" --user {user(at)} --password"
    )


def mysql_client(at: Endpoint) -> str:
    return (
        f"mysql --host {at['host']} --port {at['port']} --user {user(at)} --password \\\n"
        "  --ssl-mode VERIFY_IDENTITY --ssl-ca /etc/ssl/certs/ca-certificates.crt"
    )


def curl(at: Endpoint) -> str:
    return (
        f"curl --user {user(at)}:$CLICKHOUSE_PASSWORD \\\n"
        f"  --data-binary 'SELECT version()' https://{at['host']}:{at['port']}"
    )


def python(at: Endpoint) -> str:
    return f"""import os
import clickhouse_connect

client = clickhouse_connect.get_client(
    host="{at["host"]}", port={at["port"]}, secure=True,
    username="{user(at)}", password=os.environ["CLICKHOUSE_PASSWORD"],
)
print(client.query("SELECT version()").result_rows)"""


def go(at: Endpoint) -> str:
    return f"""conn, err := clickhouse.Open(&clickhouse.Options{{
    Protocol: clickhouse.HTTP,
    Addr:     []string{{"{at["host"]}:{at["port"]}"}},
    TLS:      &tls.Config{{}},
    Auth:     clickhouse.Auth{{Username: "{user(at)}", Password: os.Getenv("CLICKHOUSE_PASSWORD")}},
}})"""


def java(at: Endpoint) -> str:
    return f"""Client client = new Client.Builder()
    .addEndpoint("https://{at["host"]}:{at["port"]}")
    .setUsername("{user(at)}")
    .setPassword(System.getenv("CLICKHOUSE_PASSWORD"))
    .build();"""


def node(at: Endpoint) -> str:
    return f"""import {{ createClient }} from '@clickhouse/client'

const client = createClient({{
  url: 'https://{at["host"]}:{at["port"]}',
  username: '{user(at)}',
  password: process.env.CLICKHOUSE_PASSWORD,
}})"""


def user(at: Endpoint) -> str:
    return str(at.get("username") or "default")
