"""The objects of a workload: service account, pods and disruption budget."""

from collections.abc import Mapping
from datetime import timedelta
from typing import Any

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.labels import VOLUME_ANNOTATION, metadata, selector
from clickhouse_byoc.components.kubernetes.pods import pod_template
from clickhouse_byoc.components.kubernetes.workload import Children, Workload

FIXED = (
    "podManagementPolicy",
    "revisionHistoryLimit",
    "selector",
    "serviceName",
    "volumeClaimTemplates",
)
"""Fields that would make Pulumi replace a StatefulSet and its volumes. Existing ones keep their
values; the controller expands their volumes."""


def create_service_account(children: Children, workload: Workload) -> pulumi.Resource:
    account: pulumi.Resource = k8s.core.v1.ServiceAccount(
        f"{children.prefix}-{workload.name}",
        metadata=metadata(
            workload.deployment,
            workload.service_account,
            workload.component,
            namespace=workload.namespace,
            annotations=workload.deployment.identity_annotations(workload.service_account),
        ),
        automount_service_account_token=False,
        image_pull_secrets=workload.deployment.pull_secrets,
        opts=children.options(),
    )
    return account


def create_deployment(
    children: Children,
    workload: Workload,
    *after: pulumi.Resource,
    recreate: bool = False,
) -> k8s.apps.v1.Deployment:
    """With `recreate`, the old pod stops before the new one starts, so that there are never two."""
    create_disruption_budget(children, workload)
    rolling = {"type": "RollingUpdate", "rolling_update": {"max_unavailable": 0, "max_surge": 1}}
    return k8s.apps.v1.Deployment(
        f"{children.prefix}-{workload.name}",
        metadata=workload_metadata(workload),
        spec={
            "replicas": workload.replicas,
            "revision_history_limit": 3,
            "strategy": {"type": "Recreate"} if recreate else rolling,
            "selector": {"match_labels": selector(workload.name)},
            "template": pod_template(workload, revision_label="pod-template-hash"),
        },
        opts=children.options(*after).merge(deletion_timeout(workload)),
    )


def deletion_timeout(workload: Workload) -> pulumi.ResourceOptions:
    """The provider waits 10 minutes by default, and the pods of the ingress may drain as long."""
    seconds = (workload.grace + timedelta(minutes=10)).total_seconds()
    return pulumi.ResourceOptions(custom_timeouts=pulumi.CustomTimeouts(delete=f"{seconds:.0f}s"))


def create_stateful_set(
    children: Children,
    workload: Workload,
    *after: pulumi.Resource,
    service_name: str,
    claims: tuple[Mapping[str, Any], ...],
) -> k8s.apps.v1.StatefulSet:
    create_disruption_budget(children, workload)
    sizes = {
        f"{VOLUME_ANNOTATION}{claim['metadata']['name']}": (
            claim["spec"]["resources"]["requests"]["storage"]
        )
        for claim in claims
    }
    return k8s.apps.v1.StatefulSet(
        f"{children.prefix}-{workload.name}",
        metadata=workload_metadata(workload, sizes),
        spec={
            "replicas": workload.replicas,
            "revision_history_limit": 3,
            "service_name": service_name,
            "pod_management_policy": "Parallel",
            "selector": {"match_labels": selector(workload.name)},
            "template": pod_template(workload),
            "volume_claim_templates": list(claims),
            "persistent_volume_claim_retention_policy": {
                "when_deleted": "Delete",
                "when_scaled": "Retain",
            },
        },
        opts=children.options(*after, ignore_changes=[f"spec.{field}" for field in FIXED]),
    )


def create_disruption_budget(children: Children, workload: Workload) -> None:
    """Node drains evict one pod at a time, and a single pod never blocks a drain."""
    k8s.policy.v1.PodDisruptionBudget(
        f"{children.prefix}-{workload.name}",
        metadata=workload_metadata(workload),
        spec={"max_unavailable": 1, "selector": {"match_labels": selector(workload.name)}},
        opts=children.options(),
    )


def workload_metadata(
    workload: Workload, annotations: Mapping[str, str] | None = None
) -> dict[str, Any]:
    return metadata(
        workload.deployment,
        workload.name,
        workload.component,
        namespace=workload.namespace,
        annotations=annotations,
        awaited=workload.awaited,
    )
