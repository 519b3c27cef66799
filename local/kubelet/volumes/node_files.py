"""Folders that each node has of its own. All nodes of the local cloud share one machine."""

from __future__ import annotations

from pathlib import Path

from clickhouse_byoc.local.kubelet.model.pod import Pod

POD_LOGS = Path("/var/log/pods")
OWN = (Path("/var/log"), Path("/var/lib"))


def place_on(nodes_folder: Path, node: str, path: Path) -> Path:
    """Translates a path on a node to its location on this machine."""
    if not any(path.is_relative_to(own) for own in OWN):
        return path
    place = nodes_folder / node / path.relative_to("/")
    if path == POD_LOGS:
        place.mkdir(parents=True, exist_ok=True)
    return place


def pod_logs(nodes_folder: Path, pod: Pod) -> Path:
    """Named as every kubelet does it, since agents read the names."""
    folder = POD_LOGS / f"{pod.namespace}_{pod.name}_{pod.uid}"
    return place_on(nodes_folder, pod.node, folder)
