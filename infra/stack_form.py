"""How the stack files of a cloud are written, for programs that write them."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.infra.site import Site


@dataclass(frozen=True, kw_only=True)
class StackForm:
    account: str
    """The key with the account."""
    tags: str
    zone: str
    """The name of a zone, with {region} and {letter}."""
    regions: Mapping[str, str]
    """The regions that can hold a deployment, each with the letters of its zones."""
    tools: tuple[str, ...]
    """Tools that have an onboarding template."""
    private_link: str
    """The key below `endpoints`, and the output that has its `serviceName`."""
    own_clients: Mapping[str, Any]
    """The value of that key for clients in the account itself, with {account}."""
    one_for_each_region: bool = True
    """This is false if an account can have only one deployment of a name."""
    onboarding_access: frozenset[str] = frozenset()
    """Keys below `access` that a deployment's stack must not have."""
    check_ids: Callable[[Site], None] = lambda site: None
    """Raises InvalidRequestError for an ID that is wrong in any account."""
    with_existing_access: Callable[[Site, Any], Site] = lambda site, config: site
    """Adds what a new template must keep for the deployment with this configuration."""

    def zones(self, region: str, letters: tuple[str, ...]) -> tuple[str, ...]:
        return tuple(self.zone.format(region=region, letter=letter) for letter in letters)
