"""The definition of a workload, and what all objects of a component share."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any, Protocol, runtime_checkable

import pulumi

from clickhouse_byoc.components.kubernetes.containers import Container
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.names import Namespace, Priority, ServiceAccount


@dataclass(frozen=True, kw_only=True)
class Metrics:
    """The endpoint at which Prometheus scrapes a pod's metrics."""

    port: int
    path: str = "/metrics"


@dataclass(frozen=True, kw_only=True)
class Workload:
    """Pods with one purpose; `name` is the app label, and each workload has its own service
    account."""

    deployment: Deployment
    namespace: Namespace
    name: str
    component: str
    service_account: ServiceAccount
    uid: int
    priority: Priority
    containers: tuple[Container, ...]
    init_containers: tuple[Container, ...] = ()
    volumes: tuple[Mapping[str, Any], ...] = ()
    replicas: int = 1
    calls_api: bool = False
    """Whether its containers get the service account's token."""
    metrics: Metrics | None = None
    config: tuple[pulumi.Input[str], ...] = ()
    """Configuration that the program only reads at startup, so that changes must restart its
    pods."""
    grace: timedelta = timedelta(seconds=30)
    awaited: bool = True


@dataclass(frozen=True, kw_only=True)
class Children:
    """Name prefix, parent and dependencies that all objects of a component share."""

    prefix: str
    parent: pulumi.Resource
    after: tuple[pulumi.Resource, ...] = field(default=())

    def options(
        self, *after: pulumi.Resource, ignore_changes: list[str] | None = None
    ) -> pulumi.ResourceOptions:
        return pulumi.ResourceOptions(
            parent=self.parent,
            depends_on=[*self.after, *after],
            ignore_changes=ignore_changes,
        )


@runtime_checkable
class Provides(Protocol):
    """A `Foundation`, which creates each namespace and class when it is first needed."""

    def provide(self, names: Sequence[str]) -> list[pulumi.Resource]: ...


def with_foundation(
    after: tuple[pulumi.Resource, ...], *needed: str
) -> tuple[pulumi.Resource, ...]:
    """Replaces a `Foundation` among the resources with its objects of these names."""
    return tuple(
        resource
        for each in after
        for resource in (each.provide(needed) if isinstance(each, Provides) else (each,))
    )
