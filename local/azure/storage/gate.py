"""The questions that the storage gateway asks Resource Manager and Entra ID."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Protocol


class InvalidTokenError(Exception):
    """The token is not signed by Entra ID, has expired, or is not meant for Azure Storage."""


@dataclass(frozen=True, kw_only=True)
class Need:
    """A permission that a request needs."""

    account: str
    child: str
    """Below the account's ID: "blobServices/default/containers/NAME", or
    "queueServices/default/queues/NAME"."""
    action: str
    is_data_action: bool = True
    sub_operation: str = ""
    attributes: Mapping[str, str] = field(default_factory=dict)
    """The attributes for conditions, by full name, such as
    "@Resource[.../containers/blobs:path]"."""
    is_delegated: bool = False
    """The request has a signature whose key was given to the token, which may have expired."""


class Gate(Protocol):
    def has_account(self, account: str) -> bool: ...

    def creation_of(self, account: str, child: str) -> str | None:
        """A text that differs each time the container or queue is created; None if it does not
        exist."""
        ...

    def key_of(self, account: str) -> str | None:
        """The shared key in Base64; None if the account does not allow shared keys."""
        ...

    def keeps_deleted(self, account: str) -> bool:
        """Whether it has soft delete for blobs."""
        ...

    def allows(self, token: str, need: Need) -> bool:
        """Records the call. Raises InvalidTokenError."""
        ...
