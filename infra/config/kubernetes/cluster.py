"""The cluster that exists already, and where the deployment may run in it."""

from enum import StrEnum
from ipaddress import IPv4Network
from typing import Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.contract.hosting import Placement
from clickhouse_byoc.infra.config.cidr import PRIVATE_RANGES, Cidr
from clickhouse_byoc.infra.config.section import Section, pattern_validator

NAME = r"[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?"
USUAL_NETWORKS = (*PRIVATE_RANGES, IPv4Network("100.64.0.0/10"))

ObjectName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            NAME, "is not a valid Kubernetes name", "Use lower-case letters, digits and hyphens"
        )
    ),
]
SecretReference = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            f"{NAME}/{NAME}",
            "does not name a Secret with its namespace",
            "Use NAMESPACE/NAME, such as default/bucket-keys",
        )
    ),
]


class TaintEffect(StrEnum):
    NO_SCHEDULE = "NoSchedule"
    PREFER_NO_SCHEDULE = "PreferNoSchedule"
    NO_EXECUTE = "NoExecute"


class TolerationConfig(Section):
    key: str = Field(min_length=1, description="Key of the taint", examples=["dedicated"])
    value: str | None = Field(None, description="Its value; any value if not set")
    effect: TaintEffect | None = Field(None, description="Its effect; any effect if not set")

    def document(self) -> dict[str, str]:
        fields = {"key": self.key, "value": self.value, "effect": self.effect and self.effect.value}
        operator = "Exists" if self.value is None else "Equal"
        return {name: value for name, value in fields.items() if value} | {"operator": operator}


class NodesConfig(Section):
    selector: dict[str, str] = Field({}, description="Labels that the nodes must have")
    tolerations: tuple[TolerationConfig, ...] = Field((), description="Taints that they may have")

    def placement(self) -> Placement:
        tolerations = tuple(each.document() for each in self.tolerations)
        return Placement(selector=dict(self.selector), tolerations=tolerations)


class ClusterConfig(Section):
    context: str = Field(
        min_length=1,
        description="Context of your kubeconfig. The state records its server, but no credentials",
        examples=["kind-kind"],
    )
    storage_class: ObjectName = Field(
        description="Storage class of all volumes. Cannot change after creation",
        examples=["standard"],
    )
    workload_nodes: NodesConfig = Field(
        NodesConfig.model_construct(), description="Nodes for ClickHouse, Keeper and pipes"
    )
    system_nodes: NodesConfig = Field(
        NodesConfig.model_construct(), description="Nodes for controller, ingress and monitoring"
    )
    image_pull_secrets: tuple[SecretReference, ...] = Field(
        (), description="Secrets with logins to registries, as NAMESPACE/NAME. They are copied"
    )
    networks: tuple[Cidr, ...] = Field(
        USUAL_NETWORKS,
        min_length=1,
        description="For network policies: the networks of the nodes, the Services, the API server,"
        " private clients, and an object store that is not on port 443",
    )
    api_server_port: int = Field(
        6443, ge=1, le=65535, description="The API server's own port, if it is not 443"
    )
    dns_cidrs: tuple[Cidr, ...] = Field(
        (),
        description="Resolvers of pods besides the pods kube-dns in kube-system, such as a cache on"
        " each node",
    )
    pod_cidr: Cidr | None = Field(
        None,
        description="Range of all pods. Set it only for Cilium, whose network policies do not match"
        " pods by their address",
    )
    accept_open_keeper: bool = Field(
        False,
        description="Deploy although the cluster is not known to enforce network policies. Any of"
        " its pods may then be able to read and change Keeper, and so to destroy tables",
    )
    verify_kubelets: bool = Field(
        True,
        description="Prometheus verifies the certificates of kubelets. Turn it off if they sign"
        " their own, as with kind and kubeadm",
    )

    @property
    def autoscaler_for(self) -> None:
        """The owner of the cluster sizes its nodes."""
