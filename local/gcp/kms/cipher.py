"""Encryption with a key's versions. A ciphertext says with which version it was made."""

from __future__ import annotations

import os

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

NONCE_BYTES = 12


def new_material() -> bytes:
    return AESGCM.generate_key(bit_length=256)


def encrypt(material: bytes, version: int, plaintext: bytes, authenticated: bytes) -> bytes:
    nonce = os.urandom(NONCE_BYTES)
    head = version.to_bytes(4)
    return head + nonce + AESGCM(material).encrypt(nonce, plaintext, authenticated + head)


def version_of(ciphertext: bytes) -> int:
    return int.from_bytes(ciphertext[:4])


def decrypt(material: bytes, ciphertext: bytes, authenticated: bytes) -> bytes | None:
    """Returns None if the ciphertext was made with another key or other authenticated data."""
    head, nonce, rest = ciphertext[:4], ciphertext[4:16], ciphertext[16:]
    try:
        return AESGCM(material).decrypt(nonce, rest, authenticated + head)
    except InvalidTag, ValueError:
        return None
