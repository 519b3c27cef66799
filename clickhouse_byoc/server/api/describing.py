"""What the OpenAPI document says about an operation, beyond what its route shows.

@router.post(SERVICE + "/backups")
@describe("Start a backup now", Backup, added=True)
def create(access: Manager) -> Response:
    '''The docstring is the description for clients.'''
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, TypeVar

Endpoint = TypeVar("Endpoint", bound=Callable[..., Any])
JSON = "application/json"
PAGE: Mapping[str, Any] = {
    "limit": {"type": "integer", "description": "The size of a page."},
    "nextCursor": {"type": ["string", "null"], "description": "Null on the last page."},
}
"""The envelope's extra fields for a paginated result."""


@dataclass(frozen=True, kw_only=True)
class Description:
    summary: str
    result: Any = None
    """The type of `result` in the envelope, or `Raw`. None: the envelope has no result."""
    added: bool = False
    """The API of ClickHouse Cloud does not have this operation."""
    beside: Mapping[str, Any] = field(default_factory=dict)
    """Schemas of further fields of the envelope."""
    more: Mapping[str, Any] = field(default_factory=dict)
    """Parts of the OpenAPI operation, for what a route reads or answers by itself."""


DESCRIPTIONS: dict[Callable[..., Any], Description] = {}


def describe(
    summary: str,
    result: Any = None,
    *,
    added: bool = False,
    beside: Mapping[str, Any] | None = None,
    more: Mapping[str, Any] | None = None,
) -> Callable[[Endpoint], Endpoint]:
    def register(endpoint: Endpoint) -> Endpoint:
        DESCRIPTIONS[endpoint] = Description(
            summary=summary, result=result, added=added, beside=beside or {}, more=more or {}
        )
        return endpoint

    return register
