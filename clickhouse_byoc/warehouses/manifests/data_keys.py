"""Storage of encrypted data keys, and the init container that decrypts them for a server."""

import base64
from collections.abc import Sequence

from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.warehouses.manifests.parts import Manifest, warehouse_labels
from clickhouse_byoc.warehouses.manifests.security_context import restricted_container
from clickhouse_byoc.warehouses.server.data_keys import (
    KEYS_FILE,
    KEYS_FOLDER,
    WRAPPED_FILE,
    DataKey,
    encryption_context,
    keyring_text,
)

OPENER = "data-keys"
"""Name of the init container."""
OPENED, WRAPPED = "data-keys", "wrapped-data-keys"
WRAPPED_FOLDER = "/etc/wrapped-keys"


def keyring_name(warehouse: Warehouse) -> str:
    """A warehouse created again under the same name has its own keys."""
    return f"{warehouse.name}-data-keys-{warehouse.uid[:8]}"


def keyring_manifest(warehouse: Warehouse, keys: Sequence[DataKey]) -> Manifest:
    """The Secret has no owner reference, because the keys must be kept as long as the data."""
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "type": "Opaque",
        "metadata": {
            "name": keyring_name(warehouse),
            "namespace": warehouse.namespace,
            "labels": warehouse_labels(warehouse),
        },
        "data": keyring_data(keys),
    }


def keyring_data(keys: Sequence[DataKey]) -> dict[str, str]:
    return {WRAPPED_FILE: base64.b64encode(keyring_text(keys).encode()).decode()}


def context_of(deployment: Deployment, warehouse: Warehouse) -> dict[str, str]:
    return encryption_context(deployment.name, warehouse.namespace, warehouse.name, warehouse.uid)


def opening_keys(deployment: Deployment, warehouse: Warehouse) -> list[Manifest]:
    """Init container that runs before the server."""
    if warehouse.encryption is None:
        return []
    context = context_of(deployment, warehouse)
    return [
        {
            "name": OPENER,
            "image": deployment.image_control,
            "command": ["python", "-m", "control.data_keys"],
            "args": [
                f"--region={deployment.region}",
                f"--role={deployment.tde_role_arn}",
                *(f"--context={key}={value}" for key, value in context.items()),
                f"--at-least={warehouse.encryption.made}",
                f"--wrapped={WRAPPED_FOLDER}/{WRAPPED_FILE}",
                f"--opened={KEYS_FOLDER}/{KEYS_FILE}",
                *deployment.server_cloud.opener_options,
            ],
            "terminationMessagePolicy": "FallbackToLogsOnError",
            "resources": {
                "requests": {"cpu": "100m", "memory": "128Mi"},
                "limits": {"memory": "256Mi"},
            },
            "securityContext": restricted_container(),
            "volumeMounts": [
                {"name": WRAPPED, "mountPath": WRAPPED_FOLDER, "readOnly": True},
                {"name": OPENED, "mountPath": KEYS_FOLDER},
            ],
        }
    ]


def key_volumes(warehouse: Warehouse) -> list[Manifest]:
    """Decrypted keys are kept in memory, never on disk."""
    if warehouse.encryption is None:
        return []
    return [
        {"name": OPENED, "emptyDir": {"medium": "Memory", "sizeLimit": "1Mi"}},
        {
            "name": WRAPPED,
            "secret": {"secretName": keyring_name(warehouse), "defaultMode": 0o440},
        },
    ]


def key_mount(warehouse: Warehouse) -> list[Manifest]:
    if warehouse.encryption is None:
        return []
    return [{"name": OPENED, "mountPath": KEYS_FOLDER, "readOnly": True}]
