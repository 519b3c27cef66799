"""Reads layers, outputs and pending operations from a stack's recorded state."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.timestamps import parse_optional_timestamp
from clickhouse_byoc.infra.state_layers import ORDER, STACK_TYPE, resource_of

SECRET_MARK = "4dabf18193072939515e22adb298388d"  # noqa: S105 - the engine's mark of a secret
HIDDEN = "[secret]"
KUBERNETES_PROVIDER = "pulumi:providers:kubernetes"

MONITORING, PLATFORM = "byoc:kubernetes:Monitoring", "byoc:kubernetes:Platform"
NO_RECEIVER = (
    "Alerts reach nobody, not even those about lost data or failed backups. Add a receiver:"
    " docs/monitoring.md#receivers-of-alerts."
)
NO_MONITORING = "Alerts reach nobody, because monitoring is not installed: docs/monitoring.md."


@dataclass(frozen=True, kw_only=True)
class DeploymentState:
    stack: str
    layers: Mapping[str, int]
    """Number of resources per layer, in creation order."""
    outputs: Mapping[str, Any] = field(default_factory=dict)
    changed_at: datetime | None = None
    pending: tuple[str, ...] = ()
    """Resources in an unknown state, because the engine was killed while changing them."""
    alert_warning: str | None = ""
    """Why alerts reach nobody. It is None if an earlier release did not record that."""

    @property
    def resources(self) -> int:
        return sum(self.layers.values())


def state_of(stack: str, deployment: ReadOnlyDocument) -> DeploymentState:
    resources = deployment.get("resources") or ()
    found = [(resource_of(each["urn"]), each) for each in resources]
    counts = Counter(resource.layer for resource, _ in found if resource.counts)
    moments = [
        when for _, each in found if (when := parse_optional_timestamp(each.get("modified")))
    ]
    return DeploymentState(
        stack=stack,
        layers={name: counts[name] for name in ORDER if counts[name]},
        outputs={
            name: mask_secrets(value) for name, value in sorted(outputs_of(deployment).items())
        },
        changed_at=max(moments, default=None),
        alert_warning=describe_unheard_alerts(resources),
        pending=tuple(
            f"{each['type']} {resource_of(each['resource']['urn'])}"
            for each in deployment.get("pending_operations") or ()
        ),
    )


def describe_unheard_alerts(resources: Sequence[ReadOnlyDocument]) -> str | None:
    outputs = {resource_of(each["urn"]).type: each.get("outputs") or {} for each in resources}
    if MONITORING not in outputs:
        return NO_MONITORING if PLATFORM in outputs else ""
    has_receiver = outputs[MONITORING].get("has_receiver")
    return None if has_receiver is None else "" if has_receiver else NO_RECEIVER


def outputs_of(deployment: ReadOnlyDocument) -> ReadOnlyDocument:
    resources = deployment.get("resources") or ()
    stacks = (each for each in resources if resource_of(each["urn"]).type == STACK_TYPE)
    return next((each.get("outputs") or {} for each in stacks), {})


def output_text(deployment: ReadOnlyDocument, name: str) -> str | None:
    """The plain value of an output, even if it is a secret."""
    held = plain(outputs_of(deployment).get(name))
    return held if held is None or isinstance(held, str) else json.dumps(held)


def plain_kubeconfig(deployment: ReadOnlyDocument) -> str | None:
    """The copy that the cluster's component records. None unless there is exactly one."""
    found = [
        text
        for each in deployment.get("resources") or ()
        if resource_of(each["urn"]).type.startswith("byoc:")
        and isinstance(text := (each.get("outputs") or {}).get("kubeconfig"), str)
    ]
    return found[0] if len(found) == 1 else None


def provider_kubeconfig(deployment: ReadOnlyDocument) -> str | None:
    """Returns the kubeconfig that the program itself uses, which exists before the outputs do."""
    for each in deployment.get("resources") or ():
        if each["type"] == KUBERNETES_PROVIDER:
            found = plain((each.get("inputs") or {}).get("kubeconfig"))
            return found if isinstance(found, str) else None
    return None


def plain(value: Any) -> Any:
    """Secrets must have been exported in plain text."""
    is_secret = isinstance(value, Mapping) and SECRET_MARK in value
    return json.loads(value["plaintext"]) if is_secret else value


def mask_secrets(value: Any) -> Any:
    """Masks secrets at every depth."""
    if isinstance(value, Mapping):
        if SECRET_MARK in value:
            return HIDDEN
        return {name: mask_secrets(item) for name, item in value.items()}
    if isinstance(value, list):
        return [mask_secrets(item) for item in value]
    return value
