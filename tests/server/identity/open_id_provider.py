"""A small OpenID provider on this machine. It signs in whoever its `claims` describe."""

import base64
import hashlib
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import TracebackType
from urllib.parse import parse_qs, urlencode, urlsplit

from joserfc import jwt
from joserfc.jwk import RSAKey

CLIENT_ID, CLIENT_SECRET = "console", "the secret of the client"


class OpenIdProvider:
    def __init__(self) -> None:
        self.claims: dict[str, object] = {}
        """Replace those of the next token. None leaves one out."""
        self.user_info: dict[str, object] = {}
        self.key = RSAKey.generate_key(2048, parameters={"kid": "1", "use": "sig"})
        self.signing_key = self.key
        self.requests: dict[str, dict[str, str]] = {}
        """What came to the authorization endpoint, by the code that was given for it."""
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Conversation)
        self.server.owner = self
        self.issuer = f"http://127.0.0.1:{self.server.server_address[1]}"

    def __enter__(self) -> "OpenIdProvider":
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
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
        answer = {"code": code, "state": request["state"]}
        return f"{request['redirect_uri']}?{urlencode(answer)}"

    def token(self, form: dict[str, str], authorization: str) -> dict[str, object] | None:
        expected = base64.b64encode(
            f"{CLIENT_ID}:{CLIENT_SECRET.replace(' ', '+')}".encode()
        ).decode()
        plain = base64.b64encode(f"{CLIENT_ID}:{CLIENT_SECRET}".encode()).decode()
        request = self.requests.pop(form.get("code", ""), None)
        challenge = base64.urlsafe_b64encode(
            hashlib.sha256(form.get("code_verifier", "").encode()).digest()
        )
        if (
            authorization not in (f"Basic {expected}", f"Basic {plain}")
            or request is None
            or request["code_challenge"] != challenge.decode().rstrip("=")
            or request["redirect_uri"] != form.get("redirect_uri")
        ):
            return None
        moment = int(time.time())
        claims = {
            "iss": self.issuer,
            "aud": CLIENT_ID,
            "sub": "grace-1",
            "email": "Grace@Example.com",
            "email_verified": True,
            "name": "Grace",
            "nonce": request["nonce"],
            "iat": moment,
            "exp": moment + 300,
        } | self.claims
        claims = {name: value for name, value in claims.items() if value is not None}
        header = {"alg": "RS256", "kid": "1"}
        return {
            "access_token": "access",
            "token_type": "Bearer",
            "id_token": jwt.encode(header, claims, self.signing_key),
        }


class Conversation(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        provider: OpenIdProvider = self.server.owner
        match urlsplit(self.path).path:
            case "/.well-known/openid-configuration":
                self.answer(
                    {
                        "issuer": provider.issuer,
                        "authorization_endpoint": f"{provider.issuer}/authorize",
                        "token_endpoint": f"{provider.issuer}/token",
                        "jwks_uri": f"{provider.issuer}/keys",
                        "userinfo_endpoint": f"{provider.issuer}/userinfo",
                    }
                )
            case "/keys":
                self.answer({"keys": [provider.key.as_dict(private=False)]})
            case "/userinfo":
                self.answer(provider.user_info)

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
