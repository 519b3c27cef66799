"""User delegation keys, and the signatures (SAS) that clients make with them."""

import base64
import hashlib
import hmac
import secrets
import uuid
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from xml.etree import ElementTree

from clickhouse_byoc.local.azure.storage.needs import RefusalError, Target

MAX_LIFETIME = timedelta(days=7)
TENANT = "00000000-0000-0000-0000-000000000000"
LETTERS = {"GET": "r", "HEAD": "r", "PUT": "w", "POST": "w", "DELETE": "d"}
VERSIONS = ("2020-12-06", "2025-07-05")
"""The signed text is the same from the first version up to, but excluding, the second."""
BEFORE_RESOURCE = ("sp", "st", "se")
OF_KEY = ("skoid", "sktid", "skt", "ske", "sks", "skv")
AFTER_KEY = ("saoid", "suoid", "scid", "sip", "spr", "sv", "sr", "snapshot", "ses")
OF_RESPONSE = ("rscc", "rscd", "rsce", "rscl", "rsct")
TAGS = ("SignedOid", "SignedTid", "SignedStart", "SignedExpiry", "SignedService", "SignedVersion")


@dataclass
class Delegations:
    """The object ID in a key stands for the token that asked for it."""

    tokens: dict[str, str] = field(default_factory=dict)
    secret: bytes = field(default_factory=lambda: secrets.token_bytes(32))

    def issue(self, account: str, token: str, version: str, body: bytes) -> str:
        asked = ElementTree.fromstring(body)  # noqa: S314 - from this machine
        start, end = asked.findtext("Start", ""), asked.findtext("Expiry", "")
        if datetime.fromisoformat(end) > datetime.now(UTC) + MAX_LIFETIME:
            raise RefusalError(400, "InvalidXmlNodeValue", "Expiry is more than 7 days away.")
        owner = str(uuid.UUID(bytes=hashlib.sha256(token.encode()).digest()[:16]))
        self.tokens[owner] = token
        values = (owner, TENANT, start, end, "b", version)
        key = base64.b64encode(self.key(account, values)).decode()
        fields = zip((*TAGS, "Value"), (*values, key), strict=True)
        content = "".join(f"<{tag}>{value}</{tag}>" for tag, value in fields)
        return f"<UserDelegationKey>{content}</UserDelegationKey>"

    def key(self, account: str, values: tuple[str, ...]) -> bytes:
        return hmac.digest(self.secret, "\n".join((account, *values)).encode(), "sha256")

    def token_of(self, method: str, target: Target, query: Mapping[str, str]) -> str:
        """Returns the token whose roles decide access, if the signature allows the request."""

        def lines(*names: str) -> tuple[str, ...]:
            return tuple(query.get(name, "") for name in names)

        resource = signed_resource(target, query)
        text = (*lines(*BEFORE_RESOURCE), resource, *lines(*OF_KEY, *AFTER_KEY, *OF_RESPONSE))
        key = self.key(target.account, lines(*OF_KEY))
        signature = base64.b64encode(hmac.digest(key, "\n".join(text).encode(), "sha256")).decode()
        is_known = (
            query.get("sr") in ("c", "d") and VERSIONS[0] <= query.get("sv", "") < VERSIONS[1]
        )
        if not is_known or signature != query.get("sig"):
            raise RefusalError(403, "AuthenticationFailed", "Signature did not match.")
        now = f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%SZ}"
        if not max(lines("st", "skt")) <= now < min(lines("se", "ske")):
            message = "Signature not valid in the specified time frame."
            raise RefusalError(403, "AuthenticationFailed", message)
        part = query.get("comp")
        letter = "l" if part == "list" else LETTERS[method]
        if letter not in query["sp"] or not (target.name or part in ("list", "batch")):
            message = "This request is not authorized to perform this operation."
            raise RefusalError(403, "AuthorizationPermissionMismatch", message)
        return self.tokens[query["skoid"]]


def signed_resource(target: Target, query: Mapping[str, str]) -> str:
    """For a folder, Azure takes the first `sdd` segments of the blob's name or of the listed
    prefix. A batch has neither, and nothing says that Azure would accept it."""
    container = f"/blob/{target.account}/{target.holder}"
    if query.get("sr") != "d":
        return container
    path, depth = target.name or query.get("prefix", ""), query.get("sdd", "")
    if not (path and depth.isdigit()) or len(path.split("/")) < int(depth):
        raise RefusalError(403, "AuthenticationFailed", "Signed Directory Depth Invalid")
    return "/".join((container, *path.split("/")[: int(depth)]))
