"""Finds out from a preview whether an update would do anything, also only to the state."""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import TYPE_CHECKING

from clickhouse_byoc.operations.deployments.unrecorded_plan import UNKNOWN

if TYPE_CHECKING:
    from pulumi.automation import EngineEvent
    from pulumi.automation.events import StepEventMetadata

RECORDED = ("urn", "parent", "provider", "protect", "retain_on_delete", "inputs")
"""The engine calls a resource unchanged if only these differ, but an update records them."""


@dataclass
class PlannedWork:
    """Takes the events of a preview."""

    exists: bool = False

    def __call__(self, event: EngineEvent) -> None:
        if event.res_outputs_event and changes_record(event.res_outputs_event.metadata):
            self.exists = True


def changes_record(step: StepEventMetadata) -> bool:
    old, new = step.old, step.new
    if step.op.value not in ("same", "read") or old is None or new is None:
        return True
    if any((getattr(old, name) or None) != (getattr(new, name) or None) for name in RECORDED):
        return True
    # A preview shows the address of a load balancer as unknown while the record has none.
    planned = json.loads(json.dumps(new.outputs or {}).replace(UNKNOWN, ""))
    return bool(planned != (old.outputs or {}))
