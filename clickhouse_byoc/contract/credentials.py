"""The users of every warehouse, and their passwords in its credentials Secret."""

from __future__ import annotations

from collections.abc import Mapping

DEFAULT_USER = "default"
OPERATOR_USER = "byoc_operator"
PASSWORD_KEYS = {DEFAULT_USER: "default_password", OPERATOR_USER: "operator_password"}
DOUBLE_SHA1_KEY = "default_password_double_sha1"
"""The MySQL protocol needs this if the Secret has only the hash of the password. The value is
`SHA256:DOUBLE_SHA1`, so that it becomes invalid when the password changes."""


def password_in(credentials: Mapping[str, str], key: str) -> str:
    """Strips the line ending that `kubectl create secret --from-file` keeps."""
    return credentials.get(key, "").removesuffix("\n").removesuffix("\r")
