"""Maps a resource's URN to its layer of the deployment."""

from __future__ import annotations

from dataclasses import dataclass

OTHER = "other"
WAREHOUSES = "warehouses"


@dataclass(frozen=True, kw_only=True)
class Layer:
    name: str
    components: tuple[str, ...]
    """Last parts of component types, such as Network in byoc:aws:Network."""


LAYERS = (
    Layer(
        name="access",
        components=(
            "Access",
            "AccessRoles",
            "Accounts",
            "ApiAccess",
            "Boundary",
            "BucketRoles",
            "CiAccounts",
            "CiRoles",
            "DeploymentRoles",
            "Grants",
            "Identities",
            "ReadingRole",
            "ServerAccounts",
            "WorkloadIdentity",
        ),
    ),
    Layer(name="encryption", components=("Encryption", "DataKeys")),
    Layer(
        name="network",
        components=(
            "Network",
            "OwnNetwork",
            "EgressRoutes",
            "Endpoint",
            "FlowLogs",
            "HubAttachment",
            "NatSubnetwork",
            "Peering",
            "PrivateLink",
            "PrivateServiceConnect",
            "VpcEndpoints",
        ),
    ),
    Layer(name="storage", components=("Storage", "BackupReplica", "Bucket", "WarehouseStorage")),
    Layer(
        name="cluster",
        components=(
            "Cluster",
            "Addons",
            "ClusterAccess",
            "ClusterAdmins",
            "NodeGroup",
            "PodIdentities",
        ),
    ),
    Layer(name="platform", components=("Platform", "Foundation", "CertManager")),
    Layer(name="monitoring", components=("Monitoring", "Logs")),
    Layer(name="tailscale", components=("SubnetRouter",)),
    Layer(name=WAREHOUSES, components=()),
)
ORDER = (*(layer.name for layer in LAYERS), OTHER)
BY_COMPONENT = {component: layer.name for layer in LAYERS for component in layer.components}
OWN_OBJECTS = "kubernetes:byoc.clickhouse.dev/"
STACK_TYPE = "pulumi:pulumi:Stack"
PROVIDER_TYPE = "pulumi:providers:"


@dataclass(frozen=True, kw_only=True)
class Resource:
    urn: str
    type: str
    name: str
    layer: str

    @property
    def counts(self) -> bool:
        """Returns False for the stack and its providers, which exist only in the engine."""
        return self.type != STACK_TYPE and not self.type.startswith(PROVIDER_TYPE)

    def __str__(self) -> str:
        return f"{short_type(self.type)} {self.name}"


def resource_of(urn: str) -> Resource:
    """Parses urn:pulumi:<stack>::<project>::<parent types>$<own type>::<name>."""
    _, _, types, name = urn.split("::", 3)
    chain = types.split("$")
    return Resource(urn=urn, type=chain[-1], name=name, layer=layer_of(chain))


def layer_of(chain: list[str]) -> str:
    """The layer of the outermost known component. Warehouses and services have their own layers."""
    if chain[-1].startswith(OWN_OBJECTS):
        return WAREHOUSES
    for type_ in chain:
        prefix, _, last = type_.rpartition(":")
        if prefix.startswith("byoc:") and last in BY_COMPONENT:
            return BY_COMPONENT[last]
    return OTHER


def short_type(type_: str) -> str:
    """Shortens aws:ec2/vpc:Vpc to aws:ec2:Vpc."""
    package, _, rest = type_.partition(":")
    module, _, name = rest.partition(":")
    if not name:
        return type_
    module = module.partition("/")[0] if package != "kubernetes" else module
    return f"{package}:{module}:{name}"
