"""Kubernetes objects of one replica, and the hash of everything that defines it."""

import hashlib
import json
from dataclasses import replace
from datetime import timedelta

from clickhouse_byoc.contract.model import Deployment, Service, Warehouse, server_image
from clickhouse_byoc.contract.names import (
    GROUP,
    REPLICA_LABEL,
    REQUEST,
    SEED,
    SERVER_CONTAINER,
    SIZE_LABEL,
    SPEC_HASH_LABEL,
)
from clickhouse_byoc.contract.ports import HTTP_PORT, INTERSERVER_PORT, METRICS_PORT, TCP_PORT
from clickhouse_byoc.contract.server_config import ReplicaConfig
from clickhouse_byoc.scaling.seeds import SeedPhase, SeedRecord
from clickhouse_byoc.warehouses.backups.storage import backup_environment
from clickhouse_byoc.warehouses.data_format import compatibility_for
from clickhouse_byoc.warehouses.manifests.data_keys import key_mount, key_volumes, opening_keys
from clickhouse_byoc.warehouses.manifests.hosting import adapt_pod, default_storage_class
from clickhouse_byoc.warehouses.manifests.identity_check import awaiting_identity, identity_labels
from clickhouse_byoc.warehouses.manifests.own_config import (
    own_mounts,
    own_secret,
    own_settings_source,
    own_volumes,
)
from clickhouse_byoc.warehouses.manifests.parts import (
    DATA_FOLDER,
    LISTENING,
    NO_WATCHDOG,
    STAYS,
    Manifest,
    env_from_field,
    env_from_secret,
    metadata,
    on_workload_nodes,
    ports,
    service_labels,
    service_selector,
    spread,
    volume_claim,
)
from clickhouse_byoc.warehouses.manifests.request import digest_of, request_of
from clickhouse_byoc.warehouses.manifests.security_context import (
    restricted_container,
    restricted_pod,
)
from clickhouse_byoc.warehouses.manifests.seed import unpacker
from clickhouse_byoc.warehouses.manifests.seed_note import seed_text
from clickhouse_byoc.warehouses.manifests.service import TLS_PORTS
from clickhouse_byoc.warehouses.manifests.signer import (
    signature_mounts,
    signature_volumes,
    signer_containers,
    signer_of,
)
from clickhouse_byoc.warehouses.server.config import TLS_FOLDER, UNFINISHED_QUERIES, server_config
from clickhouse_byoc.warehouses.server.passwords import COLLECTIONS_KEY, file_for, secret_of
from clickhouse_byoc.warehouses.server.shared_database import RELOADED_REVISION
from clickhouse_byoc.warehouses.server.users import users_config
from clickhouse_byoc.warehouses.server.zone_safety import (
    one_in_each_zone,
    pipe_quorum_of,
    quorum_of,
)

CONFIG_FOLDER = "/etc/clickhouse-server"
PREPROCESSED_FOLDER = f"{DATA_FOLDER}/preprocessed_configs"
"""The server writes its processed configuration here, including the values of variables that hold
secrets. The path cannot be changed, so the folder is kept in memory instead of on the volume."""
ENDPOINTS_SETTLE = timedelta(seconds=3)
"""A terminating pod still receives new connections for this long, until its address is removed
everywhere."""
GRACE = UNFINISHED_QUERIES + timedelta(minutes=2)

SETTINGS_DIGEST = f"{GROUP}/settings"
"""Annotation on the ConfigMap of a replica: which query settings it has."""
COMPATIBILITY = f"{GROUP}/compatibility"
DEFAULTS_REVISION = f"{GROUP}/defaults"
"""Annotation on the same ConfigMap: which revision of our reloaded settings it has."""
QUORUM, PIPE_QUORUM = f"{GROUP}/insert-quorum", f"{GROUP}/pipe-quorum"

SECRET_VARIABLES = {
    "INTERSERVER_PASSWORD": "interserver_password",
    "CLUSTER_SECRET": "cluster_secret",
}


def replica_manifests(
    deployment: Deployment,
    warehouse: Warehouse,
    service: Service,
    rid: str,
    seed: SeedRecord | None = None,
) -> list[Manifest]:
    """Returns the objects in creation order: the StatefulSet comes last, because it starts the pod.

    A seed is not part of the replica's definition.
    """
    labels = replica_labels(deployment, warehouse, service, rid)
    name = service.replica_name(rid)
    notes = {REQUEST: digest_of(request_of(deployment, warehouse, service))}
    pod = pod_spec(deployment, warehouse, service, rid) | one_in_each_zone(service, labels)
    if seed is not None:
        notes[SEED] = seed_text(seed)
    if seed is not None and seed.phase is SeedPhase.OPEN:
        last = unpacker(deployment, warehouse, rid, seed.source)
        pod["initContainers"] = [*pod.get("initContainers", ()), last]
    return [
        config_map(deployment, warehouse, service, rid),
        *own_secret(service, rid, labels),
        {
            "apiVersion": "apps/v1",
            "kind": "StatefulSet",
            "metadata": metadata(name, service, labels, notes),
            "spec": {
                "replicas": 1,
                "serviceName": service.peers_name,
                "selector": {"matchLabels": service_selector(service) | {REPLICA_LABEL: rid}},
                "updateStrategy": {"type": "OnDelete"},
                "persistentVolumeClaimRetentionPolicy": {
                    "whenDeleted": "Retain",
                    "whenScaled": "Retain",
                },
                "template": {
                    "metadata": {
                        "labels": labels | identity_labels(deployment),
                        "annotations": dict(STAYS) | dict(signer_of(deployment).pod_annotations),
                    },
                    "spec": adapt_pod(deployment, pod),
                },
                "volumeClaimTemplates": [
                    volume_claim(
                        "data",
                        service_selector(service) | {REPLICA_LABEL: rid},
                        *volume_of(deployment, warehouse, service),
                    )
                ],
            },
        },
    ]


