"""Admission policies of the deployment, with their bindings."""

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.platform.args import AdmissionArgs
from clickhouse_byoc.components.kubernetes.workload import Children

COMPONENT = "admission"


def create_admission(
    children: Children, deployment: Deployment, policies: tuple[AdmissionArgs, ...]
) -> tuple[pulumi.Resource, ...]:
    """The binding is created last and deleted first, because a policy without a binding has no
    effect."""
    return tuple(create_policy(children, deployment, row) for row in policies)


def create_policy(
    children: Children, deployment: Deployment, row: AdmissionArgs
) -> pulumi.Resource:
    described = metadata(deployment, row.name, COMPONENT)
    policy = k8s.admissionregistration.v1.ValidatingAdmissionPolicy(
        f"{children.prefix}-{row.name}",
        metadata=described,
        spec=row.policy,
        opts=children.options(),
    )
    binding: pulumi.Resource = k8s.admissionregistration.v1.ValidatingAdmissionPolicyBinding(
        f"{children.prefix}-{row.name}",
        metadata=described,
        spec=row.binding,
        opts=children.options(policy),
    )
    return binding
