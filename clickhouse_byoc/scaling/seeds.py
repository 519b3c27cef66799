"""State of a replica that starts from pointers to the objects of another."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Doubt:
    """Why a seeded replica may not serve."""

    why: str
    final: bool = False
    """Waiting cannot remove it."""
