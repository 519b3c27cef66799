"""Chooses the access token that is sent with a request."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Callable
from datetime import datetime
from pathlib import Path
from typing import Any

from urllib3 import PoolManager

from clickhouse_byoc.local.plugins.gcp.config import GcpConfig
from clickhouse_byoc.local.plugins.provider import PluginError

RENEW_BEFORE_S = 300
IMPERSONATED_FOR = "3600s"


class Tokens:
    """Fetches a token on first use and again before it expires."""

    def __init__(self, config: GcpConfig, impersonate: Callable[[str, Any], Any]) -> None:
        self.config = config
        self.impersonate = impersonate
        self.lock = threading.Lock()
        self.source: Any = None
        self.held = ("", 0.0)

    def token(self) -> str:
        """Returns the token of the impersonated account, if one is set."""
        if not self.config.impersonated:
            return self.own()
        with self.lock:
            if self.held[1] < time.time() + RENEW_BEFORE_S:
                delegates = [f"projects/-/serviceAccounts/{name}" for name in self.config.delegates]
                answer = self.impersonate(
                    f"projects/-/serviceAccounts/{self.config.impersonated}:generateAccessToken",
                    {
                        "delegates": delegates,
                        "lifetime": IMPERSONATED_FOR,
                        "scope": list(self.config.scopes),
                    },
                )
                expires = datetime.fromisoformat(answer["expireTime"]).timestamp()
                self.held = answer["accessToken"], expires
            return self.held[0]

    def own(self) -> str:
        if self.config.access_token:
            return self.config.access_token
        from google.auth.exceptions import GoogleAuthError
        from google.auth.transport import urllib3

        transport: Any = urllib3
        with self.lock:
            try:
                self.source = self.source or self.found()
                if not self.source.valid:
                    self.source.refresh(transport.Request(PoolManager()))
            except GoogleAuthError as error:
                raise PluginError(f"no Google Cloud credentials: {error}") from error
            return str(self.source.token)

    def found(self) -> Any:
        import google.auth

        library: Any = google.auth
        scopes = list(self.config.scopes)
        if not self.config.credentials:
            return library.default(scopes=scopes)[0]
        text = self.config.credentials
        if not text.lstrip().startswith("{"):
            text = Path(text).expanduser().read_text()
        return library.load_credentials_from_dict(json.loads(text), scopes=scopes)[0]
