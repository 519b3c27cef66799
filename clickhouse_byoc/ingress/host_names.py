"""Host names under which clients outside the cluster connect to a service."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field

from clickhouse_byoc.contract.ingress import SERVICE


@dataclass(frozen=True, kw_only=True)
class HostNames:
    patterns: tuple[str, ...] = ()
    """Names of every service, such as "{service}.db.example.com", the most important one first."""
    fixed: Mapping[str, str] = field(default_factory=dict)
    """Further host names, with the client Service of each."""

    @property
    def own_first(self) -> list[str]:
        """Patterns that are a service's name and nothing more come before derived ones."""
        return sorted(self.patterns, key=lambda pattern: not pattern.startswith(f"{SERVICE}."))

    @property
    def wildcards(self) -> tuple[str, ...]:
        """Returns the wildcard names for which the certificate is used."""
        below = [pattern.partition(".")[2] for pattern in (*self.patterns, *self.fixed)]
        return tuple(f"*.{domain}" for domain in dict.fromkeys(below))


def host_names_from(text: str) -> HostNames:
    document = json.loads(text)
    return HostNames(patterns=tuple(document["patterns"]), fixed=dict(document["fixed"]))
