"""The cluster layer: EKS with nodes, add-ons and pod identities."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from ipaddress import IPv4Network
from typing import Any

import pulumi
from pulumi_aws import cloudwatch, eks

from clickhouse_byoc.components.aws.addons import Addons, AddonsArgs
from clickhouse_byoc.components.aws.api_access import ApiAccess, ApiAccessArgs
from clickhouse_byoc.components.aws.cluster_access import ClusterAccess, ClusterAccessArgs
from clickhouse_byoc.components.aws.eks_releases import Addon, Support
from clickhouse_byoc.components.aws.inventory import CLUSTER
from clickhouse_byoc.components.aws.kubeconfig import kubeconfig
from clickhouse_byoc.components.aws.node_pool import (
    NodeGroup,
    NodeGroupArgs,
    NodePool,
    PoolPurpose,
    Sizing,
)
from clickhouse_byoc.components.aws.pod_identities import PodIdentities, PodIdentitiesArgs
from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.components.recorded import find_recorded
from clickhouse_byoc.components.skipped import unknown_if_skipped
from clickhouse_byoc.permissions.aws.deployment.roles import RoleFeature
from clickhouse_byoc.permissions.aws.names import Scope

ASKED_AT_CREATION = "accessConfig.bootstrapClusterCreatorAdminPermissions"
"""Changing this would replace the cluster, so a deployment that is handed over keeps its value."""

CONTROL_PLANE_LOGS = ("api", "audit", "authenticator", "controllerManager", "scheduler")


@dataclass(frozen=True, kw_only=True)
class Assumed:
    """The role that creates and accesses the cluster, if it is not the caller's own."""

    role_arn: str
    """The role to assume."""
    external_id: str | None
    """The external ID that the role requires, if any."""
    profile: str | None = None
    """AWS profile to use instead of the role, if it exists."""


@dataclass(frozen=True, kw_only=True)
class ClusterArgs:
    scope: Scope
    """The name and the place from which the names of the resources follow."""
    tags: Tags
    """Tags of the resources."""
    version: str
    """The minor version of Kubernetes, such as 1.36."""
    keeps_version: bool = False
    """`version` only applies to a new cluster. An existing one keeps its versions, including
    nodes and add-ons."""
    node_image: str | None = None
    """The release of the nodes' image, instead of the default for the version."""
    support: Support = Support.STANDARD
    """Whether EKS keeps the version after its standard support has ended."""
    subnet_ids: Mapping[str, pulumi.Input[str]]
    """Private subnets, by zone. Add new zones at the end."""
    api_allowed_cidrs: tuple[IPv4Network, ...]
    """Networks that may reach the API server over the internet. If empty, it has no public
    endpoint."""
    vpc_id: pulumi.Input[str] | None = None
    """The VPC of the subnets, which `api_private_cidrs` needs."""
    api_private_cidrs: tuple[IPv4Network, ...] = ()
    """Networks that may reach the private endpoint, including the VPC's own."""
    service_cidr: IPv4Network
    """The address range of Services."""
    log_retention: timedelta
    """How long CloudWatch keeps the logs of the control plane."""
    secrets_key_arn: pulumi.Input[str]
    """The KMS key for Kubernetes Secrets."""
    volumes_key_arn: pulumi.Input[str]
    """The KMS key for the volumes of nodes."""
    logs_key_arn: pulumi.Input[str]
    """The KMS key for the logs of the control plane."""
    role_arns: Mapping[str, pulumi.Input[str]]
    """Roles of the access layer, by suffix."""
    role_features: frozenset[RoleFeature]
    """The same features as for `Access`, whose roles are given to pods."""
    pools: tuple[NodePool, ...]
    """The node pools."""
    server_accounts: tuple[str, ...] = ()
    """The pool of identities for warehouses."""
    sizing: Sizing = Sizing.CONFIGURED
    """What controls the number of nodes."""
    admin_role_arns: tuple[str, ...] = ()
    """Roles that become administrators of the cluster."""
    operator_role_arns: tuple[str, ...] = ()
    """The operator's roles: the one that creates the cluster, and those with access to it."""
    reading_role_arn: str | None = None
    """The role with read-only access; RBAC in the cluster defines what its group may see."""
    addons: frozenset[Addon] = frozenset()
    """The optional add-ons to install."""
    addon_versions: Mapping[Addon, str] = field(default_factory=dict)
    """Versions of add-ons that replace the defaults."""
    addon_settings: Mapping[Addon, Mapping[str, Any]] = field(default_factory=dict)
    """Configuration values of add-ons."""
    assumed: Assumed | None = None
    """The role that accesses the cluster, if it is not the caller's own."""
    after: tuple[pulumi.Resource, ...] = ()
    """Resources that nodes and pods need until the last one is deleted."""


