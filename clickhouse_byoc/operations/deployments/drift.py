"""Changes made outside the deployment, and who made them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.operations.clouds import cloud_of_types
from clickhouse_byoc.operations.deployments.audit_log import AuditLog, Who
from clickhouse_byoc.operations.deployments.deployment import Deployment
from clickhouse_byoc.operations.deployments.lifecycle import SILENT, preview_refresh
from clickhouse_byoc.operations.deployments.listener import Listener
from clickhouse_byoc.operations.deployments.progress import Changed
from clickhouse_byoc.operations.deployments.runs import DEFAULTS, Options
from clickhouse_byoc.operations.deployments.wording import WORDS, Tense


@dataclass(frozen=True, kw_only=True)
class Drift:
    change: str
    layer: str
    type: str
    name: str
    properties: tuple[str, ...]
    who: Who


def find_drift(
    deployment: Deployment, options: Options = DEFAULTS, listener: Listener = SILENT
) -> list[Drift]:
    """Compares the recorded state with the cloud. Changes nothing and records nothing."""
    changed = preview_refresh(deployment, options, listener).progress.changed
    if not changed:
        return []
    recorded = {each["urn"]: each for each in deployment.state().get("resources") or ()}
    cloud = cloud_of_types(each["type"] for each in recorded.values())
    return attribute_changes(changed, recorded, cloud.audit_log(deployment.environment))


def attribute_changes(
    changed: Sequence[Changed], recorded: Mapping[str, Mapping[str, Any]], audit_log: AuditLog
) -> list[Drift]:
    return [
        Drift(
            change=WORDS[each.change].in_tense(Tense.DRIFT),
            layer=each.resource.layer,
            type=each.resource.type,
            name=each.resource.name,
            properties=each.properties,
            who=audit_log(recorded.get(each.resource.urn, {})),
        )
        for each in changed
    ]