def volume_of(deployment: Deployment, warehouse: Warehouse, service: Service) -> tuple[int, str]:
    """Returns the volume's size in GiB and its storage class, which is empty for the default."""
    volume, classes = warehouse.volume, deployment.fast_storage_classes
    mib_s = volume.fast_mib_s_for(service.size.memory_gib, classes)
    storage_class = classes[mib_s] if mib_s else volume.storage_class
    size_gib = volume.gib_for(service.size.memory_gib)
    return size_gib, storage_class or default_storage_class(deployment)


def config_map(
    deployment: Deployment, warehouse: Warehouse, service: Service, rid: str
) -> Manifest:
    labels = replica_labels(deployment, warehouse, service, rid)
    reloaded = reloaded_settings(deployment, warehouse, service)
    noted = {key: value for key, value in reloaded.items() if value}
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": metadata(service.replica_name(rid), service, labels, noted),
        "data": config_files(deployment, warehouse, service, rid),
    }


def reloaded_settings(
    deployment: Deployment, warehouse: Warehouse, service: Service
) -> dict[str, str]:
    """Returns the annotations that show whether a running replica needs new files."""
    return {
        DEFAULTS_REVISION: RELOADED_REVISION,
        SETTINGS_DIGEST: settings_digest(service),
        QUORUM: str(quorum_of(service) or ""),
        PIPE_QUORUM: str(pipe_quorum_of(warehouse, service) or ""),
        COMPATIBILITY: compatibility_for(warehouse, server_image(deployment, warehouse, service)),
    }


def settings_digest(service: Service) -> str:
    """Hashes the settings that change in running replicas. The digest is empty if there are none,
    as on replicas of earlier releases."""
    chosen = [*service.settings, *(["mysql"] if service.mysql else [])]
    return hashlib.sha256(json.dumps(chosen).encode()).hexdigest()[:10] if chosen else ""


def config_files(
    deployment: Deployment, warehouse: Warehouse, service: Service, rid: str
) -> dict[str, str]:
    image = server_image(deployment, warehouse, service)
    held, quorum = compatibility_for(warehouse, image), pipe_quorum_of(warehouse, service)
    return {
        "config.xml": server_config(deployment, warehouse, service, rid),
        "users.xml": users_config(
            warehouse.profile, service, image, compatibility=held, pipe_quorum=quorum
        ),
    }


def replica_labels(
    deployment: Deployment, warehouse: Warehouse, service: Service, rid: str
) -> dict[str, str]:
    return service_labels(service) | {
        REPLICA_LABEL: rid,
        SIZE_LABEL: service.size.label,
        SPEC_HASH_LABEL: spec_hash(deployment, warehouse, service),
    }


def spec_hash(deployment: Deployment, warehouse: Warehouse, service: Service) -> str:
    """The hash is equal for replicas with the same definition. Any difference requires new
    replicas: at once if the request differs too, otherwise in the maintenance window.

    The image that decrypts data keys and the labels that limit the spread are not included, because
    a new release of ours is no reason to move data. Query settings, our reloaded settings, the
    compatibility, the quorum and the MySQL port change in running replicas.
    """
    text = json.dumps(definition(deployment, warehouse, service), sort_keys=True)
    return hashlib.sha256(text.encode()).hexdigest()[:10]


def full_request(digest: str, settings: str) -> str:
    """Appends the query settings, which this release cannot write into an earlier one's files."""
    return f"{digest}/{settings}"


def definition(deployment: Deployment, warehouse: Warehouse, service: Service) -> Manifest:
    """The replicas of a service that is being deleted keep whichever configuration they have."""
    own = ReplicaConfig() if service.deleting else service.replica_config
    service = replace(service, settings=(), mysql=False, replica_config=own)
    of_any_release = replace(deployment, image_control="")
    pod = adapt_pod(of_any_release, pod_spec(of_any_release, warehouse, service, "rid"))
    image = server_image(deployment, warehouse, service)
    users = users_config(warehouse.profile, service, image, reloaded=False)
    config = server_config(deployment, warehouse, service, "rid", for_hash=True)
    return {
        "files": {"config.xml": config, "users.xml": users},
        "pod": pod | {"topologySpreadConstraints": spread(service_selector(service))},
        "volume": volume_of(deployment, warehouse, service),
        "restart": service.restart_token,
        **({"own": own.digest} if own.digest else {}),
    }


