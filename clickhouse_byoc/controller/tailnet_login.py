"""`python -m control.controller.tailnet_login`: runs before the Tailscale router. It writes the
key for the router, and discards the router's identity if the settings of its login have changed.

A router that has an identity ignores its key, tags and server. Logging in at each start is no
alternative, because an auth key expires.
"""

import argparse
import base64
import hashlib
import json
import os
import sys
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import parse_qs

import httpx2

from clickhouse_byoc.common.kubeconfig import open_http_of_pod

OAUTH_PREFIX = "tskey-client-"
LOGIN_KEY = "byoc-login"
"""The entry of the state's Secret that has the digest of the settings."""


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m control.controller.tailnet_login")
    parser.add_argument("--secret", required=True, help="the Secret with the router's state")
    parser.add_argument(
        "--key-file", type=Path, required=True, help="where the router reads its key"
    )
    parser.add_argument("--tags", default="")
    parser.add_argument("--server", default="")
    parser.add_argument("--flow-logs", action="store_true")
    asked = parser.parse_args()
    asked.key_file.touch(mode=0o600)
    asked.key_file.write_text(joining_key(os.environ["TS_AUTHKEY"]))
    with open_http_of_pod(os.environ) as http:
        try:
            sys.stderr.write(f"{follow_settings(http, asked, os.environ)}\n")
        except httpx2.HTTPError as error:
            sys.exit(f"The router's state cannot be checked, so it does not start: {error}")


def joining_key(key: str) -> str:
    """Adds the attributes that an OAuth client secret does not set itself.

    Tailscale makes its nodes ephemeral by default, but not preauthorized, so with device approval
    the router would wait. An auth key has both settings in the tailnet, and takes no attributes.
    """
    key = key.strip()
    if not key.startswith(OAUTH_PREFIX):
        return key
    secret, _, own = key.partition("?")
    added = [f"{name}=true" for name in ("ephemeral", "preauthorized") if name not in parse_qs(own)]
    return f"{secret}?{'&'.join(filter(None, [own, *added]))}"


def follow_settings(
    http: httpx2.Client, asked: argparse.Namespace, environment: Mapping[str, str]
) -> str:
    """Returns what it has done. An identity without a digest is kept, because its key may have
    expired. With flow logs it is not: Tailscale has stopped such a router for good."""
    path = f"/api/v1/namespaces/{environment['POD_NAMESPACE']}/secrets/{asked.secret}"
    held = http.get(path).raise_for_status().json().get("data") or {}
    wanted = login_digest(asked, joining_key(environment["TS_AUTHKEY"]))
    if held.get(LOGIN_KEY) == wanted:
        return "The settings of the login are unchanged."
    discarded = dict.fromkeys(held) if LOGIN_KEY in held or asked.flow_logs else {}
    http.patch(
        path,
        json={"data": {**discarded, LOGIN_KEY: wanted}},
        headers={"Content-Type": "application/merge-patch+json"},
    ).raise_for_status()
    return "The router logs in as a new node." if discarded else "Recorded the login's settings."


def login_digest(asked: argparse.Namespace, key: str) -> str:
    """A change of this function logs out every router."""
    settings = [sorted(set(asked.tags.split(","))), asked.server, asked.flow_logs, key.strip()]
    return base64.b64encode(hashlib.sha256(json.dumps(settings).encode()).digest()).decode()


if __name__ == "__main__":
    main()
