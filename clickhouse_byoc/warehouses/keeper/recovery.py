"""Decides whether a recovery of Keeper may start."""

from enum import StrEnum


class KeeperData(StrEnum):
    PRESENT = "Present"
    LOST = "Lost"
    UNKNOWN = "Unknown"
    """Keeper does not serve, but its volumes may have the data."""


def why_refused(data: KeeperData, profile: str) -> str:
    """Returns an empty string if a recovery may delete the volumes of Keeper."""
    if data is KeeperData.PRESENT:
        return "Keeper still has its data"
    if data is KeeperData.UNKNOWN:
        return "Keeper does not serve, but a majority of its volumes may still have the data"
    if profile != "replicated":
        return (
            f"with the storage profile {profile}, only Keeper knew which objects the replicas"
            " share; restore a backup instead"
        )
    return ""
