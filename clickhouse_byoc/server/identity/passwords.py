"""Checks and changes passwords of people."""

from __future__ import annotations

import threading
from functools import cache

from sqlalchemy import select

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables.organization import Person
from clickhouse_byoc.server.identity.password_throttling import (
    count_attempt,
    count_success,
    subjects,
)
from clickhouse_byoc.server.identity.secrets import hash_password, new_token, password_matches

SHORTEST_PASSWORD, LONGEST_PASSWORD = 12, 1000
HASHING_SLOTS = threading.BoundedSemaphore(4)
"""Each check takes 64 MiB."""


def person_with_password(
    database: Database, email: str, password: str, address: str | None
) -> Person | None:
    """Takes the same time and work whether the person exists or not."""
    tried = subjects(email, address)
    with database.write() as session:
        count_attempt(session, tried)
    with database.read() as session:
        person = session.scalar(select(Person).where(Person.email == email))
    hash_of_somebody = dummy_hash()
    if person is not None and person.password_hash is not None:
        hash_of_somebody = person.password_hash
    with HASHING_SLOTS:
        matches = password_matches(password, hash_of_somebody)
    if person is None or not matches:
        return None
    with database.write() as session:
        count_success(session, tried)
    return person


@cache
def dummy_hash() -> str:
    return hash_password(new_token())


def new_password_hash(password: str) -> str:
    check_password(password)
    with HASHING_SLOTS:
        return hash_password(password)


def check_password(password: str) -> None:
    """Raises InvalidRequestError unless the password may be used from now on."""
    if len(password) < SHORTEST_PASSWORD:
        raise InvalidRequestError(f"The password needs at least {SHORTEST_PASSWORD} characters.")
    if len(password) > LONGEST_PASSWORD:
        raise InvalidRequestError(f"The password has more than {LONGEST_PASSWORD} characters.")
