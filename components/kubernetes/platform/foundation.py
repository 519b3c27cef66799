"""Objects that all others need: namespaces, storage classes and priority classes."""

from collections.abc import Mapping
from dataclasses import dataclass, replace

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes import kept_versions
from clickhouse_byoc.components.kubernetes.cloud import StorageClass
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.guarded_provider import forbid_replacement
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.names import PERMANENT, Namespace, Priority
from clickhouse_byoc.components.kubernetes.secrets import secret_data
from clickhouse_byoc.components.kubernetes.workload import Children

COMPONENT = "platform"
POD_SECURITY = "pod-security.kubernetes.io"

POD_SECURITY_LEVEL = "restricted"
"""Pod security level, enforced by the API server for every pod."""

DELETE_TIMEOUT = "20m"
"""The ingress takes up to 10 minutes to drain, which would exceed the provider's timeout."""


@dataclass(frozen=True, kw_only=True)
class PriorityRow:
    name: Priority
    value: int
    why: str


PRIORITIES = (
    PriorityRow(name=Priority.DATA, value=1_000_000, why="ClickHouse servers and Keeper."),
    PriorityRow(name=Priority.CONTROL, value=900_000, why="The controller and the ingress."),
    PriorityRow(name=Priority.OBSERVABILITY, value=500_000, why="Metrics, alerts, exporters."),
)


def create_foundation(
    children: Children, deployment: Deployment, storage: StorageClass
) -> tuple[pulumi.Resource, ...]:
    namespaces = [create_namespace(children, deployment, name) for name in PERMANENT]
    priorities = [create_priority_class(children, deployment, row) for row in PRIORITIES]
    if deployment.cloud.guest:  # the storage class belongs to the cluster's owner
        return (*namespaces, *priorities)
    default = create_storage_class(children, deployment, storage, is_default=True)
    faster = [create_storage_class(children, deployment, each) for each in storage.faster.values()]
    return (*namespaces, default, *faster, *priorities)


def create_namespace(
    children: Children, deployment: Deployment, name: Namespace, *, level: str = POD_SECURITY_LEVEL
) -> pulumi.Resource:
    described = metadata(deployment, name, COMPONENT)
    described["labels"] |= {
        f"{POD_SECURITY}/{mode}": level for mode in ("enforce", "audit", "warn")
    }
    own = pulumi.ResourceOptions(custom_timeouts=pulumi.CustomTimeouts(delete=DELETE_TIMEOUT))
    opts = children.options()
    if name is Namespace.CLICKHOUSE:
        opts = forbid_replacement(opts)
        described["labels"] |= kept_versions.LABELS
        own.ignore_changes = [kept_versions.IGNORED]
    namespace: pulumi.Resource = k8s.core.v1.Namespace(
        f"{children.prefix}-{name}",
        metadata=described,
        opts=pulumi.ResourceOptions.merge(opts, own),
    )
    create_secrets(replace(children, after=(namespace,)), deployment, name)
    return namespace


def create_secrets(children: Children, deployment: Deployment, namespace: Namespace) -> None:
    """Pods wait for the Secrets that they mount."""
    guest = deployment.cloud.guest
    for secret in guest.secrets if guest else ():
        if namespace in secret.namespaces:
            k8s.core.v1.Secret(
                f"{children.prefix}-{namespace}-{secret.name}",
                metadata=metadata(deployment, secret.name, COMPONENT, namespace=namespace),
                type=secret.type,
                data=secret_data(secret.texts),
                opts=children.options(),
            )


def create_storage_class(
    children: Children, deployment: Deployment, storage: StorageClass, *, is_default: bool = False
) -> pulumi.Resource:
    """Volumes are encrypted, expandable, and created in the zone of their pod."""
    described = metadata(
        deployment,
        storage.name,
        COMPONENT,
        annotations={"storageclass.kubernetes.io/is-default-class": str(is_default).lower()},
    )
    created = k8s.storage.v1.StorageClass(
        f"{children.prefix}-{storage.name}",
        metadata=described,
        provisioner=storage.provisioner,
        parameters=dict(storage.parameters),
        reclaim_policy="Delete",
        volume_binding_mode="WaitForFirstConsumer",
        allow_volume_expansion=True,
        opts=children.options(
            ignore_changes=[f"parameters.{name}" for name in storage.kept_parameters] or None
        ),
    )
    for name in storage.kept_parameters if is_default else ():
        both = pulumi.Output.all(name, created.parameters, storage.parameters.get(name))
        both.apply(lambda values: warn_of_kept_parameter(*values))
    storage_class: pulumi.Resource = created
    return storage_class


def warn_of_kept_parameter(name: str, held: Mapping[str, str] | None, wanted: str | None) -> None:
    if held and held.get(name) != wanted:
        pulumi.log.warn(
            f"A storage class cannot change, so new volumes do not get the {name} of the stack"
            " file. To apply them, see docs/company-accounts.md#existing-disks-on-azure."
        )


def create_priority_class(
    children: Children, deployment: Deployment, row: PriorityRow
) -> pulumi.Resource:
    priority_class: pulumi.Resource = k8s.scheduling.v1.PriorityClass(
        f"{children.prefix}-{row.name}",
        metadata=metadata(deployment, row.name, COMPONENT),
        value=row.value,
        description=row.why,
        # A guest never evicts the pods of others to make room.
        preemption_policy="Never" if deployment.cloud.guest else "PreemptLowerPriority",
        # Kubernetes refuses to change it, and a foundation's class may have the other value.
        opts=children.options(
            ignore_changes=None if deployment.has_platform else ["preemptionPolicy"]
        ),
    )
    return priority_class
