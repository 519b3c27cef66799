"""Trust policies: who may assume a role."""

from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.names import BucketPurpose

Document = dict[str, Any]

AUDIENCE = "sts.amazonaws.com"
"""The audience of a pipeline's token."""


@dataclass(frozen=True, kw_only=True)
class Operator:
    """The operator, from the perspective of the customer's account."""

    account: str
    """The 12-digit ID of the operator's AWS account."""
    principal: str
    """Name pattern of the roles that may assume the access role."""
    external_id: str
    """The agreed value that the operator must send to assume a role."""
    is_owner: bool = False
    """The account's own team runs the deployment. It needs no external ID, and without a pattern,
    the account's own policies decide who may assume the role."""

    def principal_arn(self, partition: str) -> str:
        return f"arn:{partition}:iam::{self.account}:role/{self.principal}"


def operator_trust(operator: Operator, partition: str) -> Document:
    """Trusts one account, only its roles that match the pattern, and only with the agreed
    external ID."""
    roles = {"StringLike": {"aws:PrincipalArn": operator.principal_arn(partition)}}
    account = f"arn:{partition}:iam::{operator.account}:root"
    if operator.is_owner:
        return _trust({"AWS": account}, ["sts:AssumeRole"], roles if operator.principal else {})
    return _guarded_trust(account, roles, operator.external_id)


def own_role_trust(scope: Scope, role_arn: str, external_id: str) -> Document:
    """Trusts a role in the same account, with the operator's external ID if there is one."""
    return _trust(
        {"AWS": f"arn:{scope.partition}:iam::{scope.account}:root"},
        ["sts:AssumeRole"],
        {
            "ArnEquals": {"aws:PrincipalArn": role_arn},
            **({"StringEquals": {"sts:ExternalId": external_id}} if external_id else {}),
        },
    )


def combine_trust(*trusts: Document) -> Document:
    """Trusts everyone that any of the statements trusts."""
    statements = [statement for trust in trusts for statement in trust["Statement"]]
    return {"Version": "2012-10-17", "Statement": statements}


def web_identity_trust(provider_arn: str, issuer: str, subjects: tuple[str, ...]) -> Document:
    """Trusts jobs whose token has one of the subjects and AWS as its audience."""
    return _trust(
        {"Federated": provider_arn},
        ["sts:AssumeRoleWithWebIdentity"],
        {
            "StringEquals": {f"{issuer}:aud": AUDIENCE},
            "StringLike": {f"{issuer}:sub": list(subjects)},
        },
    )


def pod_trust(
    scope: Scope, namespace: str, service_account: str, others: str = "", cluster: str = ""
) -> Document:
    """Trusts EKS Pod Identity, for one service account, and for those that match the pattern
    `others`. `cluster` names another cluster than the deployment's own."""
    key = "aws:RequestTag/kubernetes-service-account"
    return _trust(
        {"Service": "pods.eks.amazonaws.com"},
        ["sts:AssumeRole", "sts:TagSession"],
        {
            "StringEquals": {
                "aws:SourceAccount": scope.account,
                "aws:RequestTag/kubernetes-namespace": namespace,
                **({} if others else {key: service_account}),
            },
            **({"StringLike": {key: [service_account, others]}} if others else {}),
            "ArnEquals": {"aws:SourceArn": scope.arn_of_cluster(cluster or scope.cluster_name)},
        },
    )


def chained_trust(scope: Scope, *suffixes: str) -> Document:
    """Trusts other roles of this deployment, including the session tags of pods."""
    arns = [scope.role_arn(suffix) for suffix in suffixes]
    return _trust(
        {"AWS": f"arn:{scope.partition}:iam::{scope.account}:root"},
        ["sts:AssumeRole", "sts:TagSession"],
        {"ArnEquals": {"aws:PrincipalArn": arns[0] if len(arns) == 1 else arns}},
    )


def guarded_chained_trust(
    scope: Scope, suffix: str, external_id: str, service_account: str = ""
) -> Document:
    """Trusts another role of this deployment, but only with the external ID, and only pods with the
    service account if one is given."""
    role = {"ArnEquals": {"aws:PrincipalArn": scope.role_arn(suffix)}}
    if service_account:
        role["StringLike"] = {"aws:PrincipalTag/kubernetes-service-account": service_account}
    return _guarded_trust(f"arn:{scope.partition}:iam::{scope.account}:root", role, external_id)


def _guarded_trust(account: str, roles: Document, external_id: str) -> Document:
    """Sessions of pods have tags. Only sts:AssumeRole has the condition key sts:ExternalId, so
    sts:TagSession needs a statement without it. By itself, that one admits nobody."""
    guard = {"StringEquals": {"sts:ExternalId": external_id}}
    return combine_trust(
        _trust({"AWS": account}, ["sts:AssumeRole"], {**roles, **guard}),
        _trust({"AWS": account}, ["sts:TagSession"], roles),
    )


def cluster_trust(scope: Scope) -> Document:
    return _trust(
        {"Service": "eks.amazonaws.com"},
        ["sts:AssumeRole"],
        {
            "StringEquals": {"aws:SourceAccount": scope.account},
            "ArnLike": {"aws:SourceArn": scope.cluster_arn},
        },
    )


def node_trust() -> Document:
    """EC2 only gives an instance its own role, and sends no source that a condition could check."""
    return _trust({"Service": "ec2.amazonaws.com"}, ["sts:AssumeRole"], {})


def flow_log_trust(scope: Scope) -> Document:
    source = f"arn:{scope.partition}:ec2:{scope.region}:{scope.account}:vpc-flow-log/*"
    return _trust(
        {"Service": "vpc-flow-logs.amazonaws.com"},
        ["sts:AssumeRole"],
        {
            "StringEquals": {"aws:SourceAccount": scope.account},
            "ArnLike": {"aws:SourceArn": source},
        },
    )


def bucket_trust(scope: Scope) -> Document:
    """Trusts S3, for replication of the backup bucket."""
    return _trust(
        {"Service": "s3.amazonaws.com"},
        ["sts:AssumeRole"],
        {
            "StringEquals": {"aws:SourceAccount": scope.account},
            "ArnEquals": {"aws:SourceArn": scope.bucket_arn(BucketPurpose.BACKUP)},
        },
    )


def _trust(principal: Document, actions: list[str], condition: Document) -> Document:
    statement: Document = {"Effect": "Allow", "Principal": principal, "Action": actions}
    if condition:
        statement["Condition"] = condition
    return {"Version": "2012-10-17", "Statement": [statement]}
