"""Adapts the pods of the controller to a cluster that the deployment has not created."""

from clickhouse_byoc.contract.hosting import AUTHORITY_FILE, BUCKET_FOLDER, BUCKET_SECRET, Hosting
from clickhouse_byoc.contract.model import Deployment
from clickhouse_byoc.contract.names import SERVER_CONTAINER
from clickhouse_byoc.warehouses.manifests.parts import Manifest

AUTHORITY_FOLDER = "/etc/bucket-authority"
ACCESS_MOUNT = {"name": BUCKET_SECRET, "mountPath": BUCKET_FOLDER, "readOnly": True}
AUTHORITY_MOUNT = {"name": "bucket-authority", "mountPath": AUTHORITY_FOLDER, "readOnly": True}
VOLUMES: tuple[Manifest, ...] = (
    {"name": ACCESS_MOUNT["name"], "secret": {"secretName": BUCKET_SECRET, "defaultMode": 0o440}},
    {
        "name": AUTHORITY_MOUNT["name"],
        "secret": {
            "secretName": BUCKET_SECRET,
            "items": [{"key": AUTHORITY_FILE, "path": AUTHORITY_FILE}],
        },
    },
)


def adapt_pod(deployment: Deployment, pod: Manifest) -> Manifest:
    """Returns the spec with the owner's nodes in place of our pools, and with bucket access."""
    hosting = deployment.hosting
    if hosting is None:
        return pod
    containers = {
        kind: [adapt_container(deployment, hosting, each) for each in pod[kind]]
        for kind in ("initContainers", "containers")
        if kind in pod
    }
    mounted = {
        mount["name"]
        for group in containers.values()
        for each in group
        for mount in each["volumeMounts"]
    }
    nodes = hosting.workload_nodes
    adapted = pod | containers
    adapted["volumes"] = [*pod["volumes"], *(each for each in VOLUMES if each["name"] in mounted)]
    adapted |= {"nodeSelector": dict(nodes.selector), "tolerations": list(nodes.tolerations)}
    return {key: value for key, value in adapted.items() if value not in ({}, [])}


def adapt_container(deployment: Deployment, hosting: Hosting, container: Manifest) -> Manifest:
    """Only our own programs mount the Secret with the keys. A server gets only the CA
    certificate."""
    mounts = list(container.get("volumeMounts", ()))
    if container["image"] == deployment.image_control:
        mounts.append(ACCESS_MOUNT)
    elif container["name"] == SERVER_CONTAINER and hosting.has_bucket_authority:
        mounts.append(AUTHORITY_MOUNT)
    resources = container["resources"]
    requests = hosting.requests(resources["requests"])
    return container | {"volumeMounts": mounts, "resources": resources | {"requests": requests}}


def default_storage_class(deployment: Deployment) -> str:
    """An empty name selects the cluster's default, which is ours if we created the cluster."""
    return deployment.hosting.storage_class if deployment.hosting else ""


def trusted_authority(deployment: Deployment) -> str:
    """The server's file with the private certificate authority of the buckets, if they have one."""
    is_private = deployment.hosting is not None and deployment.hosting.has_bucket_authority
    return f"{AUTHORITY_FOLDER}/{AUTHORITY_FILE}" if is_private else ""
