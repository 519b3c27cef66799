"""The users of every warehouse, and their passwords in its credentials Secret."""

from __future__ import annotations

from collections.abc import Mapping

DEFAULT_USER = "default"
OPERATOR_USER = "byoc_operator"
PASSWORD_KEYS = {DEFAULT_USER: "default_password", OPERATOR_USER: "operator_password"}


def password_in(credentials: Mapping[str, str], key: str) -> str:
    """Without the line ending that `kubectl create secret --from-file` keeps."""
    return credentials.get(key, "").removesuffix("\n").removesuffix("\r")
