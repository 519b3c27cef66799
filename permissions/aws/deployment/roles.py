"""The roles of a deployment: who may assume each one, and what it may do."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.separation import POOL_ACCOUNT, account_prefix, separate_account
from clickhouse_byoc.permissions.aws import trust
from clickhouse_byoc.permissions.aws.deployment import (
    autoscaling,
    dns,
    load_balancers,
    operator_links,
    storage,
)
from clickhouse_byoc.permissions.aws.deployment import managed_policies as managed
from clickhouse_byoc.permissions.aws.deployment.data_keys import DATA_KEYS
from clickhouse_byoc.permissions.aws.deployment.flow_logs import FLOW_LOGS
from clickhouse_byoc.permissions.aws.deployment.owner_tags import OWNER_TAGS
from clickhouse_byoc.permissions.aws.deployment.volumes import SECRET_KEYS, VOLUME_KEYS
from clickhouse_byoc.permissions.aws.documents import document, statements
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.own_buckets import SERVER_ROLE, warehouse_suffix
from clickhouse_byoc.permissions.aws.rows import Grant


class RoleFeature(StrEnum):
    """The feature that requires a role."""

    OPERATOR = "operator"
    FLOW_LOGS = "flow-logs"
    AUTOSCALER = "autoscaler"
    LOAD_BALANCER_CONTROLLER = "load-balancer-controller"
    DNS = "dns"
    LONG_TERM_METRICS = "long-term-metrics"
    BACKUP_REPLICA = "backup-replica"
    TDE = "tde"


class Service(StrEnum):
    """Roles that an AWS service assumes."""

    EKS = "eks"
    EC2 = "ec2"
    FLOW_LOGS = "vpc-flow-logs"
    S3 = "s3"


@dataclass(frozen=True, kw_only=True)
class ServiceAccount:
    """Pods with this service account assume the role through EKS Pod Identity."""

    namespace: str
    name: str
    others: str = ""
    """A pattern for further accounts."""


@dataclass(frozen=True, kw_only=True)
class RoleOfPods:
    """Pods with this role of the deployment may also assume another role."""

    suffix: str


class Outside(StrEnum):
    OPERATOR = "operator"


@dataclass(frozen=True, kw_only=True)
class DeploymentRole:
    suffix: str
    purpose: str
    taken_on_by: Service | ServiceAccount | RoleOfPods | Outside
    rows: tuple[Grant, ...] = ()
    denied: tuple[Grant, ...] = ()
    managed_policies: tuple[str, ...] = ()
    needs: RoleFeature | None = None


DEPLOYMENT_ROLES = (
    DeploymentRole(
        suffix="k8s-control-plane",
        purpose="Kubernetes control plane",
        taken_on_by=Service.EKS,
        managed_policies=(managed.CLUSTER_POLICY, managed.VPC_RESOURCE_CONTROLLER),
        rows=SECRET_KEYS,
    ),
    DeploymentRole(
        suffix="k8s-worker",
        purpose="nodes",
        taken_on_by=Service.EC2,
        managed_policies=(managed.WORKER_NODE, managed.CNI, managed.REGISTRY_READ),
    ),
    DeploymentRole(
        suffix="flow-logs",
        purpose="delivery of flow logs",
        taken_on_by=Service.FLOW_LOGS,
        rows=FLOW_LOGS,
        needs=RoleFeature.FLOW_LOGS,
    ),
    DeploymentRole(
        suffix="ebs-csi-driver",
        purpose="volumes of pods",
        taken_on_by=ServiceAccount(namespace="kube-system", name="ebs-csi-controller-sa"),
        managed_policies=(managed.EBS_CSI_DRIVER,),
        rows=VOLUME_KEYS,
    ),
    DeploymentRole(
        suffix="load-balancer-controller",
        purpose="load balancers of Services",
        taken_on_by=ServiceAccount(namespace="kube-system", name="aws-load-balancer-controller"),
        rows=load_balancers.LOAD_BALANCER_CONTROLLER,
        needs=RoleFeature.LOAD_BALANCER_CONTROLLER,
    ),
    DeploymentRole(
        suffix="cluster-autoscaler",
        purpose="number of nodes",
        taken_on_by=ServiceAccount(namespace="byoc-system", name="cluster-autoscaler"),
        rows=autoscaling.CLUSTER_AUTOSCALER,
        needs=RoleFeature.AUTOSCALER,
    ),
    DeploymentRole(
        suffix="external-dns",
        purpose="names of the endpoints",
        taken_on_by=ServiceAccount(namespace="external-dns", name="external-dns"),
        rows=dns.EXTERNAL_DNS,
        needs=RoleFeature.DNS,
    ),
    DeploymentRole(
        suffix="cert-manager",
        purpose="certificate of the endpoints",
        taken_on_by=ServiceAccount(namespace="cert-manager", name="cert-manager"),
        rows=dns.CERT_MANAGER,
        needs=RoleFeature.DNS,
    ),
    DeploymentRole(
        suffix=SERVER_ROLE,
        purpose="data and backups of ClickHouse",
        taken_on_by=ServiceAccount(
            namespace="clickhouse", name="clickhouse-server", others=f"{POOL_ACCOUNT}*"
        ),
        rows=storage.CLICKHOUSE,
        denied=storage.SEPARATE_FOLDERS,
    ),
    DeploymentRole(
        suffix="controller",
        purpose="removal of expired backups, and of data whose owner asked for it; data keys",
        taken_on_by=ServiceAccount(namespace="byoc-system", name="controller"),
        rows=(*storage.CONTROLLER, *DATA_KEYS, *load_balancers.DRAINING, *OWNER_TAGS),
    ),
    DeploymentRole(
        suffix="collector",
        purpose="objects that no replica refers to",
        taken_on_by=ServiceAccount(namespace="clickhouse", name="clickhouse-collector"),
        rows=storage.COLLECTOR,
    ),
    DeploymentRole(  # the key policy grants its permissions
        suffix="tde-delegate",
        purpose="data keys of servers",
        taken_on_by=RoleOfPods(suffix="CH-S3-Role"),
        needs=RoleFeature.TDE,
    ),
    DeploymentRole(
        suffix="backup-replication",
        purpose="copies of backups in another region",
        taken_on_by=Service.S3,
        rows=storage.REPLICATION,
        needs=RoleFeature.BACKUP_REPLICA,
    ),
    DeploymentRole(
        suffix="thanos",
        purpose="metrics of long standing",
        taken_on_by=ServiceAccount(namespace="byoc-monitoring", name="prometheus"),
        rows=storage.THANOS,
        needs=RoleFeature.LONG_TERM_METRICS,
    ),
    DeploymentRole(
        suffix="state-exporter",
        purpose="state of services, for the operator",
        taken_on_by=ServiceAccount(namespace="byoc-system", name="state-exporter"),
        rows=operator_links.STATE_EXPORTER,
        needs=RoleFeature.OPERATOR,
    ),
    DeploymentRole(
        suffix="clickhouse-scraper",
        purpose="usage, for the operator's bill",
        taken_on_by=ServiceAccount(namespace="byoc-system", name="usage-scraper"),
        rows=operator_links.SCRAPER,
        needs=RoleFeature.OPERATOR,
    ),
    DeploymentRole(
        suffix="data-plane-mgmt",
        purpose="the operator's daily look at cluster and buckets",
        taken_on_by=Outside.OPERATOR,
        rows=operator_links.DATA_PLANE_MANAGEMENT,
        needs=RoleFeature.OPERATOR,
    ),
)

BY_SUFFIX = {role.suffix: role for role in DEPLOYMENT_ROLES}
WAREHOUSE_ROLES = (
    BY_SUFFIX[SERVER_ROLE],
    replace(
        BY_SUFFIX["controller"], purpose="backups and removal of data", rows=storage.CONTROLLER
    ),
    BY_SUFFIX["collector"],
)
"""The roles for warehouses in a team's own cluster, where the controller touches only buckets."""
METRICS_ROLES = (BY_SUFFIX["thanos"],)


