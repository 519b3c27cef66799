"""Kubernetes versions that GKE offers. The minor versions count; the builds are examples."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import invalid

VERSIONS = ("1.36.2-gke.1200000", "1.35.4-gke.1300000", "1.34.7-gke.1100000", "1.33.11-gke.1000000")
CHANNELS = {
    "RAPID": VERSIONS[:3],
    "REGULAR": VERSIONS[1:],
    "STABLE": VERSIONS[2:],
    "EXTENDED": VERSIONS[1:],
}
"""The first version of a channel is its default."""


def resolve_version(wanted: str | None, channel: str) -> str:
    """The full version for one that may be short, `latest` or left out."""
    offered = CHANNELS.get(channel, VERSIONS[1:])
    if wanted in (None, "", "-"):
        return offered[0]
    if wanted == "latest":
        return max(offered, key=numbers)
    for version in offered:
        if version == wanted or version.startswith((f"{wanted}.", f"{wanted}-")):
            return version
    raise invalid(f'Master version "{wanted}" is unsupported.', "badRequest")


def numbers(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.partition("-")[0].split("."))


def server_config(call: Call) -> Document:
    return {
        "channels": [
            {"channel": name, "defaultVersion": offered[0], "validVersions": list(offered)}
            for name, offered in CHANNELS.items()
        ],
        "defaultClusterVersion": CHANNELS["REGULAR"][0],
        "defaultImageType": "COS_CONTAINERD",
        "validImageTypes": ["COS_CONTAINERD", "UBUNTU_CONTAINERD"],
        "validMasterVersions": list(VERSIONS),
        "validNodeVersions": list(VERSIONS),
    }
