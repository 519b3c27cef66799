"""A team's own cluster, for `Monitoring` and `SubnetRouter` without a deployment."""

from dataclasses import dataclass, field, replace

from clickhouse_byoc.components.kubernetes.cloud import Guest
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.names import Feature, Namespace
from clickhouse_byoc.contract.hosting import Hosting, Placement


@dataclass(frozen=True, kw_only=True)
class ClusterDescription(Deployment):
    """Describes a cluster that belongs to others, and that has no controller and no warehouses."""

    nodes: Placement = field(default_factory=Placement)
    """The nodes on which the pods may run; by default all without a taint."""

    def __post_init__(self) -> None:
        super().__post_init__()
        # Teams often have a class with the name of the disk type, such as gp3.
        hosting = Hosting(storage_class=f"byoc-{self.cloud.storage_class.name}")
        guest = Guest(hosting=hosting, system_nodes=self.nodes)
        object.__setattr__(self, "cloud", replace(self.cloud, guest=guest))

    @property
    def has_platform(self) -> bool:
        return False

    @property
    def monitored_namespaces(self) -> tuple[Namespace, ...]:
        router = (Namespace.TAILSCALE,) if Feature.TAILSCALE in self.features else ()
        return (Namespace.MONITORING, *router)
