"""The conditions in the status of a Service or a Warehouse."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from clickhouse_byoc.contract.schemas.fields import Field, list_map, stored


@stored(required=["type", "status", "reason", "lastTransitionTime"])
@dataclass(frozen=True, kw_only=True)
class ConditionStatus:
    type: Annotated[str, Field("Type of the condition.", maxLength=64)]
    status: Annotated[str, Field("Whether the condition holds.", enum=["True", "False", "Unknown"])]
    reason: Annotated[str, Field("Reason for the status.", maxLength=128)] = ""
    message: Annotated[str, Field("Human-readable details.", cut=2000, maxLength=2048)] = ""
    observed_generation: Annotated[
        int, Field("Generation of the spec that the condition describes.", minimum=0)
    ] = 0
    last_transition_time: Annotated[
        datetime | None, Field("Time at which the status last changed.")
    ] = None


@dataclass(frozen=True, kw_only=True)
class ObjectStatus:
    """The fields that the status of a Service and that of a Warehouse both have."""

    observed_generation: Annotated[
        int, Field("Generation of the spec that this status describes.", minimum=0)
    ] = 0
    since: Annotated[datetime | None, Field("Start time of the current phase.")] = None
    conditions: Annotated[
        tuple[ConditionStatus, ...],
        Field("Current conditions of the object.", items="One condition.", **list_map("type", 16)),
    ] = ()

    def condition(self, kind: str) -> ConditionStatus | None:
        return next((each for each in self.conditions if each.type == kind), None)
