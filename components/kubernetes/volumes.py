"""Volumes of pods, by purpose."""

from typing import Any


def config_map_volume(name: str, config_map: str) -> dict[str, Any]:
    return {"name": name, "config_map": {"name": config_map}}


def secret_volume(name: str, secret: str, *, optional: bool = False) -> dict[str, Any]:
    """With `optional`, pods start without the Secret and get its files once it exists."""
    source: dict[str, Any] = {"secret_name": secret}
    return {"name": name, "secret": source | ({"optional": True} if optional else {})}


def account_token_volume(name: str) -> dict[str, Any]:
    """Returns a volume with the API server credentials, for pods in which only some containers may
    have them."""
    sources: list[dict[str, Any]] = [
        {"service_account_token": {"path": "token", "expiration_seconds": 3607}},
        {
            "config_map": {
                "name": "kube-root-ca.crt",
                "items": [{"key": "ca.crt", "path": "ca.crt"}],
            }
        },
    ]
    return {"name": name, "projected": {"sources": sources}}


def scratch_volume(name: str, *, size_mib: int) -> dict[str, Any]:
    """An empty volume that is deleted with the pod and limited to `size_mib`."""
    return {"name": name, "empty_dir": {"size_limit": f"{size_mib}Mi"}}


def memory_volume(name: str) -> dict[str, Any]:
    """An empty volume for a small secret, which never reaches the node's disk."""
    return {"name": name, "empty_dir": {"medium": "Memory", "size_limit": "1Mi"}}


def volume_claim(name: str, *, storage_class: str, size_gib: int) -> dict[str, Any]:
    return {
        "metadata": {"name": name},
        "spec": {
            "access_modes": ["ReadWriteOnce"],
            "storage_class_name": storage_class,
            "resources": {"requests": {"storage": f"{size_gib}Gi"}},
        },
    }
