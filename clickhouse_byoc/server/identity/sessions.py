"""Sessions of people in the console. A cookie holds the token, the database its hash.

Their lifetime is the setting `session_lifetime`.
"""

from __future__ import annotations

from datetime import timedelta
from uuid import UUID

from sqlalchemy import delete
from sqlalchemy.orm import Session

from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.sign_in import BrowserSession
from clickhouse_byoc.server.identity.secrets import digest, new_token

SESSION_COOKIE = "byoc_session"


def session_cookie(*, is_https: bool) -> str:
    """With the prefix __Host-, browsers accept the cookie only from this exact host."""
    return f"__Host-{SESSION_COOKIE}" if is_https else SESSION_COOKIE


def begin_session(session: Session, person_id: UUID, lifetime: timedelta) -> str:
    """Returns the token."""
    moment = now()
    session.execute(delete(BrowserSession).where(BrowserSession.expire_at <= moment))
    token = new_token()
    session.add(
        BrowserSession(
            token_hash=digest(token),
            person_id=person_id,
            created_at=moment,
            expire_at=moment + lifetime,
        )
    )
    return token


def end_session(session: Session, token: str) -> None:
    session.execute(delete(BrowserSession).where(BrowserSession.token_hash == digest(token)))


def end_sessions(session: Session, person_id: UUID) -> None:
    session.execute(delete(BrowserSession).where(BrowserSession.person_id == person_id))


def form_token(token: str) -> str:
    """Proves that a request comes from a page of the console: other sites cannot read it."""
    return digest(f"form:{token}")
