"""The containers that give the disks of a server their credentials, if it has no identity."""

from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.names import SIGNER_CONTAINER
from clickhouse_byoc.contract.ports import SIGNER_PORT
from clickhouse_byoc.contract.server_cloud import Signer
from clickhouse_byoc.warehouses.backups.storage import places
from clickhouse_byoc.warehouses.manifests.parts import LISTEN_ADDRESS, LISTENING, Manifest, ports
from clickhouse_byoc.warehouses.manifests.security_context import restricted_container
from clickhouse_byoc.warehouses.server.storage_profiles import OBJECTS, uses_bucket

FIRST, VOLUME = "identity", "signatures"
FOLDER = "/etc/clickhouse-server/conf.d"
"""The server merges its files into the configuration. SQL could name a file of `include_from`."""
NO_SIGNER = Signer()
SCRATCH_LIFETIME_S = 180
SHORT_LIVED = f"--lifetime={SCRATCH_LIFETIME_S}"
"""Lets `byoc verify` see a server outlive its first signature."""


def signer_of(deployment: Deployment) -> Signer:
    return deployment.server_cloud.signer or NO_SIGNER


def signer_containers(deployment: Deployment, warehouse: Warehouse) -> list[Manifest]:
    """The first container ends when the server can start. The second one runs beside the server."""
    command = signer_of(deployment).command
    if not command:
        return []
    arguments = [f"--folder={FOLDER}", *disk_arguments(deployment, warehouse)]
    if warehouse.scratch and signer_of(deployment).credentials_expire:
        arguments.append(SHORT_LIVED)
    container: Manifest = {
        "image": deployment.image_control,
        "command": list(command),
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "resources": {"requests": {"cpu": "10m", "memory": "48Mi"}, "limits": {"memory": "128Mi"}},
        "securityContext": restricted_container(),
        "volumeMounts": [{"name": VOLUME, "mountPath": FOLDER}],
    }
    sidecar = {
        "name": SIGNER_CONTAINER,
        "args": [*arguments, "--renew", f"--address=$({LISTEN_ADDRESS})"],
        "env": [LISTENING],
        "ports": ports(**{SIGNER_CONTAINER: SIGNER_PORT}),
        "restartPolicy": "Always",
    }
    return [{"name": FIRST, "args": arguments} | container, sidecar | container]


def disk_arguments(deployment: Deployment, warehouse: Warehouse) -> list[str]:
    """SQL chooses the path of a backup, so those signatures open one folder. The data disk deletes
    in batches, which are requests for the whole container."""
    backups = []
    for place in places(deployment, warehouse):
        backups += ["--disk", place.disk, place.bucket, "--prefix", place.disk, f"/{place.prefix}"]
    if not uses_bucket(warehouse):
        return backups
    bucket = deployment.data_bucket_of(warehouse)
    return ["--disk", OBJECTS, bucket, f"--needed={OBJECTS}", *backups]


def signature_volumes(deployment: Deployment) -> list[Manifest]:
    volume = {"name": VOLUME, "emptyDir": {"medium": "Memory", "sizeLimit": "1Mi"}}
    return [volume] if deployment.server_cloud.signer else []


def signature_mounts(deployment: Deployment) -> list[Manifest]:
    mount = {"name": VOLUME, "mountPath": FOLDER, "readOnly": True}
    return [mount] if deployment.server_cloud.signer else []
