"""All tables. Import this module before using the metadata."""

from control.server.database.tables import (
    infrastructure,
    organization,
    query_endpoint,
    sign_in,
    usage,
)
from control.server.database.tables.base import Table

__all__ = ["Table", "infrastructure", "organization", "query_endpoint", "sign_in", "usage"]