def needed_roles(features: frozenset[RoleFeature]) -> tuple[DeploymentRole, ...]:
    return tuple(role for role in DEPLOYMENT_ROLES if role.needs is None or role.needs in features)


def deployed_roles(features: frozenset[RoleFeature], scope: Scope) -> tuple[DeploymentRole, ...]:
    """Adds the roles of separate warehouses."""
    return (*needed_roles(features), *map(warehouse_role, scope.separate_warehouses))


def warehouse_role(warehouse: str) -> DeploymentRole:
    account = separate_account(warehouse)
    return DeploymentRole(
        suffix=warehouse_suffix(warehouse),
        purpose=f"data and backups of warehouse {warehouse}",
        taken_on_by=ServiceAccount(namespace="clickhouse", name=account),
        rows=storage.server_rows(f"{account_prefix(account)}*"),
    )


def rights_policy(role: DeploymentRole, scope: Scope) -> dict[str, Any]:
    policy = document(role.rows, scope)
    policy["Statement"] += [each | {"Effect": "Deny"} for each in statements(role.denied, scope)]
    return policy


def trust_policy(
    role: DeploymentRole, scope: Scope, operator: trust.Operator | None
) -> dict[str, Any]:
    match role.taken_on_by:
        case ServiceAccount(namespace=namespace, name=name, others=others):
            return trust.pod_trust(scope, namespace, name, others)
        case RoleOfPods(suffix=suffix):
            separate = scope.separate_warehouses if suffix == SERVER_ROLE else ()
            return trust.chained_trust(scope, suffix, *map(warehouse_suffix, separate))
        case Outside():
            if operator is None:
                raise ValueError(f"{role.suffix} needs an operator")
            return trust.operator_trust(operator, scope.partition)
        case service:
            return SERVICE_TRUST[service](scope)


SERVICE_TRUST: Mapping[Service, Callable[[Scope], dict[str, Any]]] = {
    Service.EKS: trust.cluster_trust,
    Service.EC2: lambda scope: trust.node_trust(),
    Service.FLOW_LOGS: trust.flow_log_trust,
    Service.S3: trust.bucket_trust,
}
