"""Cloud KMS, Pub/Sub and IAM credentials as far as the programs in the cluster use them."""

from __future__ import annotations

import base64
import json
import secrets
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from google_crc32c import value as crc32c

Body = dict[str, Any]


class RefusedError(Exception):
    pass


@dataclass
class GoogleApis:
    member_of: Callable[[str], str | None]
    new_token: Callable[[str, float], str]
    decrypters: set[str] = field(default_factory=set)
    """Members that may decrypt."""
    topics: dict[str, list[str]] = field(default_factory=dict)
    keys: dict[str, bytes] = field(default_factory=dict)
    disabled: set[str] = field(default_factory=set)
    url: str = ""

    def new_key(self) -> str:
        name = f"projects/acme/locations/eu/keyRings/r/cryptoKeys/k{len(self.keys)}"
        self.keys[name] = AESGCM.generate_key(256)
        return name

    def answer(self, member: str, path: str, body: Body) -> Body:
        name, _, verb = path.removeprefix("/v1/").rpartition(":")
        match verb:
            case "generateAccessToken":
                account = name.rpartition("/")[2]
                token = self.new_token(f"serviceAccount:{account}", 0)
                return {"accessToken": token, "expireTime": "2099-01-01T00:00:00Z"}
            case "publish":
                if name not in self.topics:
                    raise RefusedError(404, f"Resource not found (resource={name})")
                self.topics[name] += [decoded(each["data"]).decode() for each in body["messages"]]
                return {"messageIds": ["1"]}
            case "encrypt" | "decrypt":
                return getattr(self, verb)(member, name, body)
        name = path.removeprefix("/v1/")
        if name not in self.keys:
            raise RefusedError(404, f"CryptoKey {name} not found.")
        return {"name": name, "primary": {"state": self.state(name)}}

    def state(self, name: str) -> str:
        return "DISABLED" if name in self.disabled else "ENABLED"

    def cipher(self, name: str) -> AESGCM:
        if name in self.disabled:
            raise RefusedError(400, f"{name}/cryptoKeyVersions/1 is not enabled")
        return AESGCM(self.keys[name])

    def encrypt(self, member: str, name: str, body: Body) -> Body:
        plain, nonce = decoded(body["plaintext"]), secrets.token_bytes(12)
        made = nonce + self.cipher(name).encrypt(nonce, plain, context_of(body))
        return {
            "ciphertext": encoded(made),
            "ciphertextCrc32c": str(crc32c(made)),
            "verifiedPlaintextCrc32c": body["plaintextCrc32c"] == str(crc32c(plain)),
        }

    def decrypt(self, member: str, name: str, body: Body) -> Body:
        if member not in self.decrypters:
            raise RefusedError(403, "Permission 'cloudkms.cryptoKeyVersions.useToDecrypt' denied")
        given = decoded(body["ciphertext"])
        try:
            plain = self.cipher(name).decrypt(given[:12], given[12:], context_of(body))
        except InvalidTag:
            raise RefusedError(400, "Decryption failed: the ciphertext is invalid.") from None
        return {"plaintext": encoded(plain), "plaintextCrc32c": str(crc32c(plain))}


def context_of(body: Body) -> bytes:
    return decoded(body["additionalAuthenticatedData"])


def decoded(text: str) -> bytes:
    return base64.b64decode(text)


def encoded(content: bytes) -> str:
    return base64.b64encode(content).decode()


@contextmanager
def serving(apis: GoogleApis) -> Iterator[None]:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            content = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            token = self.headers.get("Authorization", "").removeprefix("Bearer ")
            member = apis.member_of(token)
            try:
                if member is None:
                    raise RefusedError(401, "Request had invalid authentication credentials.")
                status, found = 200, apis.answer(member, self.path, json.loads(content or b"{}"))
            except RefusedError as refusal:
                status, message = refusal.args
                found = {"error": {"code": status, "message": message}}
            text = json.dumps(found).encode()
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text)

        do_GET = do_POST  # noqa: N815

        def log_message(self, format: str, *args: object) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
    apis.url = f"http://127.0.0.1:{server.server_port}"
    try:
        yield
    finally:
        server.shutdown()
        server.server_close()
