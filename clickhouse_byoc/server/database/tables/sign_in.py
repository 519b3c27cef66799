"""Sessions of people, and what is remembered while they sign in."""

from __future__ import annotations

import uuid
from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from clickhouse_byoc.server.database.tables.base import Table, now


class BrowserSession(Table):
    """A person signed in to the console. The cookie holds the token."""

    __tablename__ = "browser_sessions"

    token_hash: Mapped[str] = mapped_column(primary_key=True)
    person_id: Mapped[uuid.UUID] = mapped_column(
        ForeignKey("people.id", ondelete="CASCADE"), index=True
    )
    created_at: Mapped[datetime] = mapped_column(default=now)
    expire_at: Mapped[datetime]


class OpenIdAttempt(Table):
    """A person sent to the OpenID provider who has not come back yet."""

    __tablename__ = "open_id_attempts"

    state_hash: Mapped[str] = mapped_column(primary_key=True)
    nonce: Mapped[str]
    code_verifier: Mapped[str]
    return_to: Mapped[str]
    """A path of the console."""
    invitation_hash: Mapped[str | None]
    """Hash of the token of the invitation that the person accepts."""
    expire_at: Mapped[datetime]


class FailedSignIns(Table):
    """Wrong passwords, counted for an address, an account, and both together."""

    __tablename__ = "failed_sign_ins"

    subject_hash: Mapped[str] = mapped_column(primary_key=True)
    failures: Mapped[int]
    last_at: Mapped[datetime]
