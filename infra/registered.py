"""What the program of a cloud has registered."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import pulumi


@dataclass(frozen=True, kw_only=True)
class Registered:
    outputs: Mapping[str, Any]
    """The outputs of the stack, or of the `Deployment` component."""
    kubernetes: pulumi.ProviderResource
    before_warehouses: Sequence[pulumi.Resource]
    """Includes the controller, so that it still runs to clean up during a destroy."""
    host_pattern: str | None
    """The host name that is advertised to clients, with {service} in it. None without a domain."""
    warehouse_fields: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """Further fields of the specs of warehouses, by name."""
