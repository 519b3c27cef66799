"""Access tokens of the local Google Cloud, which say whose they are.

Any other text counts as a token of the project's owner, so that a program runs with
`GOOGLE_OAUTH_ACCESS_TOKEN=local`.
"""

from __future__ import annotations

import base64
import json
from collections.abc import Mapping, Sequence
from typing import Any

from clickhouse_byoc.local.gcp.errors import ApiError

OWNER = "user:owner@example.com"
PREFIX = "ya29.local."
EMAIL_SCOPE = "https://www.googleapis.com/auth/userinfo.email"


def new_token(member: str, expires_at: float, scopes: Sequence[str] | None = None) -> str:
    """Returns a token for a member as IAM writes it, such as
    serviceAccount:a@p.iam.gserviceaccount.com. Without `scopes`, the token has those of a login
    with gcloud."""
    anonymous = {} if scopes is None or EMAIL_SCOPE in scopes else {"shows_email": False}
    text = json.dumps({"member": member, "expires_at": expires_at, **anonymous})
    return PREFIX + base64.urlsafe_b64encode(text.encode()).decode().rstrip("=")


def member_of(token: str, now: float) -> str | None:
    """Returns the member that owns the token, or None if it is malformed or has expired."""
    if not token.startswith(PREFIX):
        return OWNER
    try:
        claims = claims_of(token)
        member, expires_at = str(claims["member"]), float(claims["expires_at"])
    except ValueError, KeyError, TypeError:
        return None
    return member if now < expires_at else None


def shows_email(token: str) -> bool:
    """Whether those who get this valid token learn the address of its account."""
    return bool(claims_of(token).get("shows_email", True))


def claims_of(token: str) -> Any:
    text = token.removeprefix(PREFIX)
    return json.loads(base64.urlsafe_b64decode(text + "=" * (-len(text) % 4)))


def caller_of(headers: Mapping[str, str], now: float) -> str:
    scheme, _, token = headers.get("Authorization", "").partition(" ")
    if scheme != "Bearer" or not token:
        raise ApiError(401, "Request is missing required authentication credential.")
    member = member_of(token, now)
    if member is None:
        raise ApiError(401, "Request had invalid authentication credentials.")
    return member
