"""The pods of a pass."""

from clickhouse_byoc.collector.layout import layout_of
from clickhouse_byoc.collector.plan import ListOrder, Order, order_id
from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.names import APP_LABEL, POOL_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.contract.timestamps import format_timestamp
from clickhouse_byoc.warehouses.manifests.hosting import adapt_pod
from clickhouse_byoc.warehouses.manifests.identity_check import awaiting_identity, identity_labels
from clickhouse_byoc.warehouses.manifests.parts import (
    Manifest,
    common_labels,
    metadata,
    without_requests,
)
from clickhouse_byoc.warehouses.manifests.security_context import (
    restricted_container,
    restricted_pod,
)

APP = "clickhouse-collector"
VOLUME_FOLDER = "/var/lib/clickhouse"
MAY_BE_EVICTED = {"cluster-autoscaler.kubernetes.io/safe-to-evict": "true"}


def collector_selector(warehouse: Warehouse) -> dict[str, str]:
    return {APP_LABEL: APP, WAREHOUSE_LABEL: warehouse.name}


def collector_pod(deployment: Deployment, warehouse: Warehouse, order: Order) -> Manifest:
    """The pod runs in any pool, so that a sleeping replica's volume rarely needs a new node. The
    volume of a running replica can only be mounted on that replica's node."""
    name = f"{warehouse.name}-collector"
    labels = common_labels(APP, name, warehouse.name) | identity_labels(deployment)
    volumes: list[Manifest] = [{"name": "tmp", "emptyDir": {"sizeLimit": "8Gi"}}]
    mounts: list[Manifest] = [{"name": "tmp", "mountPath": "/tmp"}]  # noqa: S108 - in the pod
    placement: Manifest = {"tolerations": [{"key": POOL_LABEL, "operator": "Exists"}]}
    if isinstance(order, ListOrder):
        volumes.append({"name": "data", "persistentVolumeClaim": {"claimName": order.volume.claim}})
        mounts.append({"name": "data", "mountPath": VOLUME_FOLDER, "readOnly": True})
        placement |= {"nodeName": order.volume.node} if order.volume.node else {}
    first = awaiting_identity(deployment)
    hurry = ["--without-delay"] if warehouse.scratch and not isinstance(order, ListOrder) else []
    container = {
        "name": "collector",
        "image": deployment.image_control,
        "command": ["python", "-m", "clickhouse_byoc.collector"],
        "args": [*place_arguments(deployment, warehouse), *order_arguments(order), *hurry],
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "resources": {
            "requests": {"cpu": "10m", "memory": "128Mi"},
            "limits": {"memory": "512Mi"},
        },
        "securityContext": restricted_container(),
        "volumeMounts": mounts,
    }
    if "nodeName" in placement:
        first, container = [without_requests(each) for each in first], without_requests(container)
    spec = {
        **placement,
        "restartPolicy": "Never",
        "serviceAccountName": deployment.collector_service_account,
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "terminationGracePeriodSeconds": 1,  # a waking replica may wait for the volume
        "securityContext": restricted_pod(),
        **({"initContainers": first} if first else {}),
        "containers": [container],
        "volumes": volumes,
    }
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": metadata(f"{name}-{order_id(order)}", warehouse, labels, MAY_BE_EVICTED),
        "spec": adapt_pod(deployment, spec),
    }


def place_arguments(deployment: Deployment, warehouse: Warehouse) -> list[str]:
    layout = layout_of(warehouse)
    return [
        f"--cloud={deployment.cloud}",
        f"--region={deployment.region}",
        f"--bucket={deployment.data_bucket_of(warehouse)}",
        f"--prefix={layout.prefix}",
        f"--folder={layout.folder}",
    ]


def order_arguments(order: Order) -> list[str]:
    if isinstance(order, ListOrder):
        return ["list", f"--name={order.name}", f"--volume={VOLUME_FOLDER}"]
    return [
        "sweep",
        f"--started-at={format_timestamp(order.started_at)}",
        *(f"--list={name}" for name in order.lists),
        *(f"--resting={name}" for name in order.resting),
        *(f"--replica={rid}" for rid in order.replicas),
        *(["--delete"] if order.deletes else []),
    ]
