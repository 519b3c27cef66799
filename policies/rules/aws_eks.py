"""Rules for EKS clusters."""

from collections.abc import Iterator

from clickhouse_byoc.components.aws.eks_releases import CHECKED, oldest_supported
from clickhouse_byoc.policies.aws_types import CLUSTER, NODE_GROUP
from clickhouse_byoc.policies.cidrs import open_ranges
from clickhouse_byoc.policies.frameworks import (
    AT_REST,
    HARDENING,
    KEYS,
    LEAST_PRIVILEGE,
    LOGGING,
    NETWORK_BOUNDARY,
    NETWORK_LAYERS,
    PATCHING,
)
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at, forbid_value, is_on, one_of, require_on

ACCESS_ENTRIES = Rule(
    name="aws-eks-access-entries",
    severity=Severity.HIGH,
    summary="EKS access entries alone control who can access a cluster.",
    remedy='Set access_config={"authentication_mode": "API"}.',
    resource_types=(CLUSTER,),
    frameworks=LEAST_PRIVILEGE,
    check=one_of(
        "accessConfig.authenticationMode",
        ("API",),
        (
            "Anyone who can edit the aws-auth ConfigMap can grant access: the authentication"
            " mode is {value}."
        ),
        default="CONFIG_MAP",
    ),
)


LOGS = ("api", "audit", "authenticator", "controllerManager", "scheduler")


def check_control_plane_logs(props: Props) -> Iterator[str]:
    missing = [log for log in LOGS if log not in as_list(at(props, "enabledClusterLogTypes"))]
    if missing:
        yield f"The control plane does not write these logs: {', '.join(missing)}."


CONTROL_PLANE_LOGS = Rule(
    name="aws-eks-control-plane-logs",
    severity=Severity.HIGH,
    summary="The EKS control plane writes all five logs, including the audit log.",
    remedy=(
        'Set enabled_cluster_log_types=["api", "audit", "authenticator",'
        ' "controllerManager", "scheduler"].'
    ),
    resource_types=(CLUSTER,),
    frameworks=(
        *LOGGING,
        "CIS EKS 1.5.0 2.1.1",
    ),
    check=check_control_plane_logs,
)


def check_endpoint_not_open(props: Props) -> Iterator[str]:
    """By default, AWS opens the endpoint to everyone."""
    if not is_on(True if (on := at(props, "vpcConfig.endpointPublicAccess")) is None else on):
        return
    cidrs = as_list(at(props, "vpcConfig.publicAccessCidrs")) or ["0.0.0.0/0"]
    for cidr in open_ranges(cidrs):
        yield f"The API server accepts connections from {cidr}."


ENDPOINT_NOT_OPEN = Rule(
    name="aws-eks-endpoint-not-open",
    severity=Severity.CRITICAL,
    summary="EKS API servers are not open to the whole internet.",
    remedy="Set byoc:cluster.apiAllowedCidrs to the networks that may connect.",
    resource_types=(CLUSTER,),
    frameworks=(
        *NETWORK_BOUNDARY,
        "CIS EKS 1.5.0 5.4.1",
    ),
    check=check_endpoint_not_open,
)


ENDPOINT_PRIVATE = Rule(
    name="aws-eks-endpoint-private",
    severity=Severity.HIGH,
    summary="Nodes reach the API server inside the VPC.",
    remedy='Set vpc_config["endpoint_private_access"] to True.',
    resource_types=(CLUSTER,),
    frameworks=(
        *NETWORK_LAYERS,
        "CIS EKS 1.5.0 5.4.2",
    ),
    check=require_on(
        "vpcConfig.endpointPrivateAccess",
        "Nodes connect to the API server over the internet.",
        default=False,
    ),
)


NO_REMOTE_ACCESS = Rule(
    name="aws-eks-no-remote-access",
    severity=Severity.HIGH,
    summary="Nodes do not accept SSH logins.",
    remedy="Remove remote_access; use kubectl debug or Session Manager instead.",
    resource_types=(NODE_GROUP,),
    frameworks=NETWORK_BOUNDARY,
    check=forbid_value("remoteAccess", "The node group enables SSH access to its nodes."),
)


def check_node_group_template(props: Props) -> Iterator[str]:
    if not at(props, "launchTemplate"):
        yield ("The nodes use the AWS defaults, which let every pod reach the metadata service.")


NODE_GROUP_TEMPLATE = Rule(
    name="aws-eks-node-group-template",
    severity=Severity.MEDIUM,
    summary="Node groups use a launch template, which configures the hardening of their nodes.",
    remedy="Pass launch_template with http_tokens required and encrypted volumes.",
    resource_types=(NODE_GROUP,),
    frameworks=HARDENING,
    check=check_node_group_template,
)


def check_secrets_encrypted(props: Props) -> Iterator[str]:
    if "secrets" not in as_list(at(props, "encryptionConfig.resources")):
        yield "Secrets are encrypted with an AWS-owned key, which you cannot revoke."


SECRETS_ENCRYPTED = Rule(
    name="aws-eks-secrets-encrypted",
    severity=Severity.HIGH,
    summary="Kubernetes Secrets in EKS are encrypted with a customer-managed key.",
    remedy='Set encryption_config={"resources": ["secrets"], "provider": {"key_arn": key.arn}}.',
    resource_types=(CLUSTER,),
    frameworks=(
        *AT_REST,
        *KEYS,
        "CIS EKS 1.5.0 5.3.1",
    ),
    check=check_secrets_encrypted,
)


STANDARD_SUPPORT = Rule(
    name="aws-eks-standard-support",
    severity=Severity.LOW,
    summary="EKS clusters do not enter paid extended support.",
    remedy='Set upgrade_policy={"support_type": "STANDARD"}.',
    resource_types=(CLUSTER,),
    frameworks=PATCHING,
    check=one_of(
        "upgradePolicy.supportType",
        ("STANDARD",),
        (
            "The cluster can stay on an old version in extended support, which costs six"
            " times as much."
        ),
        default="EXTENDED",
    ),
)


def check_version(props: Props, parameters: Parameters) -> Iterator[str]:
    version = at(props, "version")
    if not version:
        yield "No version is set, so AWS chooses the default version at creation."
    elif release(version) < release(parameters["oldest"]):
        yield (
            f"Kubernetes {version} is no longer supported; the oldest supported version is"
            f" {parameters['oldest']}."
        )


def release(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.split("."))


VERSION = Rule(
    name="aws-eks-version",
    severity=Severity.HIGH,
    summary="EKS clusters and node groups specify a Kubernetes version that AWS supports.",
    remedy="Set byoc:cluster.version to a version in standard support.",
    resource_types=(CLUSTER, NODE_GROUP),
    frameworks=PATCHING,
    parameters={"oldest": oldest_supported(CHECKED)},
    check=check_version,
)
