"""The role in which a command works on a deployment."""

from enum import StrEnum


class Acting(StrEnum):
    """The deployment role that a command assumes."""

    READ = "read"
    CHANGE = "change"
    REMOVE = "remove"
