"""The output of a kubectl credential plugin."""

from __future__ import annotations

import json
import os
from datetime import datetime, timedelta
from typing import Any

TOKEN_LIFETIME = timedelta(minutes=14)
API_VERSION = "client.authentication.k8s.io/v1"


def credential(
    token: str | dict[str, str],
    now: datetime,
    api_version: str,
    lifetime: timedelta = TOKEN_LIFETIME,
) -> dict[str, Any]:
    expires = (now + lifetime).strftime("%Y-%m-%dT%H:%M:%SZ")
    return {
        "apiVersion": api_version,
        "kind": "ExecCredential",
        "spec": {},
        "status": {"expirationTimestamp": expires, "token": token}
        if isinstance(token, str)
        else token,
    }


def requested_version() -> str:
    """The API version that kubectl requests through the environment."""
    try:
        asked = json.loads(os.environ.get("KUBERNETES_EXEC_INFO", "{}"))
    except ValueError:
        return API_VERSION
    return str(asked.get("apiVersion") or API_VERSION)
