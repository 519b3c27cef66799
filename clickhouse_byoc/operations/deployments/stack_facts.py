"""What a stack file says about a deployment, in plain values and with defaults filled in."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True, kw_only=True)
class StackFacts:
    name: str
    cloud: str
    region: str
    account: str
    tags: Mapping[str, str]
    vpc_cidr: str
    zones: tuple[str, ...]
    keeps_data: bool
    """Whether the buckets with data survive the deletion of the deployment."""
    own_vpc: str | None
    """ID of the customer's VPC. None: the deployment creates one."""
    private_subnets: tuple[str, ...]
    pod_ranges: tuple[str, ...] = ()
    """Of an own network on Google Cloud."""
    host_project: str | None = None
    """Of a shared VPC on Google Cloud."""
    domain: str | None
    """Without it, there are no load balancers."""
    has_private_load_balancer: bool
    has_public_load_balancer: bool
    private_link_domain: str | None
    """Parent of the host names of services over private link. None: it is switched off."""
