"""What `Monitoring` and `SubnetRouter` need in a cluster that has no `Platform`."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial

import pulumi

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.names import PERMANENT, Namespace
from clickhouse_byoc.components.kubernetes.network_policies import create_default_deny
from clickhouse_byoc.components.kubernetes.platform.foundation import (
    PRIORITIES,
    create_namespace,
    create_priority_class,
    create_storage_class,
)
from clickhouse_byoc.components.kubernetes.workload import Children
from clickhouse_byoc.components.recorded import read_records

TYPE = "byoc:kubernetes:Foundation"


@dataclass(frozen=True, kw_only=True)
class FoundationArgs:
    deployment: Deployment
    """The `ClusterDescription` of your cluster."""


class Foundation(pulumi.ComponentResource):
    """Creates the namespaces and classes that the components need which name it in `after`.

    It keeps what it has created, because objects of others may be in a namespace or use a class.
    """

    def __init__(
        self, name: str, args: FoundationArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(TYPE, name, None, opts)
        self._creators = dict(creators(Children(prefix=name, parent=self), args.deployment))
        self._created: dict[str, pulumi.Resource] = {}
        recorded = {urn.rpartition("::")[2] for urn in read_records() if f"{TYPE}$" in urn}
        self.provide([each for each in self._creators if f"{name}-{each}" in recorded])
        self.register_outputs({})

    def provide(self, names: Sequence[str]) -> list[pulumi.Resource]:
        """Internal: components call this through `with_foundation`."""
        for name in names:
            if name not in self._created:
                self._created[name] = self._creators[name]()
        return [self._created[name] for name in names]


def creators(
    children: Children, deployment: Deployment
) -> Iterator[tuple[str, Callable[[], pulumi.Resource]]]:
    """Yields the name of each object that a foundation can have, with the call that creates it."""
    for namespace in PERMANENT:
        yield namespace, partial(create_closed_namespace, children, deployment, namespace)
    for row in PRIORITIES:
        yield row.name, partial(create_priority_class, children, deployment, row)
    create_class = partial(create_storage_class, children, deployment)
    storage = deployment.cloud.storage_class
    own = replace(storage, name=deployment.storage_class_name)
    yield own.name, partial(create_class, own)
    # No component asks for these. Volumes from releases up to 0.5.0 use them.
    yield storage.name, partial(create_class, storage, is_default=True)
    for faster in storage.faster.values():
        yield faster.name, partial(create_class, faster)


def create_closed_namespace(
    children: Children, deployment: Deployment, name: Namespace
) -> pulumi.Resource:
    """Denies undeclared connections, except in a namespace that may have the pods of others."""
    namespace = create_namespace(children, deployment, name)
    if name in (Namespace.MONITORING, Namespace.TAILSCALE):
        create_default_deny(replace(children, after=(namespace,)), deployment, (name,))
    return namespace
