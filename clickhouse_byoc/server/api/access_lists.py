"""Lists of addresses, as the API writes them."""

from __future__ import annotations

import ipaddress

from pydantic import field_validator

from clickhouse_byoc.server.api.bodies import Body


class ListedAddress(Body):
    source: str
    description: str = ""

    @field_validator("source")
    @classmethod
    def is_network(cls, source: str) -> str:
        ipaddress.ip_network(source.strip(), strict=False)
        return source.strip()
