"""The init container of a seeded replica, and the pod that packs the pointers of its source."""

from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.contract.credentials import OPERATOR_USER, PASSWORD_KEYS
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.names import SEED_LABEL
from clickhouse_byoc.warehouses.keeper.config import keeper_hosts
from clickhouse_byoc.warehouses.manifests.hosting import adapt_pod
from clickhouse_byoc.warehouses.manifests.identity_check import awaiting_identity, identity_labels
from clickhouse_byoc.warehouses.manifests.parts import (
    DATA_FOLDER,
    SERVER_APP,
    Manifest,
    common_labels,
    env_from_secret,
    metadata,
    on_workload_nodes,
    without_requests,
)
from clickhouse_byoc.warehouses.manifests.security_context import (
    restricted_container,
    restricted_pod,
)

CONTAINER = "seed"
PASSWORD_VARIABLE = "OPERATOR_PASSWORD"  # noqa: S105 - its name
PACKER_MEMORY, UNPACKER_MEMORY = "256Mi", "1Gi"
"""The source's node has little to spare. An init container uses what its server needs anyway."""
PACK_TIMEOUT = timedelta(minutes=30)
"""This is longer than the controller waits for a replica to start."""


@dataclass(frozen=True, kw_only=True)
class SourcePod:
    rid: str
    name: str
    node: str
    address: str


def unpacker(deployment: Deployment, warehouse: Warehouse, rid: str, source: str) -> Manifest:
    keepers = [f"--keeper={host}" for host in keeper_hosts(warehouse)]
    holds = ["--holds"] if warehouse.scratch else []
    return seed_container(
        deployment,
        ["unpack", *options(deployment, warehouse, rid, source), *keepers, *holds],
        UNPACKER_MEMORY,
    )


def packer_name(service: Service, rid: str) -> str:
    return f"{service.replica_name(rid)}-seed"


def packer(
    deployment: Deployment, warehouse: Warehouse, service: Service, rid: str, source: SourcePod
) -> Manifest:
    """Only pods on one node can share a volume. The pod has the name label of servers, for their
    network policies, but no label of a service, so it gets no clients and is not billed."""
    name = packer_name(service, rid)
    labels = common_labels(SERVER_APP, service.full_name, warehouse.name) | {SEED_LABEL: rid}
    arguments = ["pack", *options(deployment, warehouse, rid, source.rid)]
    password = env_from_secret(
        PASSWORD_VARIABLE, warehouse.secret_name, PASSWORD_KEYS[OPERATOR_USER]
    )
    container = seed_container(
        deployment, [*arguments, f"--address={source.address}"], PACKER_MEMORY
    )
    first = [without_requests(each) for each in awaiting_identity(deployment)]
    spec = {
        **on_workload_nodes(),
        "nodeName": source.node,
        "restartPolicy": "Never",
        "activeDeadlineSeconds": int(PACK_TIMEOUT.total_seconds()),
        "serviceAccountName": warehouse.service_account or deployment.server_service_account,
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "securityContext": restricted_pod(),
        **({"initContainers": first} if first else {}),
        "containers": [without_requests(container) | {"env": [password]}],
        "volumes": [
            {"name": "data", "persistentVolumeClaim": {"claimName": f"data-{source.name}"}}
        ],
    }
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": metadata(name, service, labels | identity_labels(deployment)),
        "spec": adapt_pod(deployment, spec),
    }


def options(deployment: Deployment, warehouse: Warehouse, rid: str, source: str) -> list[str]:
    return [
        *([f"--cloud={deployment.cloud}"] if deployment.cloud else []),
        f"--region={deployment.region}",
        f"--bucket={deployment.data_bucket_of(warehouse)}",
        f"--prefix={warehouse.prefix}",
        f"--replica={rid}",
        f"--source={source}",
        f"--volume={DATA_FOLDER}",
        *(["--encrypted"] if warehouse.encryption else []),
    ]


def seed_container(deployment: Deployment, arguments: list[str], memory: str) -> Manifest:
    return {
        "name": CONTAINER,
        "image": deployment.image_control,
        "command": ["python", "-m", "control.controller.seeding"],
        "args": arguments,
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "resources": {"requests": {"cpu": "10m", "memory": memory}, "limits": {"memory": memory}},
        "securityContext": restricted_container(),
        "volumeMounts": [{"name": "data", "mountPath": DATA_FOLDER}],
    }
