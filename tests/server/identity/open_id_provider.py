"""A small OpenID provider on this machine. It behaves as its `product`, and signs in whoever its
`claims` describe."""

import base64
import hashlib
import json
import threading
import time
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import TracebackType
from urllib.parse import parse_qs, unquote_plus, urlencode, urlsplit

from joserfc import jwt
from joserfc.jwk import RSAKey

from tests.server.identity.provider_products import CLIENT_ID, STANDARD

CLIENT_SECRET, ACCESS_TOKEN = "the secret of the client", "access"
GRACE = {"sub": "grace-1", "email": "Grace@Example.com", "email_verified": True, "name": "Grace"}


@cache
def key_for(use: str) -> RSAKey:
    parameters = {"kid": "1"} if use == "sig" else {"kid": "2", "alg": "RSA-OAEP"}
    return RSAKey.generate_key(2048, parameters=parameters | {"use": use})


def without_none(claims: dict[str, object]) -> dict[str, object]:
    return {name: value for name, value in claims.items() if value is not None}


class OpenIdProvider:
    def __init__(self) -> None:
        self.product = STANDARD
        self.claims: dict[str, object] = {}
        """Replace those of the next token. None leaves one out."""
        self.user_info: dict[str, object] = {}
        """The same for the answer of userinfo."""
        self.key = key_for("sig")
        self.key_issuer: str | None = None
        self.signing_key = self.key
        self.requests: dict[str, dict[str, str]] = {}
        """What came to the authorization endpoint, by the code that was given for it."""
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Conversation)
        self.server.owner = self
        self.origin = f"http://127.0.0.1:{self.server.server_address[1]}"

    @property
    def issuer(self) -> str:
        return self.origin + self.product.path

    @property
    def published_issuer(self) -> str:
        return self.origin + (self.product.published_path or self.product.path)

    def keys(self) -> list[dict[str, object]]:
        key = self.key.as_dict(private=False)
        if self.product.has_issuer_in_keys:
            key["issuer"] = self.key_issuer or self.published_issuer
        others = [key_for("enc").as_dict(private=False)] if self.product.has_encryption_key else []
        return [*others, key]

    def __enter__(self) -> OpenIdProvider:
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, _: TracebackType | None
    ) -> None:
        self.server.shutdown()
        self.server.server_close()

    def authorize(self, request: dict[str, str]) -> str:
        """The person agrees at once. Returns where the browser goes."""
        assert request["client_id"] == CLIENT_ID and request["response_type"] == "code"
        assert request["code_challenge_method"] == "S256" and request["nonce"]
        code = f"code-{len(self.requests)}"
        self.requests[code] = request
        answer = {"code": code, "state": request["state"], **self.product.callback}
        return f"{request['redirect_uri']}?{urlencode(answer)}"

    def token(self, form: dict[str, str], authorization: str) -> dict[str, object] | None:
        """Decodes the client's credentials as RFC 6749, section 2.3.1 says."""
        login = base64.b64decode(authorization.removeprefix("Basic ")).decode().split(":")
        request = self.requests.pop(form.get("code", ""), None)
        challenge = base64.urlsafe_b64encode(
            hashlib.sha256(form.get("code_verifier", "").encode()).digest()
        )
        if (
            list(map(unquote_plus, login)) != [CLIENT_ID, CLIENT_SECRET]
            or request is None
            or request["code_challenge"] != challenge.decode().rstrip("=")
            or request["redirect_uri"] != form.get("redirect_uri")
        ):
            return None
        moment = int(time.time())
        own = {**self.product.token, **self.claims}
        half_hash = hashlib.sha256(ACCESS_TOKEN.encode()).digest()[:16]
        at_hash = base64.urlsafe_b64encode(half_hash).decode().rstrip("=")
        standard = {
            "iss": self.published_issuer.replace("{tenantid}", str(own.get("tid"))),
            "aud": CLIENT_ID,
            "nonce": request["nonce"],
            "iat": moment,
            "exp": moment + 300,
            "at_hash": at_hash if self.product.has_at_hash else None,
        }
        claims = without_none(standard | GRACE | own)
        header = {"alg": "RS256", "kid": "1"}
        return {
            "access_token": ACCESS_TOKEN,
            "token_type": "Bearer",
            "id_token": jwt.encode(header, claims, self.signing_key),
        }


class Conversation(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        provider: OpenIdProvider = self.server.owner
        match urlsplit(self.path).path.removeprefix(provider.product.path):
            case "/.well-known/openid-configuration":
                self.answer(
                    {
                        "issuer": provider.published_issuer,
                        "authorization_endpoint": f"{provider.issuer}/authorize",
                        "token_endpoint": f"{provider.issuer}/token",
                        "jwks_uri": f"{provider.issuer}/keys",
                        "userinfo_endpoint": f"{provider.issuer}/userinfo",
                    }
                )
            case "/keys":
                self.answer({"keys": provider.keys()})
            case "/userinfo" if self.headers.get("Authorization") == f"Bearer {ACCESS_TOKEN}":
                claims = {**GRACE, **provider.product.user_info, **provider.user_info}
                self.answer(without_none(claims))
            case _:
                self.answer({"error": "invalid_request"}, 400)

    def do_POST(self) -> None:
        length = int(self.headers["Content-Length"])
        form = {name: value for name, [value] in parse_qs(self.rfile.read(length).decode()).items()}
        token = self.server.owner.token(form, self.headers.get("Authorization", ""))
        self.answer(token or {"error": "invalid_grant"}, 200 if token else 400)

    def answer(self, body: dict[str, object], status: int = 200) -> None:
        text = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_: object) -> None:
        pass
