"""A fake of Vault's transit engine, as the secrets provider of test stacks.

With a passphrase, each call of the Pulumi CLI spends most of a second on deriving the key. The CLI
still encrypts secrets itself; only its data key goes through the fake, which does not protect it.
"""

from __future__ import annotations

import json
import threading
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

SECRETS_PROVIDER = "hashivault://fake"
PREFIX = "vault:v1:"


class FakeVault(BaseHTTPRequestHandler):
    def do_PUT(self) -> None:
        given = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path.startswith("/v1/transit/encrypt/"):
            data = {"ciphertext": PREFIX + given["plaintext"]}
        else:
            data = {"plaintext": given["ciphertext"].removeprefix(PREFIX)}
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"data": data}).encode())

    def log_message(self, *_: object) -> None:
        pass


@cache
def fake_vault_url() -> str:
    """It serves as long as this process lives."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), FakeVault)
    threading.Thread(target=server.serve_forever, args=(None,), daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}"