class Cluster(pulumi.ComponentResource):
    """Uses only IAM access entries, encrypts Secrets and keeps all control plane logs."""

    cluster_name: pulumi.Output[str]
    version: pulumi.Input[str]
    """The Kubernetes version that it runs."""
    endpoint: pulumi.Output[str]
    issuer: pulumi.Output[str]
    kubeconfig: pulumi.Output[str]
    """A Pulumi secret, although it has no credentials: clients get a token with their own AWS
    permissions."""
    late_addons: Addons
    """Add-ons that run on nodes. They also install custom resource definitions, such as
    cert-manager's."""

    def __init__(
        self, name: str, args: ClusterArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:Cluster", name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        cluster = self._create_cluster()
        self.cluster_name = cluster.name
        self.version = args.version
        if args.keeps_version:
            self.version = cluster.version
        early = self._create_addons(needs_nodes=False, after=())
        identities = self._create_identities()
        groups = self._create_node_groups(early)
        self.late_addons = self._create_addons(needs_nodes=True, after=(identities, *groups))
        self.endpoint = cluster.endpoint
        self.issuer = unknown_if_skipped(cluster.identities).apply(issuer)
        authority = unknown_if_skipped(cluster.certificate_authority).data
        plain = pulumi.Output.all(cluster.endpoint, authority).apply(self._kubeconfig)
        self.kubeconfig = pulumi.Output.secret(plain)
        self.register_outputs(
            {
                "cluster_name": self.cluster_name,
                "endpoint": self.endpoint,
                "issuer": self.issuer,
                "kubeconfig": plain,  # commands read it without decrypting the state
            }
        )

    def _create_cluster(self) -> eks.Cluster:
        args, scope = self._args, self._args.scope
        logs = cloudwatch.LogGroup(
            f"{self._name}-logs",
            name=f"/aws/eks/{scope.cluster_name}/cluster",
            retention_in_days=args.log_retention.days,
            kms_key_id=args.logs_key_arn,
            tags=args.tags.named(scope.cluster_name),
            opts=self._child,
        )
        return eks.Cluster(
            self._name,
            name=scope.cluster_name,
            version=args.version,
            role_arn=args.role_arns["k8s-control-plane"],
            bootstrap_self_managed_addons=False,
            access_config={
                "authentication_mode": "API",
                "bootstrap_cluster_creator_admin_permissions": args.assumed is None,
            },
            enabled_cluster_log_types=list(CONTROL_PLANE_LOGS),
            encryption_config={
                "provider": {"key_arn": args.secrets_key_arn},
                "resources": ["secrets"],
            },
            kubernetes_network_config={
                "ip_family": "ipv4",
                "service_ipv4_cidr": str(args.service_cidr),
            },
            upgrade_policy={"support_type": args.support.value},
            vpc_config={
                "subnet_ids": choose_control_plane_subnets(args),
                "endpoint_private_access": True,
                "security_group_ids": self._admit_networks(),
                "endpoint_public_access": bool(args.api_allowed_cidrs),
                "public_access_cidrs": [
                    pulumi.Output.format("{}", cidr) for cidr in args.api_allowed_cidrs
                ]
                or None,
            },
            tags=args.tags.named(scope.cluster_name),
            opts=pulumi.ResourceOptions(
                parent=self, depends_on=[logs, *args.after], ignore_changes=list(kept_by(args))
            ),
        )

    def _admit_networks(self) -> list[pulumi.Input[str]] | None:
        args = self._args
        if args.vpc_id is None or not args.api_private_cidrs:
            return None
        access = ApiAccess(
            f"{self._name}-api",
            ApiAccessArgs(
                scope=args.scope,
                tags=args.tags,
                vpc_id=args.vpc_id,
                networks=args.api_private_cidrs,
            ),
            self._child,
        )
        return [access.group_id]

    def _create_addons(self, *, needs_nodes: bool, after: tuple[pulumi.Resource, ...]) -> Addons:
        return Addons(
            f"{self._name}-addon" if needs_nodes else f"{self._name}-early-addon",
            AddonsArgs(
                scope=self._args.scope,
                tags=self._args.tags,
                cluster_name=self.cluster_name,
                version=self.version,
                needs_nodes=needs_nodes,
                chosen=self._args.addons,
                versions=self._args.addon_versions,
                settings=self._args.addon_settings,
                after=after,
            ),
            self._child,
        )

    def _create_identities(self) -> PodIdentities:
        """Pods that start before their association exists have no AWS credentials."""
        args = self._args
        identities = PodIdentities(
            f"{self._name}-identity",
            PodIdentitiesArgs(
                scope=args.scope,
                tags=args.tags,
                cluster_name=self.cluster_name,
                features=args.role_features,
                role_arns=args.role_arns,
                pool=args.server_accounts,
            ),
            self._child,
        )
        ClusterAccess(
            f"{self._name}-access",
            ClusterAccessArgs(
                scope=args.scope,
                tags=args.tags,
                cluster_name=self.cluster_name,
                admin_role_arns=tuple(
                    dict.fromkeys((*args.operator_role_arns, *args.admin_role_arns))
                ),
                reading_role_arn=args.reading_role_arn,
            ),
            self._child,
        )
        return identities

    def _create_node_groups(self, early: Addons) -> tuple[NodeGroup, ...]:
        """System pools come first, so that the controller is running while the others are
        upgraded."""
        pools = self._args.pools
        system = [pool for pool in pools if pool.purpose is PoolPurpose.SYSTEM]
        others = [pool for pool in pools if pool.purpose is not PoolPurpose.SYSTEM]
        first = tuple(self._create_node_group(pool, (early,)) for pool in system)
        after = (early, *first)
        return (*first, *(self._create_node_group(pool, after) for pool in others))

    def _create_node_group(self, pool: NodePool, after: tuple[pulumi.Resource, ...]) -> NodeGroup:
        args = self._args
        return NodeGroup(
            f"{self._name}-pool-{pool.name}",
            NodeGroupArgs(
                scope=args.scope,
                tags=args.tags,
                pool=pool,
                cluster_name=self.cluster_name,
                version=self.version,
                node_image=args.node_image,
                role_arn=args.role_arns["k8s-worker"],
                subnet_ids=args.subnet_ids,
                volume_key_arn=args.volumes_key_arn,
                sizing=args.sizing,
                after=after,
            ),
            self._child,
        )

    def _kubeconfig(self, parts: list[str]) -> str:
        assumed = self._args.assumed
        return kubeconfig(
            cluster=self._args.scope.cluster_name,
            region=self._args.scope.region,
            endpoint=parts[0],
            certificate_authority=parts[1],
            role_arn=assumed.role_arn if assumed else None,
            external_id=assumed.external_id if assumed else None,
            profile=assumed.profile if assumed else None,
        )


def choose_control_plane_subnets(args: ClusterArgs) -> list[pulumi.Input[str]]:
    """Returns the subnets of the zones that the cluster was created in. EKS accepts no others."""
    recorded = find_recorded(CLUSTER.type, name=args.scope.cluster_name)
    held = recorded.get("vpcConfig", {}).get("subnetIds") or args.subnet_ids
    return list(args.subnet_ids.values())[: len(held)]


def kept_by(args: ClusterArgs) -> Iterator[str]:
    """Keeps the support type of an existing cluster. Extended support is only for creating
    clusters with an old version, so that nobody pays its price later without choosing it."""
    yield ASKED_AT_CREATION
    if args.keeps_version:
        yield "version"
    if args.keeps_version or args.support is Support.EXTENDED:
        yield "upgradePolicy"


def issuer(identities: Any) -> str:
    return str(identities[0].oidcs[0].issuer)
