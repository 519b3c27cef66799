"""Chooses the policy packs that check a deployment."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from clickhouse_byoc.errors import InvalidRequestError

OWN_PACK = "policies"


def find_packs(project: Path, further: Sequence[str] | None = None) -> list[str]:
    """Returns the project's own pack, if it has one, and `further`, each once.

    Pulumi runs in the project's folder, so relative paths start there.
    """
    own = [OWN_PACK] if (project / OWN_PACK / "PulumiPolicy.yaml").is_file() else []
    return list(dict.fromkeys(str((project / each).resolve()) for each in (*own, *(further or ()))))


def require_packs(project: Path, further: Sequence[str] | None = None) -> list[str]:
    """Raises InvalidRequestError if there is none: a missing folder never turns the rules off."""
    if found := find_packs(project, further):
        return found
    raise InvalidRequestError(
        f"There is no policy pack: {OWN_PACK}/PulumiPolicy.yaml is missing in {project}.",
        f"Restore it, or copy the folder {OWN_PACK} from a project of `byoc new`. To go on"
        " without policies, add --no-policies.",
    )
