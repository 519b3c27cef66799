"""Security contexts for the pods of servers and Keeper."""

from clickhouse_byoc.warehouses.manifests.parts import Manifest

CLICKHOUSE_UID = 101


def restricted_pod() -> Manifest:
    return {
        "runAsNonRoot": True,
        "runAsUser": CLICKHOUSE_UID,
        "runAsGroup": CLICKHOUSE_UID,
        "fsGroup": CLICKHOUSE_UID,
        "fsGroupChangePolicy": "OnRootMismatch",
        "seccompProfile": {"type": "RuntimeDefault"},
    }


def restricted_container() -> Manifest:
    return {
        "allowPrivilegeEscalation": False,
        "readOnlyRootFilesystem": True,
        "capabilities": {"drop": ["ALL"]},
    }
