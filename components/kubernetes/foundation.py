"""What `Monitoring` and `SubnetRouter` need in a cluster that has no `Platform`."""

from dataclasses import dataclass

import pulumi

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.platform.foundation import create_foundation
from clickhouse_byoc.components.kubernetes.workload import Children


@dataclass(frozen=True, kw_only=True)
class FoundationArgs:
    deployment: Deployment


class Foundation(pulumi.ComponentResource):
    """The namespaces, the storage class and the priority classes."""

    def __init__(
        self, name: str, args: FoundationArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:kubernetes:Foundation", name, None, opts)
        children = Children(prefix=name, parent=self)
        create_foundation(children, args.deployment, args.deployment.cloud.storage_class)
        self.register_outputs({})