def pod_spec(deployment: Deployment, warehouse: Warehouse, service: Service, rid: str) -> Manifest:
    first = [
        *awaiting_identity(deployment),
        *signer_containers(deployment, warehouse),
        *opening_keys(deployment, warehouse),
    ]
    return {
        **on_workload_nodes(),
        "serviceAccountName": warehouse.service_account or deployment.server_service_account,
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "terminationGracePeriodSeconds": int(GRACE.total_seconds()),
        "securityContext": restricted_pod(),
        # Old replicas are removed once the new ones serve, so new ones spread among themselves.
        "topologySpreadConstraints": spread(service_selector(service), among=[SPEC_HASH_LABEL]),
        **({"initContainers": first} if first else {}),
        "containers": [server_container(deployment, warehouse, service)],
        "volumes": [
            config_volume(deployment, warehouse, service, rid),
            {"name": "tmp", "emptyDir": {"sizeLimit": "64Mi"}},
            {"name": "preprocessed", "emptyDir": {"medium": "Memory", "sizeLimit": "8Mi"}},
            *tls_volume(service),
            *key_volumes(warehouse),
            *signature_volumes(deployment),
            *own_volumes(service, rid),
        ],
    }


def config_volume(
    deployment: Deployment, warehouse: Warehouse, service: Service, rid: str
) -> Manifest:
    """The server reloads the passwords when their file changes."""
    passwords = {
        "name": secret_of(warehouse),
        "items": [
            {
                "key": file_for(server_image(deployment, warehouse, service)),
                "path": "users.d/passwords.xml",
            }
        ],
    }
    sources = [
        {"configMap": {"name": service.replica_name(rid)}},
        {"secret": passwords},
        *own_settings_source(service, rid),
    ]
    return {"name": "config", "projected": {"defaultMode": 0o440, "sources": sources}}


def server_container(deployment: Deployment, warehouse: Warehouse, service: Service) -> Manifest:
    size, variables = service.size, signer_of(deployment).server_variables
    return {
        "name": SERVER_CONTAINER,
        "image": server_image(deployment, warehouse, service),
        "command": ["clickhouse-server", f"--config-file={CONFIG_FOLDER}/config.xml"],
        "env": [
            LISTENING,
            NO_WATCHDOG,
            env_from_field("POD_NAME", "metadata.name"),
            *(
                env_from_secret(variable, warehouse.secret_name, key)
                for variable, key in SECRET_VARIABLES.items()
            ),
            env_from_secret("NAMED_COLLECTIONS_KEY", secret_of(warehouse), COLLECTIONS_KEY),
            *backup_environment(deployment, warehouse),
            *({"name": name, "value": value} for name, value in variables),
        ],
        "ports": ports(
            http=HTTP_PORT, tcp=TCP_PORT, interserver=INTERSERVER_PORT, metrics=METRICS_PORT
        )
        + (ports(**TLS_PORTS) if service.tls else []),
        "resources": {
            "requests": {"cpu": str(size.cpus), "memory": f"{size.memory_gib}Gi"},
            "limits": {"memory": f"{size.memory_gib}Gi"},
        },
        "securityContext": restricted_container(),
        "startupProbe": ping(period_s=1, failures=900),
        "readinessProbe": ping(period_s=2, failures=2, timeout_s=4),
        "livenessProbe": ping(period_s=15, failures=8),
        "lifecycle": {"preStop": {"sleep": {"seconds": int(ENDPOINTS_SETTLE.total_seconds())}}},
        "volumeMounts": [
            {"name": "config", "mountPath": CONFIG_FOLDER, "readOnly": True},
            {"name": "data", "mountPath": DATA_FOLDER},
            {"name": "preprocessed", "mountPath": PREPROCESSED_FOLDER},
            {"name": "tmp", "mountPath": "/tmp"},  # noqa: S108 - inside the container
            *tls_mount(service),
            *key_mount(warehouse),
            *signature_mounts(deployment),
            *own_mounts(service),
        ],
    }


def tls_volume(service: Service) -> list[Manifest]:
    """Only the server can read the volume, through the group of the pod."""
    if service.tls is None:
        return []
    return [{"name": "tls", "secret": {"secretName": service.tls.secret, "defaultMode": 0o440}}]


def tls_mount(service: Service) -> list[Manifest]:
    if service.tls is None:
        return []
    return [{"name": "tls", "mountPath": TLS_FOLDER, "readOnly": True}]


def ping(*, period_s: int, failures: int, timeout_s: int = 5) -> Manifest:
    return {
        "httpGet": {"path": "/ping", "port": "http"},
        "periodSeconds": period_s,
        "timeoutSeconds": timeout_s,
        "failureThreshold": failures,
    }
