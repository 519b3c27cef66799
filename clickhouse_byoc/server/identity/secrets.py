"""Makes and hashes secrets. Keys and tokens are random, so a plain hash protects them; passwords
of people are hashed slowly."""

from __future__ import annotations

import base64
import hashlib
import secrets
import string

from argon2 import PasswordHasher
from argon2.exceptions import InvalidHashError, VerificationError

LETTERS = string.ascii_letters + string.digits
KEY_ID_LENGTH, KEY_SECRET_LENGTH = 20, 42
HASHER = PasswordHasher()


def new_key_id() -> str:
    return random_text(KEY_ID_LENGTH)


def new_key_secret() -> str:
    return f"4b1d{random_text(KEY_SECRET_LENGTH - 4)}"


def new_token() -> str:
    return secrets.token_urlsafe(32)


def random_text(length: int) -> str:
    return "".join(secrets.choice(LETTERS) for _ in range(length))


def digest(secret: str) -> str:
    """SHA-256 in base64, as clients send it in `hashData`."""
    return base64.b64encode(hashlib.sha256(secret.encode()).digest()).decode()


def hash_password(password: str) -> str:
    return HASHER.hash(password)


def password_matches(password: str, hashed: str) -> bool:
    try:
        return HASHER.verify(hashed, password)
    except VerificationError, InvalidHashError:
        return False
