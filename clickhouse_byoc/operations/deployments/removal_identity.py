"""Deletes with the identity that may delete. The providers in the state have the one that applied
the deployment."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from clickhouse_byoc.infra.operation import OPERATION
from clickhouse_byoc.infra.pending.plan import PROVIDERS
from clickhouse_byoc.infra.state_layers import STACK_TYPE
from clickhouse_byoc.operations.clouds import CLOUDS
from clickhouse_byoc.operations.deployments.deployment import Deployment
from clickhouse_byoc.operations.deployments.listener import Listener
from clickhouse_byoc.operations.deployments.pending import record, refuse_concurrent_engine
from clickhouse_byoc.operations.deployments.runs import Options

ACCESS_ROLES = frozenset(cloud.access_key for cloud in CLOUDS)


def use_removal_identity(deployment: Deployment, listener: Listener) -> None:
    """Records the identity in the providers and in the kubeconfig. The next `up` undoes that."""
    access = access_of(stack_config(deployment))
    swaps = {old: new for cloud in CLOUDS for old, new in cloud.removal_identities(access).items()}
    if not swaps:
        return
    state = deployment.decrypted_state()
    before = list(state.get("resources") or ())
    after = [with_identities(each, swaps) for each in before]
    if after != before:
        refuse_concurrent_engine(deployment, listener)
        record(deployment, state, {**state, "resources": after})


def with_identities(resource: Mapping[str, Any], swaps: Mapping[str, str]) -> Any:
    if not str(resource["type"]).startswith((PROVIDERS, STACK_TYPE)):
        return resource
    text = json.dumps(resource)
    for old, new in swaps.items():
        text = text.replace(old, new)
    return json.loads(text)


def with_program(deployment: Deployment, options: Options) -> Options:
    """Runs the program if the stack file sets an access role."""
    if not names_access_role(stack_config(deployment)):
        return options
    deployment.set_variable(OPERATION, "destroy")
    return replace(options, run_program=True)


def names_access_role(config: Mapping[str, Any]) -> bool:
    """Assumes that an encrypted section names a role."""
    access = access_of(config)
    return not ACCESS_ROLES.isdisjoint(access) or set(access) == {"secure"}


def stack_config(deployment: Deployment) -> Mapping[str, Any]:
    """Does not validate the configuration, because an invalid one must not prevent a destroy."""
    import yaml

    file = deployment.stack_file
    content = yaml.safe_load(file.read_text()) if file.is_file() else None
    return (content or {}).get("config") or {}


def access_of(config: Mapping[str, Any]) -> Mapping[str, Any]:
    """Pulumi accepts a structured value as a mapping or as JSON text."""
    import yaml

    access = config.get("byoc:access")
    if isinstance(access, str):
        access = yaml.safe_load(access)
    return access if isinstance(access, Mapping) else {}
