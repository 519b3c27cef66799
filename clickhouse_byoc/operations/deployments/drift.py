"""Changes made outside the deployment, and who made them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.declared import record
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.infra.state_layers import OWN_OBJECTS, resource_of
from clickhouse_byoc.operations.clouds import cloud_of_types
from clickhouse_byoc.operations.declared import find_objects
from clickhouse_byoc.operations.deployments.audit_log import AuditLog, Who
from clickhouse_byoc.operations.deployments.deployment import Deployment
from clickhouse_byoc.operations.deployments.events import Change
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
    return with_authors(deployment, changed + find_key_drift(deployment))


def with_authors(deployment: Deployment, changed: Sequence[Changed]) -> list[Drift]:
    if not changed:
        return []
    recorded = {each["urn"]: each for each in deployment.state().get("resources") or ()}
    cloud = cloud_of_types(each["type"] for each in recorded.values())
    return attribute_changes(changed, recorded, cloud.audit_log(deployment.environment))


def find_key_drift(deployment: Deployment) -> list[Changed]:
    """Returns the stack's objects in which a declared key has another value."""
    resources = deployment.state().get("resources") or ()
    urns = {
        (each["type"].rpartition(":")[2], each["id"].rpartition("/")[2]): each["urn"]
        for each in resources
        if each["type"].startswith(OWN_OBJECTS) and "id" in each
    }
    found = []
    for live in find_objects(deployment.cluster(as_engine=True), NAMESPACE, urns) if urns else ():
        urn, drift = urns[live["kind"], live["metadata"]["name"]], record.find_drift(live)
        if keys := (*(each.as_drift() for each in drift), *record.describe_unapplied(live)):
            found.append(Changed(resource=resource_of(urn), change=Change.UPDATE, properties=keys))
    return found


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
