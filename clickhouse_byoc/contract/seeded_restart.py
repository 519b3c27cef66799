"""A restart of a service that is taken back if its new replicas would have to copy the data."""

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass

from clickhouse_byoc.contract.names import GROUP

SEEDED_RESTART = f"{GROUP}/seeded-restart"
"""An annotation of a service. The controller adds the failure when it takes the restart back."""


@dataclass(frozen=True, kw_only=True)
class SeededRestart:
    token: str
    previous_token: str
    replicas: str
    """The IDs of the replicas to replace, with spaces between them."""
    failure: str = ""

    @property
    def annotations(self) -> dict[str, str]:
        return {SEEDED_RESTART: json.dumps(asdict(self))}


def seeded_restart_from(annotations: Mapping[str, str]) -> SeededRestart | None:
    try:
        return SeededRestart(**json.loads(annotations[SEEDED_RESTART]))
    except KeyError, TypeError, ValueError:
        return None
